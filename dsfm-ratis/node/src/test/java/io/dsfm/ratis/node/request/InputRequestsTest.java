package io.dsfm.ratis.node.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.StatelessMachine;
import io.dsfm.ratis.proto.LoggedInput;
import io.dsfm.statemachine.Digest64;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Pairs the requests of an entry with its results. */
final class InputRequestsTest {

    private static final byte[] PAYLOADS = "abc".getBytes(UTF_8);

    @Test
    void resentAbandonedAndReusedNumbersAreNotAmbiguous() {
        List<Input> inputs = List.of(
                new Input.Submit(7, 1, 2, 0, false, 1, 1, ReleaseLevel.LOCAL, Owner.NONE, null, ""), // too early
                new Input.Submit(7, 1, 1, 0, false, 0, 1, ReleaseLevel.LOCAL, Owner.NONE, null, ""),
                new Input.FireTimers(1),
                new Input.Submit(7, 1, 1, 0, false, 2, 1, ReleaseLevel.LOCAL, Owner.NONE, null, ""),
                new Input.Submit(7, 1, 2, 0, false, 1, 1, ReleaseLevel.LOCAL, Owner.NONE, null, ""),
                new Input.Submit(7, 1, 2, 0, true, 0, 0, ReleaseLevel.LOCAL, Owner.NONE, null, ""));

        assertThat(InputRequests.requests(InputBatch.of(1, 1, 1, inputs, PAYLOADS)))
                .extracting(request ->
                        request.getRequestNumber() + request.getInput().toStringUtf8())
                .containsExactlyInAnyOrder("1a", "2b");
    }

    @Test
    void neverNamesAnotherRequestThanTheOneThatWasExecuted() {
        int paired = 0;
        Random random = new Random(1);
        for (int round = 0; round < 1_000; round++) {
            List<Input> inputs = new ArrayList<>(
                    List.of(new Input.Skip(random.nextInt(12), SkipKind.SKIP), new Input.OpenSession(7, 99)));
            for (int i = 0; i < 8; i++) {
                inputs.add(
                        random.nextInt(10) == 0
                                ? new Input.OpenSession(7, i)
                                : new Input.Submit(
                                        7,
                                        1 + random.nextInt(5) / 4,
                                        1 + random.nextInt(3),
                                        0,
                                        random.nextInt(8) == 0,
                                        random.nextInt(3),
                                        1,
                                        ReleaseLevel.LOCAL,
                                        Owner.NONE,
                                        random.nextInt(3) == 0 ? new RequestKey(1, 1) : null,
                                        "ann"));
            }
            InputBatch entry = InputBatch.of(1, 1, 1, inputs, PAYLOADS);
            List<Outcome> outcomes = new ArrayList<>();
            try (Replica replica = new Replica(new StatelessMachine(), 1_024)) {
                replica.execute(entry, outcomes::add);
            }
            outcomes.removeIf(outcome -> outcome.kind() != OutcomeKind.EXECUTED);

            for (Outcome outcome : outcomes) {
                LoggedInput found = InputRequests.requests(entry).stream()
                        .filter(request -> request.getRequestNumber() == outcome.number())
                        .findFirst()
                        .orElseThrow();
                if (!found.getAmbiguous()) {
                    paired++;
                    assertThat(found.getCaller()).isEqualTo("ann");
                    assertThat(Digest64.append(Digest64.EMPTY, found.getInput().toByteArray(), 0, 1))
                            .as("%s", inputs)
                            .isEqualTo(outcome.response().inputDigest());
                }
            }
        }
        assertThat(paired).isGreaterThan(300);
    }
}

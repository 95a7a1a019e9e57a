package io.dsfm.ratis.core.race;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.Outcomes;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.Echo;
import io.dsfm.ratis.core.base.replica.OutputReader;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.Digest64;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Packed results mean the same as single outcomes. */
final class ResultRunTest {
    private static final int REQUESTS = 1_300;
    private static final long NEVER = 0;

    private final List<byte[]> payloads = new ArrayList<>();
    private final InputBatch entry = entry();

    /** Two clients take turns. The entry fills several blocks, and some outputs are too large for a block. */
    private InputBatch entry() {
        Random random = new Random(1);
        Batches batch = new Batches().add(new Input.OpenSession(1, 1)).add(new Input.OpenSession(2, 1));
        for (int i = 0; i < REQUESTS; i++) {
            byte[] payload = new byte[random.nextInt(20) == 0 ? 1_000 + random.nextInt(30) : random.nextInt(60)];
            random.nextBytes(payload);
            payloads.add(payload);
            batch.submit(1 + i % 2, 1 + i % 2, 1 + i / 2, 0, payload);
        }
        return batch.build(1, 1);
    }

    @Test
    void everyResultIsIntactAfterLaterOnesWereWritten() {
        List<OutcomeRun> runs = execute(NEVER);

        List<Outcome> outcomes =
                runs.stream().flatMap(run -> Outcomes.each(run).stream()).toList();
        assertThat(runs).hasSizeLessThan(REQUESTS / 10);
        assertThat(outcomes).hasSize(2 + REQUESTS);
        for (int i = 0; i < REQUESTS; i++) {
            Outcome outcome = outcomes.get(2 + i);
            Response response = outcome.response();
            assertThat(List.of(outcome.position(), outcome.clientId(), outcome.number(), response.sequence()))
                    .isEqualTo(List.of(3L + i, 1L + i % 2, 1L + i / 2, 1L + i));
            assertThat(new OutputReader(response.output()).reply()).isEqualTo(ByteBuffer.wrap(payloads.get(i)));
            assertThat(response.outputDigest()).isEqualTo(Digest64.of(response.output()));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, earliest", "2, earliest", "2, agree:2", "3, earliest", "3, agree:2"})
    void theArbiterDecidesRunsAsItDecidesSingleOutcomes(int instances, String policy) {
        List<List<OutcomeRun>> outputs = List.of(execute(NEVER), execute(700), execute(NEVER));

        List<String> ofRuns = arbitrate(outputs.subList(0, instances), policy, false);

        assertThat(ofRuns).isEqualTo(arbitrate(outputs.subList(0, instances), policy, true));
        assertThat(ofRuns.contains("divergence at 700")).isEqualTo(instances > 1);
    }

    private static List<String> arbitrate(List<List<OutcomeRun>> outputs, String policy, boolean isOneByOne) {
        List<String> log = new ArrayList<>();
        EachResult effects = new EachResult() {
            @Override
            public void first(Outcome outcome) {
                log.add(outcome.position() + ": " + outcome.chainDigest());
            }

            @Override
            public void divergence(Divergence divergence) {
                log.add("divergence at " + divergence.sequence());
            }

            @Override
            public void quarantine(int instance, QuarantineReason reason) {
                log.add("quarantine " + instance);
            }

            @Override
            public void halted(long position) {
                log.add("halted at " + position);
            }
        };
        Arbiter arbiter = new Arbiter(outputs.size(), 2_048, ReleasePolicy.parse(policy), DisputePolicy.HALT, effects);
        for (int instance = 0; instance < outputs.size(); instance++) {
            for (OutcomeRun run : outputs.get(instance)) {
                for (OutcomeRun part : isOneByOne ? Outcomes.each(run) : List.of(run)) {
                    arbiter.offer(instance, part, 0);
                }
            }
        }
        log.add(List.of(arbiter.scores()) + ", compared " + arbiter.comparedPosition());
        return log;
    }

    private List<OutcomeRun> execute(long wrongSequence) {
        List<OutcomeRun> runs = new ArrayList<>();
        new Replica(new Echo(wrongSequence), 1 << 16).executePacked(entry, new OutcomeListener() {
            @Override
            public void onResult(ResultRun start, long position) {
                if (position > start.firstPosition()) {
                    runs.remove(runs.size() - 1);
                }
                runs.add(start.slice(start.firstPosition(), position));
            }

            @Override
            public void onOutcome(Outcome outcome) {
                runs.add(outcome);
            }
        });
        return runs;
    }
}

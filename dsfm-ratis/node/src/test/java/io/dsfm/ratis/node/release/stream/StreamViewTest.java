package io.dsfm.ratis.node.release.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stored.results.StoreLimits;
import io.dsfm.ratis.stream.Records;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What recipients and clients of version 1.0 get of a stored result. */
final class StreamViewTest {

    private final List<Decisions.Choice> choices = new ArrayList<>();
    private final StreamView ofAnn =
            new StreamView(ResultFilter.ALL.forRecipient(Recipient.named("ann")), null, true, () -> choices);

    /** Returns a result with one event for Ann. Everything else in it depends on the secret. */
    private static byte[] record(int secret) {
        byte[] bytes = {(byte) secret};
        Output output = new Output(1 << 10, Output.Timers.IGNORED);
        output.begin(new CopiedContext(1, 1, 0, secret, "user1", false, 1));
        output.reply(bytes);
        output.event(1, bytes);
        output.event(Audience.named("bob"), 2, bytes);
        output.event(Audience.named("ann", "user" + secret), 3, new byte[] {42});
        return OutcomeCodec.encode(Records.outcome(1, secret, output.end(), secret));
    }

    @Test
    void nothingThatARecipientGetsDependsOnOtherData() {
        assertThat(ofAnn.apply(record(1))).isNotNull().isEqualTo(ofAnn.apply(record(2)));
        assertThat(ofAnn.digest(record(1))).isEqualTo(ofAnn.digest(record(2)));
    }

    @Test
    void nothingThatADelegateGetsDependsOnOtherCallers() {
        StreamView view = new StreamView(ResultFilter.OWN, "ann"::equals, true, () -> choices);

        assertThat(view.apply(record(1))).isNotNull().isEqualTo(ofAnn.apply(record(2)));
    }

    @Test
    void aRecipientsDigestChangesIfItsResultIsRevoked() {
        ResultStore store = new ResultStore(new StoreLimits(50, 1 << 20, 50, 0));
        store.append(record(1));
        long digest = ofAnn.digest(record(1));

        choices.add(0, new Decisions.Choice(1_000, new Input.Checkpoint(2, 0)));
        assertThat(ofAnn.digestAt(store, 1)).isEqualTo(digest);
        choices.add(0, new Decisions.Choice(1_001, new Input.Checkpoint(1, 0)));
        Long chosen = ofAnn.digestAt(store, 1);
        assertThat(chosen).isNotNull().isNotEqualTo(digest);
        choices.add(0, new Decisions.Choice(1_002, new Input.Checkpoint(2, 0)));
        assertThat(ofAnn.digestAt(store, 1)).isEqualTo(chosen);
    }

    @Test
    void anOlderClientGetsPlainEvents() {
        StreamView view = StreamView.of(Subscribe.newBuilder().addEventTypes(3).build(), Caller.ANYBODY, () -> choices);

        assertThat(view.apply(record(1)))
                .matches(ResultCodec::isWhole)
                .endsWith(0, 0, 0, 1, 0, 0, 0, 3, 0, 0, 0, 1, 42);
    }
}

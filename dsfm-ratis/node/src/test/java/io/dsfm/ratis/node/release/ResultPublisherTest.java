package io.dsfm.ratis.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.network.gateway.RecordingSink;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.stream.Records;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** To whom outcomes go. */
final class ResultPublisherTest {

    private final ResultPublisher publication = new ResultPublisher(
            new StreamAgent(NodeConfig.Stream.DEFAULT, Path.of("unused"), ResultFormat.BLOCKS, () -> 0L),
            Settings.INITIAL);

    private static final class Sink extends RecordingSink {
        private final List<Long> clients = new ArrayList<>();

        @Override
        public void onOutcome(Outcome outcome) {
            clients.add(outcome.getClientId());
        }
    }

    /** A connection that goes after another has taken over one of its clients must not take that one along. */
    @Test
    void aConnectionThatGoesTakesOnlyTheClientsAlongThatAreStillItsOwn() {
        Sink goes = new Sink();
        Sink stays = new Sink();
        publication.attach(1, 1, Owner.NONE, goes);
        publication.attach(2, 1, Owner.NONE, goes);
        publication.attach(2, 1, Owner.NONE, stays);
        publication.attach(3, 1, Owner.NONE, stays);

        publication.detach(new long[] {1, 2}, goes);
        for (long client = 1; client <= 3; client++) {
            publication.release(Records.outcome(client, client, Records.output("", new byte[0]), 0), false);
        }

        assertThat(goes.clients).isEmpty();
        assertThat(stays.clients).containsExactly(2L, 3L);
    }

    /** Two event loops attach independently, so the connection that the gateway closes may be the last to attach. */
    @Test
    void aConnectionGetsItsOutcomesAgainWhenOneThatAttachedLaterGoes() {
        Sink stays = new Sink();
        Sink goes = new Sink();
        publication.attach(1, 1, Owner.NONE, stays);
        publication.attach(1, 1, Owner.NONE, goes);

        publication.detach(new long[] {1}, goes);
        release(1, Owner.NONE);

        assertThat(stays.clients).containsExactly(1L);
    }

    private void release(long clientId, Owner sender) {
        publication.release(
                new io.dsfm.ratis.core.base.outcome.Outcome(
                        OutcomeKind.SESSION_EXPIRED,
                        1,
                        1,
                        1,
                        clientId,
                        1,
                        1,
                        0,
                        0,
                        null,
                        0,
                        0,
                        ReleaseLevel.LOCAL,
                        sender,
                        false),
                false);
    }

    /** Whoever names another's client id must not get what was meant for him, nor keep him from getting it. */
    @Test
    void twoSendersWithOneClientIdGetWhatEachHasSent() {
        Owner alice = new Owner(1, 1);
        Owner mallory = new Owner(2, 2);
        Sink hers = new Sink();
        Sink his = new Sink();
        publication.attach(1, 1, alice, hers);
        publication.attach(1, 1, mallory, his);

        release(1, alice);
        assertThat(hers.clients).hasSize(1);
        assertThat(his.clients).isEmpty();
        publication.detach(new long[] {1}, his);
        release(1, mallory);
        release(1, alice);

        assertThat(hers.clients).hasSize(2);
        assertThat(his.clients).isEmpty();
    }

    /** In a log that does not tell senders, the newest connection counts, as ever. */
    @Test
    void whatNobodyIsKnownToHaveSentGoesToTheNewestConnection() {
        Sink older = new Sink();
        Sink newer = new Sink();
        publication.attach(1, 1, new Owner(1, 1), older);
        publication.attach(1, 1, new Owner(2, 2), newer);

        release(1, Owner.NONE);

        assertThat(older.clients).isEmpty();
        assertThat(newer.clients).hasSize(1);
    }
}

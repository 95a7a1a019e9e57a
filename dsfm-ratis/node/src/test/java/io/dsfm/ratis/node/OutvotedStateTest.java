package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.PlantedBugs.Symptom;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.Peer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose state was outvoted restarts before it has been rebuilt, and its replay repeats the bug. */
@Tag("slow")
@Timeout(120)
final class OutvotedStateTest {
    private static final int DIGEST_INTERVAL = 16;

    @TempDir
    Path directory;

    private final PlantedBugs bugs = new PlantedBugs();
    private TestGroup group;
    private GroupClient client;

    @AfterEach
    void stop() {
        bugs.close();
        client.close();
        group.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartDoesNotTrustTheWrongState(boolean isPeriodic) throws Exception {
        outvoteAndStop(isPeriodic);
        bugs.plant("b", "digest", Symptom.SLOW); // so that the replay takes none of its own accord

        group.start("n3");

        eventually("the state is outvoted again", () -> {
            // In this order, because the wait ends only after the quarantine.
            boolean wouldServe = execution().mostAdvanced().progress().sequence() > DIGEST_INTERVAL
                    && execution().release().problem() == null
                    && execution().isFit();
            assertThat(wouldServe)
                    .as("the node would serve from the wrong state")
                    .isFalse();
            return execution().alarm().quarantines() > 0;
        });
        group.partition().failRequests((from, to, message, body) -> null);
        eventually("the node is rebuilt", () -> execution().isFit());
        assertCanLead();
    }

    @Test
    void aFixedBuildNeedsNoOtherNodesState() throws Exception {
        outvoteAndStop(false);
        NodeConfig stopped = group.config("n3");

        group.start("n3", stopped.withInstances(group.config("n1").instances()));

        assertCanLead();
        assertThat(execution().alarm().quarantines()).isZero();
    }

    private void outvoteAndStop(boolean isPeriodic) throws Exception {
        int interval = isPeriodic ? DIGEST_INTERVAL : 1 << 20;
        group = new TestGroup(directory, "a", "a", "b")
                .with(bugs.catalog())
                .with(new NodeConfig.Arbitration("earliest", NodeConfig.Dispute.HALT, TestGroup.TIMEOUT, interval))
                .start();
        group.lead("n1");
        client = group.client();
        group.partition()
                .failRequests((from, to, message, body) ->
                        from.equals("n3") && isSnapshotRead(message, body) ? "withheld" : null);

        submit("drift b");
        for (int i = 0; i < DIGEST_INTERVAL; i++) {
            submit("next");
        }
        if (!isPeriodic) {
            group.awaitCaughtUp();
            group.node("n2").snapshot().join();
        }
        eventually("the state is outvoted", () -> execution().alarm().quarantines() > 0);
        group.stop("n3");
    }

    private static boolean isSnapshotRead(PeerMessage message, byte[] body) {
        return message == PeerMessage.PROGRESS
                && PeerCodec.parse(Peer.Request.parser(), body).hasSnapshotRead();
    }

    private void assertCanLead() {
        group.lead("n3");
        submit("last");
        List<Long> digests = group.digestsAt(DIGEST_INTERVAL + 2);
        assertThat(digests).hasSize(3).containsOnly(digests.get(0));
    }

    private void submit(String input) {
        client.submit(LedgerMachine.input(input)).join();
    }

    private Execution execution() {
        return group.node("n3").parts().execution();
    }
}

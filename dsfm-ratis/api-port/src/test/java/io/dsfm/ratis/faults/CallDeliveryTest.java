package io.dsfm.ratis.faults;

import static io.dsfm.ratis.faults.Journals.REPLIES;
import static io.dsfm.ratis.faults.Journals.SENT;
import static io.dsfm.ratis.faults.Journals.TAKEN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.faults.Groups.Group;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryLinks.Cut;
import io.dsfm.ratis.peer.MemoryNetwork;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.proto.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The courier on real nodes, in the situations that {@link CallEnumerationTest} does not reach. */
@Tag("slow")
final class CallDeliveryTest {

    /** Longer than a courier lets pass between a result and its last read of the outbox. */
    private static final Duration COURIER_TIME = Duration.ofMillis(1_500);

    @TempDir
    private Path directory;

    private Groups groups;

    @AfterEach
    void stop() {
        groups.close();
        assertThat(groups.cluster().failures()).isEmpty();
    }

    private void createGroups() {
        groups = new Groups(directory, NodeConfig.Release.COMMITTED, Duration.ZERO);
    }

    /** The sender flushes its log only for a request that needs the commit. */
    @ParameterizedTest
    @EnumSource(names = {"LOCAL", "COVERED"})
    void aReleasedCallIsNotDeliveredBeforeItIsCommitted(NodeConfig.Release release) {
        groups = new Groups(directory, release, Duration.ofHours(1));
        Group a = groups.add("a", 1);
        Group b = groups.add("b", 1);
        a.start(b);
        b.start();
        Operator.require("a committed call", a.send("b:1", Release.COMMITTED));
        a.awaitReplies(1);
        groups.cluster().links().cut("b1", "a1", Cut.SILENT); // a reply would commit the call

        long index = Operator.require("a released call", a.send("b:2", Release.GROUP))
                .index();
        CompletableFuture<?> outbox = a.outbox();
        CompletableFuture<?> description = a.query("$Describe", Empty.getDefaultInstance(), Calls.Description.parser());
        assertThat(a.journal(SENT)).containsExactly("b:1", "b:2");

        BooleanSupplier isCommitted = () -> a.operator.awaitLeader().getCommitIndex() >= index;
        // On an overloaded machine, the courier may close an idle session meanwhile, and that may commit the call.
        if (Threads.await(COURIER_TIME, () -> b.journal(TAKEN).size() > 1)) {
            assertThat(Threads.await(COURIER_TIME, isCommitted))
                    .as("the delivered call is committed")
                    .isTrue();
        }
        if (outbox.isDone() || description.isDone()) {
            assertThat(Threads.await(COURIER_TIME, isCommitted))
                    .as("the answer is committed")
                    .isTrue();
        }

        groups.cluster().links().heal();
        Operator.require("a committed call", a.send("b:3", Release.COMMITTED));
        a.awaitReplies(3);
        assertThat(b.journal(TAKEN)).containsExactly("b:1", "b:2", "b:3");
        Operator.require("the held answers", CompletableFuture.allOf(outbox, description));
    }

    @Test
    void aDeadOrUnknownPeerHoldsUpOnlyItsOwnCalls() {
        createGroups();
        Group a = groups.add("a", 1);
        Group b = groups.add("b", 1);
        Group c = groups.add("c", 1);
        a.start(b, c);
        b.start();
        c.start();
        a.send("b:1");
        a.awaitReplies(1);
        groups.cluster().kill("b1");

        a.send("b:2 x:1 c:1 a:1 b:3 c:2");

        a.awaitReplies(4);
        assertThat(a.journal(REPLIES)).containsExactlyInAnyOrder("b:1=1", "c:1=1", "c:2=2", "a:1=1");
        Operator.require("the status shows the backlogs", () -> {
            Status leader = a.operator.statuses(false).get(0);
            return leader.getMetricsOrDefault("calls.pending.b", 0) == 2
                    && leader.getMetricsOrDefault("calls.oldestMillis.b", 0) > 0
                    && leader.getMetricsOrDefault("calls.pending.c", -1) == 0
                    && leader.getMetricsOrDefault("calls.pending.(other)", 0) == 1
                    && leader.getWarningsList().toString().contains("peer=x, pending=1; the group has no address");
        });

        groups.cluster().heal();
        a.awaitReplies(6);
        assertThat(b.journal(TAKEN)).containsExactly("b:1", "b:2", "b:3");
    }

    @Test
    void aCallWhoseReceiptWasLostIsNotRepeatedAfterTheCouriersSessionHasExpired() {
        createGroups();
        Group a = groups.add("a", 1);
        Group b = groups.add("b", 1);
        a.start(b);
        Duration timeout = Duration.ofSeconds(1);
        b.sessions = new NodeConfig.SessionLimits(timeout, 100, 100, 1 << 20);
        b.start();
        a.send("b:1");
        a.awaitReplies(1);
        MemoryLinks links = groups.cluster().links();
        CompletableFuture<Boolean> lost = new CompletableFuture<>();
        links.intercept(message -> {
            if (groups.kindOf(Protocol.CALL, message) == Kind.CALL_RECEIPT && lost.complete(true)) {
                links.cut("a1", "b1", Cut.CLOSED);
            }
            links.pass(message);
        });

        a.send("b:2");
        Operator.require("the loss of the receipt", lost);
        long expiryNanos = b.advanceLogTime() + timeout.toNanos();
        Operator.require("the courier's session expires", () -> b.advanceLogTime() > expiryNanos);
        assertThat(a.journal(REPLIES)).containsExactly("b:1=1");
        links.heal();
        a.send("b:3");

        a.awaitReplies(3);
        assertThat(a.journal(REPLIES)).containsExactly("b:1=1", "b:2=2", "b:3=3");
    }

    @Test
    void anInstanceInAHostProcessSendsAndTakesCalls() {
        createGroups();
        Group a = groups.add("a", 1);
        a.process = ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m");
        a.start();

        a.send("a:1 a:2! a:3");

        a.awaitReplies(3);
        assertThat(a.journal(REPLIES)).containsExactly("a:1=1", "a:2!=FAILED_PRECONDITION", "a:3=2");
    }

    @Test
    void callsWaitForAnOlderMemberAndThenEveryNodeRequiresTheirFeatureLevel() {
        createGroups();
        Group a = groups.add("a", 3);
        MemoryNetwork.Hub hub = groups.cluster().hub();
        a.nodes.forEach(node -> hub.declare(node, FeatureLevel.KEY_TEXT)); // whichever leads has older peers
        a.start();

        a.send("a:1");

        Operator.require(
                "the status names the reason",
                () -> a.operator.statuses().stream()
                        .flatMap(node -> node.getWarningsList().stream())
                        .anyMatch(warning -> warning.contains("does not support calls between groups")));
        assertThat(a.journal(TAKEN)).isEmpty();
        assertThat(a.nodes).extracting(hub::requirement).doesNotContain(FeatureRequirement.CALLS);

        a.nodes.forEach(node -> hub.declare(node, FeatureLevel.CALLS));

        a.awaitReplies(1);
        Operator.require(
                "all nodes require the feature level",
                () -> a.nodes.stream()
                        .map(hub::requirement)
                        .distinct()
                        .toList()
                        .equals(List.of(FeatureRequirement.CALLS)));
    }
}

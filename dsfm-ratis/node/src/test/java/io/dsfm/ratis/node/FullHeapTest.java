package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.node.group.coordination.RoomProtocol;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.NodeHeaps;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a group refuses, and what it still does, while a heap is full. The nodes' own gauges are replaced by fixed readings. */
@Tag("slow")
final class FullHeapTest {

    private static final SubmitOptions KEY = SubmitOptions.DEFAULT.withIdempotencyKey("first");

    @TempDir
    Path directory;

    @Test
    void oneFullNodeHandsOverAndStopsCommandsOnlyIfTheQuorumNeedsIt() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start();
                GroupClient client = group.client()) {
            group.lead("n3");
            set(group, "n3", Pressure.CRITICAL);

            String leader = group.awaitLeaderOtherThan("n3");
            assertThat(group.node(leader).parts().group().peers().roomNotices.isFull("n3"))
                    .isTrue();
            assertThat(client.submit(input("a")).join().sequence()).isOne();

            group.stop(leader.equals("n1") ? "n2" : "n1");
            awaitRefusing(group, leader, true);
            assertRefused(client.submit(input("b")), "n3");
        }
    }

    @Test
    void aFullMajorityStopsNewCommandsAndNothingElse() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start();
                GroupClient client = group.client()) {
            group.lead("n1");
            Result first = client.submit(input("a"), KEY).join();
            group.awaitCaughtUp();
            set(group, "n3", Pressure.HIGH);
            assertThat(group.status("n3").getWarningsList()).anyMatch(text -> text.contains("heap is nearly full"));
            long sequence = client.submit(input("b")).join().sequence();

            set(group, "n3", Pressure.CRITICAL);
            set(group, "n2", Pressure.FULL);
            awaitRefusing(group, "n1", true);
            List<CompletableFuture<Result>> window = IntStream.range(0, 500)
                    .mapToObj(i -> client.submit(input("c"), KEY.withIdempotencyKey(i % 2 == 0 ? null : "key-" + i)))
                    .toList();
            CompletableFuture<Result> retry = client.submit(input("a"), KEY);

            window.forEach(call -> assertRefused(call, "n3"));
            assertThat(retry.join().sequence()).isEqualTo(first.sequence());
            assertThat(client.query(input("")).join()).isNotEmpty();
            assertThat(group.node("n1").snapshot().join()).isPositive();
            assertThat(group.status("n1").getWarningsList()).anyMatch(text -> text.contains("commands are refused"));
            assertThat(group.node("n3").isReady()).isTrue();

            awaitRefusing(group, "n2", true);
            group.lead("n2");
            try (GroupClient newcomer = group.client()) {
                assertRefused(newcomer.submit(input("d")), "n3");
            }

            set(group, "n2", Pressure.HIGH);
            awaitRefusing(group, "n2", false);
            assertThat(client.submit(input("e")).join().sequence()).isEqualTo(sequence + 1);
        }
    }

    @Test
    void afterAFailoverARequestThatRanGetsItsResultAndALostOneIsRefused() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start();
                GroupClient client = group.client()) {
            group.lead("n1");
            client.submit(input("a")).join();
            group.awaitCaughtUp();
            List<Instance> leaders = group.node("n1").parts().execution().instances();
            leaders.forEach(Instance::pause); // so that only the followers execute the request
            CompletableFuture<Result> call = client.submit(input("b"));
            eventually(
                    "the followers have executed it", () -> sequence(group, "n2") == 2 && sequence(group, "n3") == 2);
            set(group, "n3", Pressure.CRITICAL);
            set(group, "n2", Pressure.FULL);
            awaitRefusing(group, "n2", true);
            awaitRefusing(group, "n3", true);

            group.isolate("n1");
            CompletableFuture<Result> lost = client.submit(input("c"));
            group.awaitLeaderOtherThan("n1");

            assertThat(call.join().sequence()).isEqualTo(2);
            assertRefused(lost, "n3");
            leaders.forEach(Instance::resume);
        }
    }

    @Test
    void aFullObserverStopsNothing() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain")
                        .observedBy("n2")
                        .start();
                GroupClient client = group.client()) {
            client.submit(input("a")).join();
            var notice = Peer.HeapUsage.newBuilder()
                    .setPressure(Peer.HeapUsage.Pressure.FULL)
                    .build();
            PeerParts leader = group.node("n1").parts().group().peers();

            leader.roomNotices.onNotice("n2", notice);
            int ticks = leader.ticker.ticks();
            eventually("a whole tick has passed", () -> leader.ticker.ticks() > ticks + 1);

            assertThat(leader.roomNotices.shortage()).isNull();
        }
    }

    @Test
    void timersFireUntilTheHeapIsCritical() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start();
                GroupClient client = group.client()) {
            client.submit(input("a")).join();
            Instance instance = group.node("n1").parts().execution().mostAdvanced();
            long index = group.node("n1").parts().log().lastEntry().index();
            instance.pause(); // so that the timer is scheduled only once the heap is critical
            CompletableFuture<Result> scheduled = client.submit(input("timer 0"));
            eventually(
                    "it is in the log", () -> hasRequestAfter(group.node("n1").parts(), index));
            set(group, "n1", Pressure.CRITICAL);
            awaitRefusing(group, "n1", true);
            instance.resume();
            long sequence = scheduled.join().sequence();

            assertRefused(client.submit(input("b")), "n1");
            assertThat(sequence(group, "n1")).isEqualTo(sequence);

            set(group, "n1", Pressure.FULL);
            eventually("the timer has fired", () -> sequence(group, "n1") == sequence + 1);
        }
    }

    @Test
    void theHeapOfAHostProcessCountsUnlessAnotherInstanceHasRoom() throws Exception {
        InstanceProfile host = InstanceProfile.of("plain")
                .in(ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m"));
        InstanceProfile roomy = InstanceProfile.of("other");
        try (TestGroup group = new TestGroup(directory, "plain")
                        .configure(config -> config.withInstances(List.of(host, roomy)))
                        .start();
                GroupClient client = group.client()) {
            client.submit(input("keep 51")).join();
            NodeHeaps heaps = group.node("n1").parts().group().peers().heaps;
            eventually("the host is full", () -> heaps.fullest().pressure().isAtLeast(Pressure.FULL));
            assertThat(group.status("n1").getWarningsList()).anyMatch(text -> text.contains("process.options"));
            assertThat(heaps.decisive().pressure()).isEqualTo(Pressure.NORMAL);

            group.stop("n1");
            group.configure(config -> config.withInstances(List.of(host))).start();

            awaitRefusing(group, "n1", true);
        }
    }

    /** Not every entry has one: the leader appends entries of its own too. */
    private static boolean hasRequestAfter(NodeParts node, long index) {
        long lastIndex = node.log().lastEntry().index();
        try {
            for (long before = index; before < lastIndex; before++) {
                InputBatch next = node.execution().feed().read(before, before + 1);
                if (next != null && next.inputs().stream().anyMatch(Input.Submit.class::isInstance)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long sequence(TestGroup group, String node) {
        return group.node(node).parts().execution().mostAdvanced().progress().sequence();
    }

    private static HeapUsage usage(Pressure pressure) {
        return new HeapUsage(pressure, 86, 512);
    }

    private static void set(TestGroup group, String node, Pressure pressure) {
        group.node(node).watchHeap(() -> usage(pressure));
    }

    private static void awaitRefusing(TestGroup group, String node, boolean isRefusing) {
        RoomProtocol notices = group.node(node).parts().group().peers().roomNotices;
        eventually(node + " refuses: " + isRefusing, () -> (notices.shortage() != null) == isRefusing);
    }

    private static void assertRefused(CompletableFuture<Result> call, String node) {
        assertThatThrownBy(call::join)
                .cause()
                .hasMessageContaining("the heap of a node is full: node=" + node + ", livePercent=86, maxHeapMiB=512")
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(RefusedException.Reason.HEAP_FULL));
    }
}

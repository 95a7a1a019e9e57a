package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.stored.replay.Difference;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A bug that all variants share fails one request. An instance without the bug wins, on whichever node it runs. */
@Tag("slow")
final class FallbackTest extends ReplayedGroup {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final long FALLBACK = -1;

    private void prepare(String... variants) {
        group.close();
        group = new TestGroup(directory, variants);
    }

    private Execution execution(String node) {
        return group.node(node).parts().execution();
    }

    /** Waits until the node has lost its only instance, and then has the group's results instead of its fallback. */
    private void awaitRebuilt(String node, long sequence) {
        eventually(
                node + " is rebuilt",
                () -> execution(node).alarm().quarantines() > 0
                        && execution(node).isFit()
                        && released(node) >= sequence);
        Long stored = execution(node).stream().chainDigest(sequence).join();
        eventually("n3 has the result", () -> released("n3") >= sequence);
        assertThat(stored)
                .isIn(null, execution("n3").release().stance().join().decided().chainDigest());
        assertThat(group.status(node).getInstances(0).getSequence()).isEqualTo(sequence);
    }

    private static long count(GroupClient client, String text) throws Exception {
        return count(client.submit(input(text)));
    }

    private static long count(CompletableFuture<Result> result) throws Exception {
        return ByteBuffer.wrap(result.get(30, TimeUnit.SECONDS).reply()).getLong();
    }

    @Test
    void ifAllFailOnlyThatRequestFailsEvenWithAFollowerPausedOrGone() throws Exception {
        group.with(NodeConfig.Release.COVERED).start();
        List<String> survivors;
        try (GroupClient client = group.client()) {
            assertThat(count(client, "fail")).isEqualTo(FALLBACK);
            assertThat(count(client, "good")).isEqualTo(1);
            assertThat(group.digestsAt(2))
                    .hasSize(4)
                    .containsOnly(group.digestsAt(2).get(0));
            assertThat(((Gauge<?>) group.node("n3")
                                    .parts()
                                    .monitoring()
                                    .metrics()
                                    .getMetrics()
                                    .get("instance.fallbacks.plain"))
                            .getValue())
                    .isEqualTo(1L);

            String follower = group.othersThan(group.awaitLeader()).get(0);
            execution(follower).instances().forEach(Instance::pause);
            flood(client);
            group.stop(follower);
            flood(client);
            assertThat(count(client, "good")).isEqualTo(2);
            group.digestsAt(4_003);
            survivors = NODES.stream().filter(group::isRunning).toList();
        }
        NODES.forEach(this::stopIfRunning);
        group.startAllOf("n1", "n2", "n3");

        try (GroupClient client = group.client()) {
            assertThat(count(client, "good")).isEqualTo(3);
        }
        for (String node : NODES) {
            eventually(node + " has released everything", () -> released(node) == 4_004);
            assertThat(execution(node).alarm().quarantines()).isZero();
        }
        for (String node : survivors) {
            assertThat(execution(node).instances().get(0).fallbacks())
                    .as("replays are not counted")
                    .isZero();
        }
        group.awaitCaughtUp();
        assertThat(replay("n1", FROM_FIRST, "plain", "other").difference()).isEmpty();
        assertThat(notes).anyMatch(note -> note.contains("inputs=4001, firstSequence=1") && note.contains("injected"));
    }

    private void stopIfRunning(String node) {
        if (group.isRunning(node)) {
            group.stop(node);
        }
    }

    private static void flood(GroupClient client) throws Exception {
        for (CompletableFuture<Result> result :
                Stream.generate(() -> client.submit(input("fail"))).limit(2_000).toList()) {
            assertThat(count(result)).isEqualTo(FALLBACK);
        }
    }

    @Test
    void anInstanceThatFailsFirstOrLastLosesAndIsRebuilt() throws Exception {
        prepare("plain+broken", "plain+broken", "plain+broken");
        ProcessOptions small = ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m");
        group.configure(config -> config.node().equals("n3")
                        ? config.withInstances(List.of(
                                InstanceProfile.of("plain"),
                                InstanceProfile.of("broken").in(small)))
                        : config)
                .start();
        try (GroupClient client = group.client()) {
            assertThat(count(client, "fail")).isEqualTo(FALLBACK);
            group.digestsAt(1);
            assertThat(execution("n3").instances().get(1).fallbacks()).isEqualTo(1);
            for (int late = 0; late < 2; late++) {
                Instance held = execution(group.awaitLeader()).instances().get(late);
                Instance other = execution(group.awaitLeader()).instances().get(1 - late);
                long sequence = late + 2L;
                held.pause();
                CompletableFuture<Result> result = client.submit(input("stumble"));
                eventually("the other instance is done", () -> other.progress().sequence() == sequence);
                held.resume();

                assertThat(count(result)).isEqualTo(sequence - 1);
                for (String node : NODES) {
                    eventually(
                            node + " has rebuilt its instance",
                            () -> execution(node).alarm().quarantines(1) == sequence - 1
                                    && execution(node).instances().get(1).isTrusted());
                    assertThat(execution(node).alarm().count()).isZero();
                }
            }
        }
        assertThat(group.digestsAt(3))
                .hasSize(6)
                .containsOnly(group.digestsAt(3).get(0));
    }

    @Test
    void aLeaderThatFailsAloneHandsOverAndIsRebuilt() throws Exception {
        prepare("broken", "plain", "other");
        group.start();
        group.lead("n1");
        try (GroupClient client = group.client()) {
            assertThat(count(client, "stumble")).isEqualTo(1);
            assertThat(group.awaitLeaderOtherThan("n1")).isIn("n2", "n3");
        }
        awaitRebuilt("n1", 1);
        group.awaitCaughtUp();
        assertThat(replay("n2", FROM_FIRST, "broken").difference()).containsInstanceOf(Difference.FromReleased.class);
        assertThat(replay("n2", FROM_FIRST, "plain", "broken").difference())
                .get()
                .isInstanceOfSatisfying(Difference.BetweenVariants.class, between -> {
                    assertThat(between.what()).isEqualTo(Difference.Aspect.FAILURE);
                    assertThat(between.second().thrown()).contains("injected");
                });
    }

    @Test
    void theOnlyFollowerThatSucceedsTakesOver() throws Exception {
        prepare("broken", "broken", "plain");
        group.start();
        group.lead("n1");
        group.awaitCaughtUp(); // the leader waits only briefly for the verdict of n3
        try (GroupClient client = group.client()) {
            assertThat(count(client, "stumble")).isEqualTo(1);
            assertThat(count(client, "fail")).isEqualTo(FALLBACK);
            assertThat(count(client, "good")).isEqualTo(2);
        }
        awaitRebuilt("n1", 3);
        awaitRebuilt("n2", 3);
    }

    @ParameterizedTest
    @CsvSource({"stumble, 1", "stumble later, 2"})
    void followersThatFailAreRebuiltAndDoNotOutvoteTheLeader(String text, long sequence) throws Exception {
        prepare("broken", "broken", "plain");
        group.start();
        group.lead("n3");
        try (GroupClient client = group.client()) {
            assertThat(count(client, text)).isEqualTo(1);
        }
        for (String node : List.of("n1", "n2")) {
            awaitRebuilt(node, sequence);
            assertThat(execution(node).alarm().count()).isZero();
        }
    }

    /** The paused follower stands for one that is restoring a snapshot or replaying its log. */
    @Test
    void aFallbackDoesNotReplaceALostLeadersResultWhileTheOtherFollowerIsLate() throws Exception {
        prepare("broken", "plain", "other");
        group.with(NodeConfig.Release.COMMITTED).start();
        group.lead("n2");
        Instance broken = execution("n1").instances().get(0);
        Instance late = execution("n3").instances().get(0);
        try (GroupClient client = group.client()) {
            assertThat(count(client, "good")).isEqualTo(1);
            group.digestsAt(1);
            broken.pause();
            late.pause();
            assertThat(count(client, "stumble")).isEqualTo(2);
            long index = execution("n2").release().released().index();
            for (String node : List.of("n1", "n3")) {
                eventually(node + " has the entry", () -> execution(node).feed().lastIndex() >= index);
            }
            group.partition().die("n2");
            broken.resume();
            eventually("n1 has failed", () -> broken.fallbacks() == 1);

            Thread.sleep(2_000); // well past the deadline for late voters
            assertThat(released("n1")).isEqualTo(1);
            late.resume();

            assertThat(count(client, "good")).isEqualTo(3);
            group.stop("n2");
            group.heal();
            group.start("n2"); // the rebuild needs a majority to confirm the state
            awaitRebuilt("n1", 3);
        }
    }

    /** The others restart from snapshots that include the input, so their arbiters do not know it. */
    @Test
    void aFallbackLosesToTheCheckpointAfterTheWholeGroupHasRestarted() throws Exception {
        prepare("broken", "plain", "other");
        group.start();
        group.lead("n2");
        try (GroupClient client = group.client()) {
            execution("n1").instances().forEach(Instance::pause);
            assertThat(count(client, "stumble")).isEqualTo(1);
            long index = execution("n2").release().released().index();
            eventually("n1 has the entry", () -> execution("n1").feed().lastIndex() >= index);
            group.stop("n1");
        }
        group.awaitCaughtUp();
        for (String node : List.of("n2", "n3")) {
            takeSnapshot(node);
        }
        NODES.forEach(this::stopIfRunning);
        group.startAllOf("n2", "n3");
        group.awaitLeader();
        group.start("n1");

        awaitRebuilt("n1", 1);
    }
}

package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.proto.InstanceStatus;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An instance that fails stops no other instance, and is rebuilt from a healthy one's snapshot. */
@Tag("slow")
final class QuarantineTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @Test
    void anInputThatBreaksOneVariantStopsNothingAndTheVariantIsRebuiltBehindIt() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+broken", "plain+broken", "broken+other").start()) {
            try (GroupClient client = group.client()) {
                submit(client, "before", 5);
                assertThat(count(client, "throw")).isEqualTo(6);
                submit(client, "after", 10);
            }

            List<Long> digests = group.digestsAt(16);

            assertThat(digests).hasSize(6).containsOnly(digests.get(0));
            for (String node : NODES) {
                assertThat(quarantines(group, node)).isEqualTo(1);
                awaitAllTrusted(group, node);
            }
            // Rebuilt means that it takes part: it is compared again.
            try (GroupClient client = group.client()) {
                submit(client, "with all", 10);
            }
            List<Long> later = group.digestsAt(26);
            assertThat(later).hasSize(6).containsOnly(later.get(0));
            // A restart uses the snapshot taken after the input, and does not execute the input again.
            group.stop("n1");
            group.start("n1");
            assertThat(group.digestsAt(26)).hasSize(6).containsOnly(later.get(0));
            assertThat(quarantines(group, "n1")).isZero();
        }
    }

    @Test
    void anInstanceOutvotedByTwoOthersIsQuarantinedAndRebuiltAndNoWrongResultLeaves() throws Exception {
        try (TestGroup group = new TestGroup(
                        directory, "plain+deviant+other", "deviant+plain+other", "plain+other+deviant")
                .with(new Arbitration("agree:2", Dispute.HALT, Duration.ofSeconds(10)))
                .start()) {
            try (GroupClient client = group.client()) {
                submit(client, "before", 5);
                assertThat(count(client, "differ")).isEqualTo(6);
                submit(client, "after", 5);
            }
            List<Long> digests = group.digestsAt(11);
            assertThat(digests).hasSize(9).containsOnly(digests.get(0));
            for (String node : NODES) {
                eventually(node + " has compared the outputs", () -> quarantines(group, node) > 0);
                assertThat(quarantines(group, node)).isEqualTo(1);
                assertThat(group.node(node).parts().execution().alarm().count()).isPositive();
                awaitAllTrusted(group, node);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Dispute.class)
    void aResultThatIsOutvotedAfterItsReleaseHaltsTheGroupOrStands(Dispute rule) throws Exception {
        String variants = "deviant+plain+other";
        try (TestGroup group = new TestGroup(directory, variants, variants, variants)
                        .with(new Arbitration("earliest", rule, Duration.ofSeconds(30)))
                        .start();
                GroupClient client = group.client()) {
            List<Instance> slower = group.node(group.awaitLeader())
                    .parts()
                    .execution()
                    .instances()
                    .subList(1, 3);
            submit(client, "before", 5);
            group.digestsAt(5);
            slower.forEach(Instance::pause);
            slower.forEach(instance -> instance.execute(replica -> true).join()); // the pause has taken effect
            assertThat(count(client, "differ")).isEqualTo(7);
            slower.forEach(Instance::resume);

            for (String node : NODES) {
                eventually(node + " has two dissenters", () -> quarantines(group, node) >= 2);
                if (rule == Dispute.HALT) {
                    eventually(
                            node + " halts",
                            () -> group.node(node)
                                    .parts()
                                    .execution()
                                    .feed()
                                    .decisions()
                                    .isHalted());
                } else {
                    awaitAllTrusted(group, node);
                }
            }
            if (rule == Dispute.TRUST_EARLIEST) {
                submit(client, "after", 1);
                assertThat(group.digestsAt(7).stream().distinct()).hasSize(1);
            }
        }
    }

    @Test
    void aLeaderWhoseOnlyInstanceBreaksHandsOverAndIsRebuiltFromAnotherNode() throws Exception {
        try (TestGroup group = new TestGroup(directory, "broken", "plain", "other").start()) {
            group.lead("n1");
            try (GroupClient client = group.client()) {
                submit(client, "before", 5);

                assertThat(count(client, "throw")).isEqualTo(6);

                submit(client, "after", 5);
            }
            assertThat(group.awaitLeaderOtherThan("n1")).isIn("n2", "n3");
            assertThat(group.node("n1").isLeaderReady()).isFalse();
            awaitAllTrusted(group, "n1");
            assertThat(group.digestsAt(11).stream().distinct()).hasSize(1);
        }
    }

    @Test
    void whoeverAsksAGroupWithoutAnyStateMachineLeftIsToldSo() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "broken", "broken", "broken").start()) {
            group.awaitLeader();
            List<HostPort> addresses = group.config("n1").members().stream()
                    .map(NodeConfig.Member::clientAddress)
                    .toList();
            try (GroupClient client =
                    GroupClient.connect(new ClientOptions(addresses, "test", 7, 10, TestGroup.TIMEOUT))) {
                submit(client, "before", 5);

                assertThat(client.submit(input("throw"), Duration.ofSeconds(3)))
                        .failsWithin(30, TimeUnit.SECONDS)
                        .withThrowableThat()
                        .withMessageContaining("the state machine of n")
                        .withMessageContaining("has stopped");
            }
        }
    }

    @Test
    void whereOneStandsAgainstOneNothingLeavesAnyMore() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+deviant", "plain+deviant", "plain+deviant")
                .with(new Arbitration("agree:2", Dispute.HALT, Duration.ofSeconds(10)))
                .start()) {
            String leader = group.awaitLeader();
            try (GroupClient client = group.client()) {
                submit(client, "before", 5);
                client.submit(input("differ"));
                eventually(
                        "the leader halts",
                        () -> Wait.isHalt(
                                group.node(leader).parts().execution().release().problem()));

                assertThat(group.node(leader)
                                .parts()
                                .group()
                                .leadership()
                                .refusal()
                                .getDetail())
                        .contains("halted");
                assertThat(client.submit(input("held"))).isNotDone();
                for (String node : NODES) {
                    assertThat(released(group, node)).isLessThanOrEqualTo(5);
                }
                assertThat(released(group, leader)).isEqualTo(5);
            }
        }
    }

    @Test
    void whereTheEarliestIsTrustedTheOtherIsQuarantined() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+deviant", "plain+deviant", "plain+deviant")
                .with(new Arbitration("earliest", Dispute.TRUST_EARLIEST, Duration.ofSeconds(10)))
                .start()) {
            try (GroupClient client = group.client()) {
                submit(client, "before", 5);
                client.submit(input("differ")).get(30, TimeUnit.SECONDS);
                submit(client, "after", 5);
            }
            eventually(
                    "the leader has quarantined one of two",
                    () -> NODES.stream().anyMatch(node -> quarantines(group, node) > 0));
        }
    }

    @Test
    void anInstanceThatStallsIsQuarantinedAndComesBack() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+other", "plain+other", "plain+other")
                .with(new Arbitration("earliest", Dispute.HALT, Duration.ofMillis(300)))
                .start()) {
            String leader = group.awaitLeader();
            Instance stalled =
                    group.node(leader).parts().execution().instances().get(1);
            try (GroupClient client = group.client()) {
                submit(client, "before", 5);
                eventually("both have caught up", () -> stalled.progress().sequence() == 5);
                stalled.pause();
                submit(client, "without it", 5);
                eventually("it is quarantined", () -> stalled.life().isQuarantined());
                stalled.resume();
                submit(client, "after", 5);
            }
            List<Long> digests = group.digestsAt(15);
            assertThat(digests).hasSize(6).containsOnly(digests.get(0));
            awaitAllTrusted(group, leader);
            assertThat(stalled.rebuilds()).as("rebuilds of a slow instance").isZero();
        }
    }

    private static void submit(GroupClient client, String text, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            client.submit(input(text + " " + i)).get(30, TimeUnit.SECONDS);
        }
    }

    /** How many inputs the machine says it has had, this one included. */
    private static long count(GroupClient client, String text) throws Exception {
        return ByteBuffer.wrap(
                        client.submit(input(text)).get(30, TimeUnit.SECONDS).reply())
                .getLong();
    }

    private static long quarantines(TestGroup group, String node) {
        return group.node(node).parts().execution().alarm().quarantines();
    }

    private static long released(TestGroup group, String node) {
        return group.node(node).parts().execution().release().released().sequence();
    }

    private static void awaitAllTrusted(TestGroup group, String node) {
        eventually(
                "all instances of " + node + " are trusted",
                () -> group.status(node).getInstancesList().stream()
                        .map(InstanceStatus::getState)
                        .allMatch("trusted"::equals));
    }
}

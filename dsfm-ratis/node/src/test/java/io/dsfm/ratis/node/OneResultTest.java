package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.node.release.Execution;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One sequence has one result on real nodes, although the variant {@code deviant} replies wrongly to {@code differ}. */
@Tag("slow")
final class OneResultTest {

    /** The reply to the first input is the count of inputs. */
    private static final long RIGHT = 1;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(
            value = Release.class,
            names = {"COMMITTED", "COVERED"})
    void aChoiceWhoseCheckpointIsTruncatedIsNeverSeen(Release level) throws Exception {
        try (TestGroup group = new TestGroup(directory, "deviant", "plain", "plain")
                        .with(level)
                        .start();
                GroupClient client = clientOfN1(group)) {
            CompletableFuture<Result> result = chooseInIsolation(group, client);
            group.awaitLeaderOtherThan("n1");
            group.heal();

            assertThat(count(result)).as("the only result").isEqualTo(RIGHT);
            assertAllContinue(group, client);
        }
    }

    @Test
    void aFormerLeaderFollowsTheInstanceThatLostItsRace() throws Exception {
        try (TestGroup group = new TestGroup(directory, "deviant+plain", "plain", "plain").start();
                GroupClient client = clientOfN1(group)) {
            CompletableFuture<Result> result = chooseInIsolation(group, client);
            execution(group, "n1").instances().get(1).resume();
            group.awaitLeaderOtherThan("n1");
            group.heal();

            assertThat(count(result)).as("the only result").isEqualTo(RIGHT);
            assertAllContinue(group, client);
        }
    }

    /** The input is committed. Only then does the first instance of n1 execute it, and its checkpoint reaches no follower. */
    private static CompletableFuture<Result> chooseInIsolation(TestGroup group, GroupClient client) {
        Execution leader = execution(group, "n1");
        leader.instances().forEach(OneResultTest::pause);
        CompletableFuture<Result> result = client.submit(input("differ"));
        eventually(
                "a follower has executed the input",
                () -> execution(group, "n2").mostAdvanced().progress().sequence() == 1);
        long index = leader.feed().lastIndex();
        eventually("the input is committed", () -> leader.feed().committed().index() >= index);
        group.isolate("n1");
        leader.instances().get(0).resume();
        eventually(
                "n1 has chosen",
                () -> leader.release().stance().join().decided().sequence() == 1);
        return result;
    }

    @Test
    void aFollowerTakesTheMatchingOutputAlthoughAWrongOneCameFirst() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "deviant+plain", "plain").start();
                GroupClient client = clientOfN1(group)) {
            Execution follower = execution(group, "n2");
            pause(follower.instances().get(1));
            assertThat(count(client.submit(input("differ")))).isEqualTo(RIGHT);
            eventually(
                    "the wrong instance is quarantined", () -> follower.alarm().quarantines(0) > 0);
            assertThat(follower.stream().newest()).isZero();

            follower.instances().get(1).resume();

            assertAllContinue(group, client);
            assertThat(follower.alarm().quarantines(1)).isZero();
            assertThat(follower.stream().chainDigest(1).join())
                    .isNotNull()
                    .isEqualTo(execution(group, "n1").stream().chainDigest(1).join());
        }
    }

    @Test
    void aWrongNodeWithTheLongestLogPassesItOnWithoutServing() throws Exception {
        try (TestGroup group = withQuickElections("plain", "deviant", "plain").start();
                GroupClient client = clientOfN1(group)) {
            SubmitOptions once = SubmitOptions.DEFAULT.withIdempotencyKey("once");
            group.isolate("n3");
            assertThat(count(client.submit(input("differ"), once))).isEqualTo(RIGHT);
            eventually(
                    "one against one waits for n3",
                    () -> reason(group, "n1").contains("waiting for missing instances"));

            group.isolate("n1");
            group.heal("n3");

            assertThat(count(client.submit(input("differ"), once)))
                    .as("the retry")
                    .isEqualTo(RIGHT);
            group.heal();
            assertAllContinue(group, client);
        }
    }

    @Test
    void threeVariantsOnEachNodeOutvoteOneWhileANodeIsDown() throws Exception {
        String variants = "plain+deviant+other";
        try (TestGroup group = new TestGroup(directory, variants, variants, variants)
                        .with(policy("agree:2"))
                        .start();
                GroupClient client = clientOfN1(group)) {
            group.stop("n3");
            assertThat(count(client.submit(input("differ")))).isEqualTo(RIGHT);

            Instance wrong = execution(group, "n2").instances().get(1);
            eventually("the wrong instance is rebuilt", () -> wrong.rebuilds() > 0 && wrong.isTrusted());
            assertThat(count(client.submit(input("next")))).isEqualTo(2);
        }
    }

    @Test
    void aNodeThatIsStuckInAnUnreleasedCallCanLead() throws Exception {
        CountDownLatch stuck = new CountDownLatch(1);
        Arbitration impatient = new Arbitration(
                "earliest",
                Arbitration.DEFAULT.dispute(),
                Duration.ofMillis(500),
                Arbitration.DEFAULT.digestInterval());
        try (TestGroup group = TestGroup.withTimers(directory, "broken", "broken", "broken")
                        .with(impatient)
                        .start();
                GroupClient client = clientOfN1(group)) {
            LedgerMachine.gate = stuck;
            assertThat(count(client.submit(input("released")))).isEqualTo(1);
            CompletableFuture<Result> result = client.submit(input("wait"));
            try {
                eventually(
                        "all are stuck",
                        () -> Stream.of("n1", "n2", "n3")
                                .allMatch(node -> execution(group, node).isStalled()));
                String old = group.awaitLeader();
                group.isolate(old);
                group.awaitLeaderOtherThan(old);
                group.heal();
            } finally {
                stuck.countDown();
            }
            assertThat(count(result)).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Release.class,
            names = {"COMMITTED", "COVERED"})
    void underTheMajorityPolicyAWrongLeaderStepsDown(Release level) throws Exception {
        try (TestGroup group = new TestGroup(directory, "deviant", "plain", "other")
                        .with(level)
                        .with(policy("majority"))
                        .start();
                GroupClient client = clientOfN1(group)) {
            assertThat(count(client.submit(input("differ"))))
                    .as("the majority's result")
                    .isEqualTo(RIGHT);
            assertAllContinue(group, client);
        }
    }

    @ParameterizedTest
    @CsvSource({"plain, broken, -1", "broken, plain, 1"})
    void underTheMajorityPolicyAFallbackCountsLikeAnyOutput(String leader, String followers, long expected)
            throws Exception {
        try (TestGroup group = new TestGroup(directory, leader, followers, followers)
                        .with(policy("majority"))
                        .start();
                GroupClient client = clientOfN1(group)) {
            assertThat(count(client.submit(input("stumble")))).isEqualTo(expected);
            count(client.submit(input("next")));
            eventually("n1 is rebuilt", () -> execution(group, "n1").stream().newest() == 2);
        }
    }

    /** A copy of one voter's state would outvote the missing voter. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void underTheMajorityPolicyARebuildWaitsForAMissingVoter(boolean isPending) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "deviant", "other")
                        .with(policy("majority"))
                        .start();
                GroupClient client = clientOfN1(group)) {
            Instance wrong = execution(group, "n2").instances().get(0);
            pause(wrong);
            assertThat(count(client.submit(input("differ")))).isEqualTo(RIGHT);
            group.stop("n3");

            if (isPending) {
                var unused = client.submit(input("pending"));
                eventually(
                        "n1 has executed it",
                        () -> execution(group, "n1").mostAdvanced().progress().sequence() == 2);
            }

            wrong.resume();
            var problems = group.node("n1").parts().storage().snapshotProblems();
            eventually("n1 is asked for a snapshot", () -> problems.isOwnFailing() || wrong.rebuilds() > 0);
            assertThat(wrong.rebuilds()).as("copies of an unconfirmed state").isZero();
            group.start("n3");

            eventually("n2 is rebuilt", () -> wrong.rebuilds() > 0 && wrong.isTrusted());
            assertThat(count(client.submit(input("next")))).isEqualTo(isPending ? 3 : 2);
        }
    }

    @Test
    void withoutAMajorityTheGroupWaitsAndSaysWhy() throws Exception {
        try (TestGroup group = withQuickElections("deviant", "plain", "other")
                        .with(policy("majority"))
                        .start();
                GroupClient client = clientOfN1(group)) {
            group.isolate("n3");
            CompletableFuture<Result> result = client.submit(input("differ"));
            eventually(
                    "both say why",
                    () -> result.isDone()
                            || Stream.of("n1", "n2")
                                    .allMatch(node -> reason(group, node).contains("no majority of the voters")));
            assertThat(result).as("a result without a majority").isNotDone();

            group.heal();

            assertThat(count(result)).isEqualTo(RIGHT);
        }
    }

    @Test
    void aGroupWithTooFewInstancesForItsPolicyIsNotReady() throws Exception {
        try (TestGroup group =
                new TestGroup(directory, "plain+broken").with(policy("agree:2")).start()) {
            GroupClient client = group.client(1, Duration.ofSeconds(5));
            eventually("the node is ready", () -> reason(group, "n1").isEmpty());
            client.submit(input("throw"));

            eventually(
                    "the node says why it is not ready",
                    () -> reason(group, "n1").contains("too few"));
            client.close();
        }
    }

    @Test
    void aNeededInstanceThatStallsOnEveryNodeOnlyDelaysTheResult() throws Exception {
        CountDownLatch stuck = new CountDownLatch(1);
        try (TestGroup group = impatientPairs("plain+broken", "plain+broken", "plain+broken");
                GroupClient client = clientOfN1(group)) {
            LedgerMachine.gate = stuck;
            CompletableFuture<Result> result = client.submit(input("wait"));
            try {
                eventually(
                        "all nodes notice the stall",
                        () -> Stream.of("n1", "n2", "n3")
                                .allMatch(node -> execution(group, node)
                                        .release()
                                        .checkpoints()
                                        .isBlocked()));
                eventually(
                        "the group says why it waits", () -> reason(group, "n1").contains("too few"));
                assertThat(result).as("a result of one instance").isNotDone();
            } finally {
                stuck.countDown();
            }

            assertThat(count(result)).isEqualTo(1);
            assertThat(count(client.submit(input("next")))).isEqualTo(2);
        }
    }

    @Test
    void aNeededInstanceThatStallsOnlyOnTheLeaderReturnsAfterATransfer() throws Exception {
        CountDownLatch stuck = new CountDownLatch(1);
        try (TestGroup group = impatientPairs("plain+broken", "plain+other", "plain+other");
                GroupClient client = clientOfN1(group)) {
            Instance slow = execution(group, "n1").instances().get(1);
            LedgerMachine.gate = stuck;
            try {
                assertThat(count(client.submit(input("wait")))).isEqualTo(1);
                eventually("the instance is quarantined", () -> !slow.isTrusted() || slow.rebuilds() > 0);
            } finally {
                stuck.countDown();
            }

            eventually("the instance is trusted again", slow::isTrusted);
        }
    }

    private TestGroup impatientPairs(String... variants) throws Exception {
        return withQuickElections(variants)
                .with(new Arbitration("agree:2", Arbitration.DEFAULT.dispute(), Duration.ofMillis(500)))
                .start();
    }

    private TestGroup withQuickElections(String... variants) throws Exception {
        return new TestGroup(directory, variants)
                .with(Timeouts.DEFAULT.withElection(Duration.ofSeconds(1), Duration.ofSeconds(2)));
    }

    private static Arbitration policy(String policy) {
        Arbitration usual = Arbitration.DEFAULT;
        return new Arbitration(policy, usual.dispute(), Duration.ofMinutes(1), usual.digestInterval());
    }

    /** Makes n1 the leader, and returns a client whose session is open. */
    private static GroupClient clientOfN1(TestGroup group) {
        group.lead("n1");
        GroupClient client = group.client();
        eventually(
                "the session is open",
                () -> execution(group, "n1").mostAdvanced().progress().sessions() == 1);
        group.awaitCaughtUp();
        group.lead("n1");
        return client;
    }

    private static void assertAllContinue(TestGroup group, GroupClient client) throws Exception {
        assertThat(count(client.submit(input("next")))).isEqualTo(2);
        for (String node : List.of("n1", "n2", "n3")) {
            Execution execution = execution(group, node);
            eventually(
                    node + " has the results, and no quarantine",
                    () -> execution.stream().newest() == 2
                            && execution.instances().stream().allMatch(Instance::isTrusted));
        }
        assertThat(Set.copyOf(group.digestsAt(2))).hasSize(1);
    }

    private static void pause(Instance instance) {
        instance.pause();
        instance.execute(replica -> true).join();
    }

    /** Why the node is not ready, or nothing. */
    private static String reason(TestGroup group, String node) {
        Readiness.Verdict verdict = group.node(node).parts().readiness().ready();
        return verdict.isHealthy() ? "" : verdict.reason();
    }

    private static Execution execution(TestGroup group, String node) {
        return group.node(node).parts().execution();
    }

    private static long count(CompletableFuture<Result> result) throws Exception {
        return ByteBuffer.wrap(result.get(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .reply())
                .getLong();
    }
}

package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.RefusedException.Reason;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.Idempotency;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Idempotency keys in real groups. */
@Tag("slow")
@Timeout(180)
final class IdempotencyKeysTest {

    private static final SubmitOptions KEY = SubmitOptions.DEFAULT.withIdempotencyKey("order 1");

    @TempDir
    private Path directory;

    @Test
    void aRetryGetsTheFirstResultAfterAFailoverAndARestartFromASnapshot() throws Exception {
        SessionLimits small = new SessionLimits(
                Duration.ofHours(1),
                100,
                100,
                1 << 20,
                new Idempotency(Duration.ofHours(1), Duration.ofHours(2), 64 << 10));
        try (TestGroup group = new TestGroup(directory, "plain+other", "undoing", "plain")
                .with(small)
                .with(NodeConfig.Release.LOCAL)
                .start()) {
            Result first;
            try (GroupClient client = group.client()) {
                client.ready().join();
                String old = group.awaitLeader();
                group.stop(old); // the very first key meets a group with a member down
                first = client.submit(input("one"), KEY).join();
                group.start(old);
                group.awaitCaughtUp(); // the result is provisional until then
            }
            String leader = group.awaitLeader();
            group.stop(leader);
            try (GroupClient client = group.client()) {
                assertSame(client.submit(input("one"), KEY).join(), first);
                assertRefused(Reason.KEY_REUSED, client.submit(input("two"), KEY));
                client.submit(input("long 70000"), KEY.withIdempotencyKey("large"))
                        .join();
                assertRefused(Reason.KEY_TABLE_FULL, client.submit(input("three"), KEY.withIdempotencyKey("new")));
                Result unkeyed = client.submit(input("four"), SubmitOptions.DEFAULT.withRelease(Release.COMMITTED))
                        .join();
                assertThat(unkeyed.sequence()).isEqualTo(3);
            }
            group.digestsAt(3);
            List<String> running = group.othersThan(leader);
            for (String node : running) {
                try (NodeClient admin = NodeClient.connect(
                        group.config(node).self().clientAddress(), "test", null, TestGroup.TIMEOUT)) {
                    admin.snapshot().join();
                }
            }
            running.forEach(group::stop);
            group.startAllOf("n1", "n2", "n3");

            try (GroupClient client = group.client()) {
                assertSame(client.submit(input("one"), KEY).join(), first);
            }
            group.digestsAt(3);
            assertThat(group.status(leader).getMetricsMap())
                    .containsEntry("idempotency.keys", 2.0)
                    .containsEntry("idempotency.maxBytes", 65_536.0);
        }
    }

    @Test
    void keysOnDiskSurviveASnapshotInstallationALeaderChangeAndARestart() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+other", "undoing", "plain")
                .with(new NodeConfig.Snapshots(200_000, 64L << 20, 1, 64 << 10))
                .with(new NodeConfig.Limits(8 << 10, 256 << 10, 16 << 10, 256, 4, 65_536, 65_536, 100, 16 << 20))
                .start()) {
            group.lead("n1");
            group.awaitCaughtUp();
            group.stop("n3");
            List<Result> first = submitMany(group);
            for (String node : List.of("n1", "n2")) {
                try (NodeClient admin = NodeClient.connect(
                        group.config(node).self().clientAddress(), "test", null, TestGroup.TIMEOUT)) {
                    admin.snapshot().join();
                }
                TestGroup.eventually(
                        "the log is purged",
                        () -> group.raftFiles(node, "current", "log_.*").size() <= 2);
            }

            group.start("n3");
            group.digestsAt(first.size());
            assertThat(group.raftFiles("n3", "sm", "snapshot.*")).isNotEmpty();
            group.lead("n3");
            assertAllSame(submitMany(group), first);

            List.of("n1", "n2", "n3").forEach(group::stop);
            group.startAllOf("n1", "n2", "n3");
            assertAllSame(submitMany(group), first);
            group.digestsAt(first.size());
        }
    }

    /** The inputs fill several log segments, and the replies are too large to be written during a snapshot's pause. */
    private static List<Result> submitMany(TestGroup group) {
        try (GroupClient client = group.client()) {
            return IntStream.range(0, 80)
                    .mapToObj(i -> client.submit(
                                    input(i % 2 == 0 ? "long " + (70_000 + i) : "x".repeat(8_000)),
                                    KEY.withIdempotencyKey("key " + i))
                            .join())
                    .toList();
        }
    }

    private static void assertAllSame(List<Result> retries, List<Result> first) {
        for (int i = 0; i < first.size(); i++) {
            assertThat(retries.get(i).sequence()).isEqualTo(first.get(i).sequence());
            assertThat(retries.get(i).reply()).isEqualTo(first.get(i).reply());
        }
    }

    @Test
    void theLimitRisesOnlyWhenItIsNeededAndEveryMemberKeepsKeysOnDisk() throws Exception {
        var keys = new Idempotency(Duration.ofHours(1), Duration.ofHours(2), 1 << 20, 128 << 10);
        try (TestGroup group = new TestGroup(directory, "plain", "plain")
                .with(new SessionLimits(Duration.ofHours(1), 100, 100, 1 << 20, keys))) {
            group.partition().withHeapKeys.addAll(List.of("n1", "n2"));
            try (GroupClient client = group.start().client()) {
                Result first = client.submit(input("one"), KEY).join();
                group.partition().withHeapKeys.clear();
                assertThat(limitAtNextInput(group, client)).as("not needed").isEqualTo(128 << 10);

                group.partition().withHeapKeys.addAll(List.of("n1", "n2"));
                client.submit(input("long 70000"), KEY.withIdempotencyKey("large"))
                        .join();
                assertThat(limitAtNextInput(group, client)).as("not supported").isEqualTo(128 << 10);

                group.partition().withHeapKeys.clear();
                TestGroup.eventually("the limit rises", () -> limitAtNextInput(group, client) == 1 << 20);
                assertSame(client.submit(input("one"), KEY).join(), first);
                assertThat(loggedText(group, "after the rise")).isEmpty();
            }
        }
    }

    @Test
    void anUpgradedGroupRecordsTheTextOfKeysOnlyAfterAChangeThatEveryMemberReads() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain")) {
            Set<String> older = group.partition().withoutKeyText;
            older.addAll(List.of("n1", "n2"));
            assertThat(loggedText(group.start(), "first key")).isEmpty();
            restart(group.with(retaining(Duration.ofHours(2))));
            assertThat(loggedText(group, "changed too early")).isEmpty();

            older.clear();
            restart(group);
            assertThat(loggedText(group, "upgraded")).isEmpty();

            restart(group.with(retaining(Duration.ofHours(3))));
            assertThat(loggedText(group, "changed")).isEqualTo("changed");

            for (String node : List.of("n1", "n2")) {
                try (NodeClient admin = admin(group, node)) {
                    admin.snapshot().join();
                }
            }
            restart(group);
            assertThat(loggedText(group, "from a snapshot")).isEqualTo("from a snapshot");
            group.lead(group.othersThan(group.awaitLeader()).get(0));
            assertThat(loggedText(group, "next leader")).isEqualTo("next leader");
        }
    }

    private static SessionLimits retaining(Duration retention) {
        var keys = new Idempotency(Duration.ofHours(1), retention, 1 << 20);
        return new SessionLimits(Duration.ofHours(1), 100, 100, 1 << 20, keys);
    }

    private static void restart(TestGroup group) throws Exception {
        List.of("n1", "n2").forEach(group::stop);
        group.start();
    }

    /** Submits a request with this key, and returns the text that both nodes have for it. */
    private static String loggedText(TestGroup group, String key) throws Exception {
        Result result;
        try (GroupClient client = group.client()) {
            result = client.submit(input("one"), KEY.withIdempotencyKey(key)).join();
        }
        Set<String> texts = new HashSet<>();
        for (String node : List.of("n1", "n2")) {
            try (NodeClient admin = admin(group, node)) {
                TestGroup.eventually(
                        "the entry is committed",
                        () -> admin.inputs(result.index()).join().getThroughIndex() >= result.index());
                texts.add(admin.inputs(result.index()).join().getInputs(0).getKey());
            }
        }
        assertThat(texts).hasSize(1);
        return texts.iterator().next();
    }

    private static NodeClient admin(TestGroup group, String node) throws Exception {
        return NodeClient.connect(group.config(node).self().clientAddress(), "test", null, TestGroup.TIMEOUT);
    }

    private static double limitAtNextInput(TestGroup group, GroupClient client) {
        group.digestsAt(client.submit(input("next")).join().sequence());
        return group.status("n1").getMetricsOrThrow("idempotency.maxBytes");
    }

    @Test
    void keysAreRefusedWhileAMemberIsTooOldAndTheSessionGoesOn() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain")) {
            group.partition().makeEarlier("n2"); // it does not campaign either
            try (GroupClient client = group.start().client()) {
                client.submit(input("one")).join();
                CompletableFuture<Result> keyed = client.submit(input("two"), KEY);
                CompletableFuture<Result> next = client.submit(input("three"));

                assertThat(next.join().sequence()).isEqualTo(2);
                // Indeterminate rather than refused if the leader changed meanwhile.
                assertThat(failure(keyed)).hasMessageContaining("runs an earlier version of dsfm");
            }
        }
    }

    @Test
    @Tag("extended")
    void callersAreRefusedLikeKeysWhileAMemberIsTooOld() throws Exception {
        Certificates certificates = Certificates.in(directory.resolve("tls"));
        NodeConfig.Tls first = certificates.node("test", "n1", NodeConfig.ClientCertificates.REQUIRED);
        NodeConfig.Tls second = certificates.node("test", "n2", NodeConfig.ClientCertificates.REQUIRED);
        try (TestGroup group = new TestGroup(directory, "plain", "plain")
                .withTls(node -> node.equals("n1") ? first : second)
                .configure(config -> config.with(config.network().withCallers(true, null)))) {
            group.partition().makeEarlier("n2");
            try (GroupClient client = client(group.start(), certificates, "n1")) {
                assertThat(failure(client.submit(input("one")))).hasMessageContaining("does not support callers");
            }
        }
    }

    @Test
    void keysBelongToTheCertificateNameEvenWithoutPermissions() throws Exception {
        Certificates certificates = Certificates.in(directory.resolve("tls"));
        NodeConfig.Tls tls = certificates.node("test", "n1", NodeConfig.ClientCertificates.REQUIRED);
        certificates.client("alice");
        certificates.client("bob");
        try (TestGroup group =
                        new TestGroup(directory, "plain").withTls(node -> tls).start();
                GroupClient alice = client(group, certificates, "alice");
                GroupClient bob = client(group, certificates, "bob");
                GroupClient node = client(group, certificates, "n1")) {
            Result first = alice.submit(input("one"), KEY).join();

            assertRefused(Reason.INVALID, bob.submit(input("one"), KEY.withCaller("alice")));
            assertThat(bob.submit(input("one"), KEY).join().sequence()).isEqualTo(2);
            assertThat(node.submit(input("one"), KEY).join().sequence()).isEqualTo(3);
            assertSame(node.submit(input("one"), KEY.withCaller("alice")).join(), first);
        }
    }

    private static GroupClient client(TestGroup group, Certificates certificates, String name) throws Exception {
        return GroupClient.connect(
                ClientOptions.builder(List.of(group.config("n1").self().clientAddress()))
                        .deadline(TestGroup.TIMEOUT)
                        .tls(ClientTls.builder(certificates.trust())
                                .certificate(certificates.certificate(name))
                                .key(certificates.key(name))
                                .build())
                        .build());
    }

    private static void assertSame(Result retry, Result first) {
        assertThat(retry)
                .usingRecursiveComparison()
                .ignoringFields("requestNumber")
                .isEqualTo(first);
    }

    private static void assertRefused(Reason reason, CompletableFuture<Result> result) {
        assertThat(failure(result))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }

    private static Throwable failure(CompletableFuture<Result> result) {
        return result.handle((value, failure) -> failure).join();
    }
}

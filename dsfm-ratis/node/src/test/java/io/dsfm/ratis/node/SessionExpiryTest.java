package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.Idempotency;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.node.instance.Progress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What outages and idleness do to the sessions and idempotency keys of real groups. */
@Tag("slow")
@Timeout(180)
final class SessionExpiryTest {

    private static final SubmitOptions KEY = SubmitOptions.DEFAULT.withIdempotencyKey("order 1");
    private static final long RANDOM_ID = 0x1d3f_59a2_7c41_e08bL;

    @TempDir
    private Path directory;

    @Test
    void aClientAndItsKeySurviveSeveralLongOutages() throws Exception {
        Idempotency keys = new Idempotency(Duration.ofMinutes(5), Duration.ofMinutes(5), 64 << 10);
        try (TestGroup group = new TestGroup(directory, "plain", "undoing", "plain")
                        .with(new SessionLimits(Duration.ofHours(1), 100, 100, 1 << 20, keys))
                        .start();
                GroupClient client = group.client(42)) {
            Result first = client.submit(input("one"), KEY).join();

            for (int i = 0; i < 2; i++) {
                group.awaitCaughtUp();
                List.of("n1", "n2", "n3").forEach(group::stop);
                group.advanceClocks(Duration.ofHours(2));
                group.startAllOf("n1", "n2", "n3");

                assertThat(client.submit(input("one"), KEY).join().sequence()).isEqualTo(first.sequence());
            }

            assertThat(client.submit(input("two")).join().sequence()).isEqualTo(2);
            assertThat(group.digestsAt(2).stream().distinct()).hasSize(1);
        }
    }

    @Test
    @Tag("extended")
    void aClientSurvivesAnOutageOfANewGroupWhoseThirdMemberHasNeverStarted() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")) {
            group.startAllOf("n1", "n2");
            try (GroupClient client = group.client(RANDOM_ID)) {
                client.submit(input("one")).join();

                List.of("n1", "n2").forEach(group::stop);
                group.advanceClocks(Duration.ofHours(2));
                group.startAllOf("n1", "n2");

                assertThat(client.submit(input("two")).join().sequence()).isEqualTo(2);
            }
        }
    }

    @Test
    void aClientThatHasGoneExpiresAndItsSuccessorLearnsItsLastNumber() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain")
                .with(new SessionLimits(Duration.ofSeconds(2), 1, 100, 1 << 20))
                .start()) {
            try (GroupClient gone = group.client(42)) {
                gone.submit(input("one")).join();
                gone.submit(input("two")).join();
                group.stop("n1"); // so that the session is not closed
            }
            group.start("n1");

            try (GroupClient other = group.client(43)) {
                assertThat(other.ready().join()).isZero(); // waits for the only session to expire
            }
            try (GroupClient successor = group.client(42)) {
                assertThat(successor.ready().join()).isEqualTo(2);
                assertThat(successor.submit(input("three")).join().sequence()).isEqualTo(3);
            }
        }
    }

    @Test
    void whileIdsAreForgottenAJobStartsAtZeroAfterAnOutageButARunningClientContinues() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain")
                        .with(SessionLimits.DEFAULT.forgettingExpiredIds())
                        .start();
                GroupClient running = group.client(7)) {
            running.submit(input("one")).join();
            assertThat(runJob(group)).isZero();
            assertThat(runJob(group)).isEqualTo(1);

            group.stop("n1");
            group.advanceClocks(Duration.ofHours(2));
            group.start("n1");

            assertThat(runJob(group)).isZero();
            assertThat(running.submit(input("two")).join().sequence()).isEqualTo(5);
        }
    }

    @Test
    void theLeadersRuleForExpiredIdsAppliesAndNeedsNoFeatureLevelWithoutDowntime() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain")
                .with(SessionLimits.DEFAULT.forgettingExpiredIds())
                .start()) {
            runJob(group);
            assertThat(progress(group).expiredIds()).isEqualTo(ExpiredIds.UNLOGGED);

            restartLater(group.with(SessionLimits.DEFAULT));
            assertThat(runJob(group)).isEqualTo(1);
            restartLater(group.with(SessionLimits.DEFAULT.forgettingExpiredIds()));
            assertThat(runJob(group)).isZero();
            restartLater(group.with(SessionLimits.DEFAULT));
            assertThat(runJob(group)).isEqualTo(1);
        }
    }

    private static void restartLater(TestGroup group) throws Exception {
        group.stop("n1");
        group.advanceClocks(Duration.ofHours(2));
        group.start("n1");
    }

    /** Submits one input under a fixed id, and returns the number that the id had before. */
    private static long runJob(TestGroup group) {
        try (GroupClient job = group.client(42)) {
            long done = job.ready().join();
            job.submit(input("line")).join();
            return done;
        }
    }

    @Test
    void restartsAndRandomIdsLeaveAnUpgradedGroupItsWayBack() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")) {
            List<String> nodes = List.of("n1", "n2", "n3");
            group.partition().withoutAudiences.addAll(nodes);
            group.start();
            try (GroupClient client = group.client(RANDOM_ID)) {
                client.submit(input("one"), KEY).join();
            }

            for (int i = 1; i <= 2; i++) {
                group.awaitCaughtUp();
                nodes.forEach(group::stop);
                group.partition().withoutAudiences.clear();
                group.advanceClocks(Duration.ofHours(2));
                group.start();
                try (GroupClient client = group.client(RANDOM_ID + i)) {
                    client.submit(input("more")).join();
                }
            }

            assertThat(progress(group).hasDowntime()).isFalse();
        }
    }

    @Test
    void aQuietLeaderExpiresAnAbandonedSessionBeforeARestartCouldTakeItForALiveOne() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain")
                .with(new SessionLimits(Duration.ofSeconds(2), 100, 100, 1 << 20))
                .start()) {
            group.awaitLeader();
            try (RawConnection abandoned =
                    new RawConnection(group.config("n1").self().clientAddress())) {
                abandoned.open(RANDOM_ID);
            }

            eventually("the session expires", () -> progress(group).sessions() == 0);
        }
    }

    private static Progress progress(TestGroup group) {
        return group.node(group.awaitLeader())
                .parts()
                .execution()
                .mostAdvanced()
                .progress();
    }

    @Test
    void twoClientsFromOneOptionsHaveTheirOwnSessions() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            ClientOptions options = ClientOptions.builder(
                            List.of(group.config("n1").self().clientAddress()))
                    .deadline(TestGroup.TIMEOUT)
                    .build();
            try (GroupClient first = GroupClient.connect(options);
                    GroupClient second = GroupClient.connect(options)) {
                first.submit(input("one")).join();
                second.submit(input("two")).join();

                assertThat(first.submit(input("three")).join().sequence()).isEqualTo(3);
                assertThat(first.clientId()).isEqualTo(options.clientId()).isNotEqualTo(second.clientId());
            }
        }
    }
}

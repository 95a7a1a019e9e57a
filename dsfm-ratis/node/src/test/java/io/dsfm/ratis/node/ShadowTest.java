package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.proto.CandidateStatus;
import io.dsfm.ratis.proto.DifferenceKind;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.VersionComparison;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A candidate is compared with the version that the group runs, and can do no harm. */
@Tag("slow")
@Timeout(180)
final class ShadowTest {

    private static final InstanceProfile PRESENT = InstanceProfile.of("plain");
    private static final ProcessOptions SMALL = ProcessOptions.of("-XX:TieredStopAtLevel=1", "-Xmx48m");

    @TempDir
    private Path directory;

    private InstanceProfile next(String rules) {
        Path jar = LedgerRelease.make(directory.resolve("ledger-2.jar"), 2, rules);
        return PRESENT.from(jar).named("next").asShadow();
    }

    private TestGroup group(String rules, boolean isInProcess) {
        return group(isInProcess ? next(rules).in(SMALL) : next(rules));
    }

    /** As after a deploy, both versions share a process. */
    private TestGroup groupWithJointHost(String rules) {
        return group(next(rules).in(ProcessOptions.DEFAULT));
    }

    /** Like {@link #groupWithJointHost(String)}, but the group's own version has rules too. */
    private TestGroup groupWithJointHost(String earlierRules, String rules) {
        Path jar = LedgerRelease.make(directory.resolve("ledger-1.jar"), earlierRules);
        return group(PRESENT.from(jar), next(rules).in(ProcessOptions.DEFAULT));
    }

    private TestGroup group(InstanceProfile next) {
        return group(PRESENT, next);
    }

    private TestGroup group(InstanceProfile present, InstanceProfile next) {
        return new TestGroup(directory, "plain")
                .with(new Arbitration("earliest", Dispute.HALT, Duration.ofSeconds(2)))
                .configure(config -> config.withInstances(List.of(present, next)));
    }

    private static InstanceStatus status(TestGroup group) {
        return group.status("n1").getInstances(1);
    }

    private static CandidateStatus candidate(TestGroup group) {
        return status(group).getCandidate();
    }

    private static VersionComparison differences(TestGroup group) throws Exception {
        try (NodeClient client =
                NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            return client.differences().get(30, TimeUnit.SECONDS).getComparisons(0);
        }
    }

    /** Gives the count in the last answer. */
    private static long submit(GroupClient client, String text, int times) throws Exception {
        long count = 0;
        for (int i = 0; i < times; i++) {
            byte[] reply = client.submit(input(text)).get(30, TimeUnit.SECONDS).reply();
            count = ByteBuffer.wrap(reply).getLong();
        }
        return count;
    }

    @Test
    void isComparedAndItsResultsNeverLeave() throws Exception {
        try (TestGroup group = group("wrong", true).start();
                GroupClient client = group.client()) {
            assertThat(submit(client, "book", 50)).isEqualTo(50);
            assertThat(submit(client, "odd", 2)).isEqualTo(52);
            assertThat(submit(client, "pay", 10)).isEqualTo(62);

            eventually("all is compared", () -> candidate(group).getCompared() == 62);

            assertThat(status(group).getName()).isEqualTo("plain@next");
            assertThat(status(group).getSpecificationVersion()).isEqualTo(2);
            assertThat(status(group).getProcessId()).isPositive();
            assertThat(candidate(group).getUnintended()).isEqualTo(2);
            assertThat(candidate(group).getIntended()).isEqualTo(10);
            assertThat(candidate(group).getProcessorMillis()).isPositive();
            assertThat(group.status("n1").getDivergences()).isZero();
            eventually("the fewest inputs are found", () -> {
                try {
                    return differences(group).getKinds(0).getSmallestCount() == 1;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            DifferenceKind kind = differences(group).getKinds(0);
            assertThat(kind.getInputs()).isEqualTo("odd");
            assertThat(kind.getSmallest(0)).endsWith("# odd");
        }
    }

    /** Else a restart would make a release look sound. */
    @Test
    void whatItHasShownOutlivesTheNodeButNotTheRelease() throws Exception {
        try (TestGroup group = group("wrong", false).start()) {
            try (GroupClient client = group.client(7)) {
                submit(client, "odd", 2);
                eventually("all is compared", () -> candidate(group).getCompared() == 2);
            }
            group.stop("n1");
            group.start("n1");
            try (GroupClient client = group.client(8)) {
                submit(client, "book", 3);
            }
            eventually("the rest is compared", () -> candidate(group).getCompared() == 5);
            assertThat(candidate(group).getUnintended()).isEqualTo(2);
            assertThat(differences(group).getKinds(0).getSamplesCount()).isEqualTo(2);
            group.stop("n1");

            LedgerRelease.make(directory.resolve("ledger-2.jar"), 2, "");
            group.start("n1");
            eventually(
                    "the fixed shadow is compared again", () -> candidate(group).getCompared() == 5);
            assertThat(candidate(group).getUnintended()).isZero();
        }
    }

    @Test
    void erasureKeepsItsCountsButNotItsSamples() throws Exception {
        try (TestGroup group = group("wrong", false).start()) {
            try (GroupClient client = group.client(7)) {
                submit(client, "odd", 2);
                eventually("all is compared", () -> candidate(group).getCompared() == 2);
            }
            group.stop("n1");

            String erasing = NodeConfigWriter.format(group.config("n1")) + "erasure: {max-age: 30d}\n";
            group.start("n1", NodeConfigReader.parse(erasing, directory.resolve("n1.yaml")));
            eventually("the counts are loaded", () -> candidate(group).getUnintended() == 2);
            assertThat(differences(group).getKinds(0).getSamplesCount()).isZero();
        }
    }

    @Test
    void oneThatRunsOutOfMemoryIsStartedAgainBehindTheInput() throws Exception {
        try (TestGroup group = group("greedy", true).start();
                GroupClient client = group.client()) {
            submit(client, "book", 10);
            eventually("it runs", () -> candidate(group).getCompared() == 10);
            long before = status(group).getProcessId();

            submit(client, "grow", 1);
            submit(client, "book", 10);

            eventually("all is compared", () -> candidate(group).getCompared() == 21);
            assertThat(candidate(group).getUnintended()).isEqualTo(1);
            assertThat(differences(group).getKinds(0).getDiffersIn()).isEqualTo("its process is lost");
            assertThat(status(group).getProcessId()).isNotEqualTo(before);

            submit(client, "payment", 1); // at which what it says of itself throws errors, in the node
            submit(client, "book", 10);

            eventually("the comparison continues", () -> candidate(group).getCompared() == 32);
            assertThat(candidate(group).getUnintended())
                    .as("nothing says that it is meant")
                    .isEqualTo(2);
            assertThat(differences(group).getKindsList())
                    .extracting(DifferenceKind::getDiffersIn)
                    .anyMatch(text -> text.contains("intentOf throws java.lang.AssertionError: injected"));
        }
    }

    @Test
    @Tag("extended")
    void oneThatEndsOrHangsTheProcessOfBothVersionsSkipsNothing() throws Exception {
        try (TestGroup group = groupWithJointHost("exits hangs wrong").start();
                GroupClient client = group.client()) {
            submit(client, "book", 10);
            eventually("it runs", () -> candidate(group).getCompared() == 10);
            group.node("n1").snapshot().get();
            submit(client, "book", 10);

            submit(client, "hang", 1);
            submit(client, "odd", 1);
            submit(client, "exit", 1);
            submit(client, "book", 10);
            group.node("n1").snapshot().get(); // starting over from this one would skip inputs

            eventually("all is compared", () -> candidate(group).getCompared() == 33);
            assertThat(candidate(group).getLeftOut()).isZero();
            assertThat(differences(group).getKindsList())
                    .extracting(
                            DifferenceKind::getInputs,
                            DifferenceKind::getDiffersIn,
                            DifferenceKind::getCount,
                            kind -> kind.getSamples(0).getSequence())
                    .containsExactlyInAnyOrder(
                            tuple("hang", "its process is lost", 1L, 21L),
                            tuple("odd", "reply", 1L, 22L),
                            tuple("exit", "its process is lost", 1L, 23L));
        }
    }

    /** The new version may have caused it, for example by filling the heap. */
    @Test
    void aProcessThatIsLostBetweenInputsCountsAgainstTheNext() throws Exception {
        try (TestGroup group = groupWithJointHost("").start();
                GroupClient client = group.client()) {
            submit(client, "book", 10);
            eventually("it runs", () -> candidate(group).getCompared() == 10);
            ProcessHandle process =
                    ProcessHandle.of(status(group).getProcessId()).orElseThrow();
            process.destroyForcibly();
            process.onExit().get();

            submit(client, "book", 10);

            eventually("all is compared", () -> candidate(group).getCompared() == 20);
            assertThat(candidate(group).getUnintended()).isEqualTo(1);
            assertThat(differences(group).getKinds(0).getSamples(0).getSequence())
                    .isEqualTo(11);
        }
    }

    @Test
    void anEarlierVersionThatAlwaysEndsTheProcessIsNotHeldAgainstTheLater() throws Exception {
        try (TestGroup group = groupWithJointHost("frail", "").start();
                GroupClient client = group.client()) {
            submit(client, "book", 3);
            submit(client, "exit", 1);
            submit(client, "book", 3);

            eventually("all is compared", () -> candidate(group).getCompared() == 7);
            assertThat(candidate(group).getUnintended()).isZero();
        }
    }

    /** Else the version could be activated while the shadow restores a large state. */
    @Test
    void aLostProcessIsReportedBeforeTheStateIsRestored() throws Exception {
        Path gate = Files.createFile(directory.resolve("gate"));
        try (TestGroup group = groupWithJointHost("gate " + gate.toString().replace('\\', '/'), "exits")
                        .start();
                GroupClient client = group.client()) {
            submit(client, "book", 3);
            group.node("n1").snapshot().get();
            eventually("it runs", () -> status(group).getSequence() == 3);
            submit(client, "book", 1);
            eventually("it is past the snapshot", () -> status(group).getSequence() == 4);
            Files.delete(gate);

            submit(client, "exit", 1);

            eventually("it is told", () -> candidate(group).getUnintended() == 1);
        }
    }

    @Test
    void aComparisonThatFailsWithinAnEntryCountsNoInputTwice() throws Exception {
        try (TestGroup group = groupWithJointHost("frail", "").start();
                GroupClient client = group.client()) {
            for (int i = 0; i < 200; i++) {
                var unused = client.submit(input("book")); // without waiting, so that they share entries
            }
            submit(client, "throw", 1);

            Set<Long> processes = new HashSet<>();
            eventually("it has failed twice", () -> {
                processes.add(status(group).getProcessId());
                return processes.stream().filter(pid -> pid > 0).count() > 2;
            });
            assertThat(candidate(group).getCompared()).isEqualTo(200);
        }
    }

    @Test
    void versionsThatCannotShareAProcessGetOneEach() throws Exception {
        try (TestGroup group = groupWithJointHost("alone").start();
                GroupClient client = group.client()) {
            submit(client, "book", 10);

            eventually("all is compared", () -> candidate(group).getCompared() == 10);
            assertThat(candidate(group).getUnintended()).isZero();
            assertThat(candidate(group).getTrouble()).isEmpty();
        }
    }

    @Test
    void oneThatHangsInTheNodeHoldsUpNobody() throws Exception {
        try (TestGroup group = group("hangs", false).start();
                GroupClient client = group.client()) {
            submit(client, "hang", 1);
            assertThat(submit(client, "book", 100)).isEqualTo(101);

            eventually("it is told", () -> candidate(group).getTrouble().contains("hangs"));
            assertThat(group.status("n1").getInstances(0).getState()).isEqualTo("trusted");
        }
    }

    /** It was stopped while the log that it needs went. */
    @Test
    void oneThatWasTooSlowGoesOnFromTheNewestSnapshot() throws Exception {
        try (TestGroup group = group("", true)
                        .with(new Arbitration("earliest", Dispute.HALT, Duration.ofMinutes(1)))
                        .with(new Snapshots(100, 1 << 20, 1, 64 << 10))
                        .with(new Limits(8 << 10, 256 << 10, 16 << 10, 256, 4, 65_536, 65_536, 100, 16 << 20))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "book", 10);
            eventually("it runs", () -> candidate(group).getCompared() == 10);
            String pid = Long.toString(status(group).getProcessId());
            new ProcessBuilder("kill", "-STOP", pid).start().waitFor();

            submit(client, "x".repeat(1_000), 500);
            try (NodeClient admin =
                    NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                admin.snapshot().join(); // leaves nothing to execute after the restore
            }
            new ProcessBuilder("kill", "-CONT", pid).start().waitFor();

            eventually("it has caught up", () -> status(group).getSequence() == 510);
            CandidateStatus candidate = candidate(group);
            assertThat(candidate.getLeftOut()).isPositive();
            assertThat(candidate.getCompared() + candidate.getLeftOut()).isEqualTo(510);
            assertThat(candidate.getUnintended()).isZero();
        }
    }

    /** Neither the time limit for an input nor log compaction interrupts a restore. */
    @Test
    void oneThatRestoresSlowlySkipsNothing() throws Exception {
        Path gate = directory.resolve("gate");
        try (TestGroup group = group("gate " + gate.toString().replace('\\', '/'), false)
                        .with(new Arbitration("earliest", Dispute.HALT, Duration.ofSeconds(1)))
                        .with(new Snapshots(100, 1 << 20, 1, 64 << 10))
                        .with(new Limits(8 << 10, 256 << 10, 16 << 10, 256, 4, 65_536, 65_536, 100, 16 << 20))
                        .start();
                GroupClient client = group.client()) {
            eventually(
                    "it restores",
                    () -> Thread.getAllStackTraces().values().stream()
                            .flatMap(Arrays::stream)
                            .anyMatch(frame -> frame.getClassName().equals("ledger.Ledger")));

            submit(client, "x".repeat(1_000), 500);
            eventually("there are snapshots", () -> group.status("n1").getSnapshotIndex() > 300);
            Files.createFile(gate);

            eventually("it has caught up", () -> status(group).getSequence() == 500);
            assertThat(candidate(group).getCompared()).isEqualTo(500);
        }
    }
}

package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.Scrubber;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whichever file is damaged on one node, the group serves on, and that node returns to full health by itself. */
@Tag("slow")
@Timeout(300)
final class DamagedNodeTest extends VersionedGroup {

    private enum Kind {
        LOG,
        VOTE,
        IDENTITY,
        MEMBERSHIP,
        MEMBERS,
        NEWEST_SNAPSHOT,
        ALL_SNAPSHOTS,
        SNAPSHOT_HEADERS,
        RESULTS,
        JAR
    }

    private TestGroup group;
    private GroupClient client;
    private long sequence;

    @ParameterizedTest
    @EnumSource
    void isRepairedOnALeaderAndAFollowerWhetherRunningOrStopped(Kind kind) throws Exception {
        Path first = LedgerRelease.make(directory.resolve("1.jar"), 1, "any");
        group = new TestGroup(directory, "plain", "plain", "plain")
                .with(new NodeConfig.Stream(4, 1 << 20, 1 << 20, 1 << 20, TestGroup.TIMEOUT))
                .configure(config -> config.withInstances(List.of(PRESENT.from(first)))
                        .with(config.network().withDeploy(true)));
        try (TestGroup started = group.start();
                GroupClient connected = started.client()) {
            client = connected;
            serve();
            if (kind == Kind.JAR) {
                DeployTest.deploy(group, LedgerRelease.make(directory.resolve("2.jar"), 2, "any"));
            }
            for (boolean isRunning : List.of(true, false)) {
                String leader = group.awaitLeader();
                damageAndAwaitRepair(kind, group.othersThan(leader).get(0), isRunning);
                damageAndAwaitRepair(kind, group.awaitLeader(), isRunning);
            }
            assertThatAllResultsCanBeRead();
        }
    }

    private void damageAndAwaitRepair(Kind kind, String node, boolean isRunning) throws Exception {
        String name = "%s of the %s %s %s"
                .formatted(
                        kind,
                        isRunning ? "running" : "stopped",
                        group.node(node).isLeaderReady() ? "leader" : "follower",
                        node);
        System.out.println("progress: " + name);
        prepare(kind, node);
        DamagedFiles setAside = new DamagedFiles(directory.resolve(node));
        long findings = setAside.count();

        if (!isRunning) {
            group.stop(node);
        }
        damage(kind, directory.resolve(node));
        serve();
        if (!isRunning) {
            group.start(node);
        }
        Scrubber scrubber = group.node(node).parts().scrubber();
        scrubber.scrubNow();
        serve();

        eventually(name + " is set aside", () -> setAside.count() > findings);
        awaitHealth(name, node);
        group.stop(node);
        group.start(node);
        awaitHealth(name + ", after a restart,", node);
    }

    private void prepare(Kind kind, String node) throws Exception {
        serve();
        switch (kind) {
            case NEWEST_SNAPSHOT, RESULTS -> group.node(node).snapshot().join();
            case ALL_SNAPSHOTS, SNAPSHOT_HEADERS -> group.compact(node);
            default -> {}
        }
        serve();
        group.digestsAt(sequence);
        group.awaitCaughtUp();
    }

    private static void damage(Kind kind, Path data) throws IOException {
        RaftDirectory raft = RaftDirectory.of(data, "test");
        List<Path> snapshots = SnapshotName.in(raft.snapshots()).stream()
                .map(SnapshotName::file)
                .toList();
        List<Path> files = switch (kind) {
            case LOG ->
                List.of(Collections.max(
                                SegmentName.in(raft.segments()), Comparator.comparingLong(SegmentName::firstIndex))
                        .path());
            case VOTE -> List.of(raft.segments().resolve("raft-meta"));
            case IDENTITY -> List.of(data.resolve("dsfm.properties"));
            case MEMBERSHIP -> List.of(data.resolve("membership"));
            case MEMBERS -> List.of(data.resolve("members"));
            case NEWEST_SNAPSHOT -> snapshots.subList(0, 1);
            case ALL_SNAPSHOTS, SNAPSHOT_HEADERS -> snapshots;
            case RESULTS -> List.of(Collections.min(FileTree.list(data.resolve("stream"), "*.results")));
            case JAR ->
                StoredJar.in(data).stream()
                        .filter(StoredJar::isDeployed)
                        .map(StoredJar::file)
                        .toList();
        };
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            flip(file, kind);
        }
    }

    /** Flips a bit, by default in the middle of what precedes the preallocated zeros. A vote has only a comment there. */
    private static void flip(Path file, Kind kind) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        int at = switch (kind) {
            case SNAPSHOT_HEADERS -> 0;
            case VOTE -> new String(bytes, StandardCharsets.US_ASCII).indexOf("term=");
            default -> end / 2;
        };
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(at);
            out.write(bytes[at] ^ 4);
        }
    }

    /** One at a time, so that the files get several records. */
    private void serve() throws Exception {
        for (int i = 0; i < 3; i++) {
            sequence = pay(client, 1).get(0).sequence();
        }
    }

    private void awaitHealth(String name, String node) {
        eventually(name + " is intact", () -> isIntact(node));
        eventually(name + " leaves a ready node", () -> group.node(node).isReady());
        eventually(
                name + " leaves no gap",
                () -> !group.node(node).parts().execution().stream().needsLog());
        assertThat(Set.copyOf(group.digestsAt(sequence))).as(name).hasSize(1);
    }

    private boolean isIntact(String node) {
        try {
            return DirectoryCheck.of(directory.resolve(node)).damage().isEmpty();
        } catch (IOException | ConfigException | DamagedDataException e) {
            return false;
        }
    }

    private void assertThatAllResultsCanBeRead() throws Exception {
        try (ResultStream results = ResultStream.open(
                StreamOptions.builder(List.of(group.config("n1").self().clientAddress()))
                        .from(1)
                        .build())) {
            for (long next = 1; next <= sequence; next++) {
                assertThat(results.take(TestGroup.TIMEOUT))
                        .extracting("sequence")
                        .isEqualTo(next);
            }
        }
    }
}

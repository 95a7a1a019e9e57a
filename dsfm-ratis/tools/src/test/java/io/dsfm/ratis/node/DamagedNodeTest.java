package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.backup.BackupDownload;
import io.dsfm.ratis.stored.backup.ByteRate;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.Scrubber;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whichever file is damaged on one node, the group serves on, and that node returns to full health by itself. */
@Tag("slow")
@Timeout(300)
final class DamagedNodeTest extends VersionedGroup {

    enum Kind {
        LOG,
        VOTE,
        IDENTITY,
        MEMBERSHIP,
        MEMBERS,
        /** After a membership change, and without its entry in the log. */
        RAFT_CONFIGURATION,
        NEWEST_SNAPSHOT,
        ALL_SNAPSHOTS,
        SNAPSHOT_HEADERS,
        RESULTS,
        JAR,
        /** All of {@link DamagedNodeTest#OPTIONAL_FILES} at once. Those that the node has not written get nonsense. */
        OPTIONAL,
        /** The same files, deleted if the node is running, and otherwise emptied. */
        OPTIONAL_LOST
    }

    /** Relative to the data directory, in which {@code GROUP} stands for Ratis's directory. */
    private static final List<String> OPTIONAL_FILES = List.of(
            "ancestors",
            "builds",
            "dsfm.lock",
            "founded",
            "last-calls",
            "log-synced",
            "peers-with-keys",
            "permitted-methods",
            "restored-calls",
            "staged-jar",
            "stopped-in-order",
            "versions",
            "vote-given",
            "word-given",
            "stream/incomplete",
            "stream/last-choice",
            "stream/unchecked",
            "GROUP/compacted-terms",
            "GROUP/in_use.lock",
            "GROUP/restored-term",
            "GROUP/restores",
            "GROUP/skipped-inputs",
            "GROUP/slow-calls");

    private static final Pattern OTHER_FILES = Pattern.compile(String.join(
            "|",
            // The other kinds.
            "GROUP/current/(log_.*|raft-meta|raft-meta\\.conf)|GROUP/sm/snapshot\\.[0-9_]+",
            "dsfm\\.properties|membership|members|stream/\\d+\\.results|jars/.*|peers-with-keys-\\d+",
            // A start reads none of these.
            "damaged/.*|GROUP/retained/.*|GROUP/tmp/.*|GROUP/sm/.*\\.md5|.*\\.(new|tmp)",
            // Local snapshots and the disk engine have their own tests.
            "GROUP/local/.*|GROUP/portable-failed|engine-directories|dsfm-.*"));

    private TestGroup group;
    private GroupClient client;
    private long sequence;

    @ParameterizedTest
    @EnumSource
    void isRepairedOnALeaderAndAFollowerWhetherRunningOrStopped(Kind kind) throws Exception {
        // Results are refilled on a second machine. For the other kinds, it would only cost a JVM for each snapshot.
        Path first = LedgerRelease.make(directory.resolve("1.jar"), 1, kind == Kind.RESULTS ? "any second" : "any");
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
            if (kind == Kind.RAFT_CONFIGURATION) {
                changeMembers();
            }
            for (boolean isRunning : List.of(true, false)) {
                String leader = group.awaitLeader();
                damageAndAwaitRepair(kind, group.othersThan(leader).get(0), isRunning);
                damageAndAwaitRepair(kind, group.awaitLeader(), isRunning);
            }
            assertThatAllResultsCanBeRead();
        }
        assertThatEveryFileHasAKind();
    }

    /** A new address is the cheapest change. */
    private void changeMembers() throws Exception {
        String node = group.othersThan(group.awaitLeader()).get(0);
        group.stop(node);
        HostPort address = group.move(node);
        group.start(node);
        group.change(MemberRequest.newBuilder()
                .setAction(MemberAction.SET_MEMBER)
                .setNode(node)
                .setRaftAddress(address.toString())
                .build());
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
        if (kind == Kind.OPTIONAL || kind == Kind.OPTIONAL_LOST) {
            damageOptionalFiles(kind, directory.resolve(node), isRunning);
        } else {
            damage(kind, directory.resolve(node));
        }
        serve();
        if (!isRunning) {
            group.start(node);
        }
        Scrubber scrubber = group.node(node).parts().scrubber();
        scrubber.scrubNow();
        serve();

        // Only a start reads Ratis's configuration, and an election may replace it before that.
        if (kind != Kind.RAFT_CONFIGURATION || !isRunning) {
            eventually(name + " is set aside", () -> setAside.count() > findings);
        }
        awaitHealth(name, node);
        if (kind == Kind.OPTIONAL || kind == Kind.OPTIONAL_LOST) {
            assertThatABackupWorks(node);
        }
        group.stop(node);
        group.start(node);
        awaitHealth(name + ", after a restart,", node);
    }

    private void prepare(Kind kind, String node) throws Exception {
        serve();
        switch (kind) {
            case NEWEST_SNAPSHOT, RESULTS -> group.node(node).snapshot().join();
            case ALL_SNAPSHOTS, SNAPSHOT_HEADERS, RAFT_CONFIGURATION -> group.compact(node);
            default -> {}
        }
        serve();
        group.digestsAt(sequence);
        group.awaitCaughtUp();
        if (kind == Kind.RAFT_CONFIGURATION) {
            group.node(node).parts().scrubber().scrubNow(); // stores the index of the last election's entry
        }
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
            case RAFT_CONFIGURATION -> List.of(raft.segments().resolve("raft-meta.conf"));
            case OPTIONAL, OPTIONAL_LOST -> throw new IllegalArgumentException(kind.name());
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

    private static void damageOptionalFiles(Kind kind, Path data, boolean isRunning) throws IOException {
        Set<Path> files = new TreeSet<>(FileTree.list(data, "peers-with-keys-*[0-9]"));
        OPTIONAL_FILES.forEach(name -> files.add(data.resolve(name.replace("GROUP", groupDirectory(data)))));
        for (Path file : files) {
            if (kind == Kind.OPTIONAL_LOST && isRunning) {
                Files.deleteIfExists(file);
            } else if (kind == Kind.OPTIONAL_LOST) {
                Files.write(file, new byte[0]);
            } else if (file.toFile().length() == 0) {
                Files.writeString(file, "nonsense");
            } else {
                flip(file, kind);
            }
        }
    }

    private static String groupDirectory(Path data) {
        return data.relativize(RaftDirectory.of(data, "test").path()).toString();
    }

    /** Flips a bit, by default in the middle of what precedes the preallocated zeros. A vote has only a comment there. */
    private static void flip(Path file, Kind kind) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        int at = switch (kind) {
            case SNAPSHOT_HEADERS -> 0;
            case VOTE -> new String(bytes, StandardCharsets.US_ASCII).indexOf("term=");
            case RAFT_CONFIGURATION -> new String(bytes, StandardCharsets.US_ASCII).indexOf("n2") + 1;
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

    private void assertThatABackupWorks(String node) throws Exception {
        HostPort address = group.config(node).self().clientAddress();
        try (NodeClient source = NodeClient.connect(address, "test", TestGroup.TIMEOUT);
                InputStream backup = new BackupDownload(source, source.backup(0, true), ByteRate.UNLIMITED)) {
            assertThat(backup.readAllBytes()).isNotEmpty();
        }
    }

    private void assertThatEveryFileHasAKind() throws IOException {
        for (String node : List.of("n1", "n2", "n3")) {
            Path data = directory.resolve(node);
            assertThat(FileTree.files(data))
                    .map(file -> data.relativize(file).toString().replace(groupDirectory(data), "GROUP"))
                    .filteredOn(name -> !OPTIONAL_FILES.contains(name)
                            && !OTHER_FILES.matcher(name).matches())
                    .as("files that no kind damages")
                    .isEmpty();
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

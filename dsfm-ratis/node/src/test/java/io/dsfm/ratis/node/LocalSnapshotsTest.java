package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.proto.SnapshotTaken;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts from local snapshots in real groups, whose state consists mostly of idempotency keys. */
@Timeout(120)
@Tag("slow")
final class LocalSnapshotsTest {

    /** Enough for a portable snapshot of over 1 MiB. */
    private static final int BEFORE_PORTABLE = 60;

    private static final int BEFORE_LOCAL = 20;
    private static final int AFTER_LOCAL = 3;
    private static final int ALL = BEFORE_PORTABLE + BEFORE_LOCAL + AFTER_LOCAL;
    /** Enough for several log segments. */
    private static final int FILLERS = 40;

    @TempDir
    private Path directory;

    private TestGroup group;
    private final List<Result> results = new ArrayList<>();
    /** The inputs that each node has executed since it was last started. Its variant has its name. */
    private final Map<String, AtomicInteger> executed = new ConcurrentHashMap<>();

    private final AtomicInteger viewsWritten = new AtomicInteger();
    private volatile boolean areRowsDamaged;
    private volatile boolean isDiskFull;
    private volatile boolean isService;

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aRestartExecutesOnlyTheInputsAfterTheLocalSnapshot() throws Exception {
        start("n1", "n2", "n3");
        fill();

        List.of("n1", "n2", "n3").forEach(group::stop);
        executed.clear();
        group.startAllOf("n1", "n2", "n3");

        assertWhole();
        assertThat(executed.values()).extracting(AtomicInteger::get).containsOnly(AFTER_LOCAL);
        for (String node : List.of("n1", "n2", "n3")) {
            assertThat(group.raftFiles(node, "sm", "snapshot\\.\\d+_\\d+")).hasSize(1);
            assertThat(group.node(node).parts().execution().stream().oldest()).isEqualTo(1);
        }
    }

    @Test
    void severalLowLevelInstancesAreNotFrozenTogether() throws Exception {
        start("n1+second");
        submit(BEFORE_PORTABLE);

        snapshot("n1", false);

        assertThat(viewsWritten).as("only for the portable snapshot").hasValue(1);
    }

    @Test
    void severalInstancesOfAServiceContinueOnTheirOwnKeys() throws Exception {
        isService = true;
        start("n1+second");
        submit(BEFORE_PORTABLE);
        snapshot("n1", false);
        submit(BEFORE_LOCAL);
        assertThat(snapshot("n1", true).getLocal())
                .as("the command compacts the log")
                .isFalse();
        submit(AFTER_LOCAL);
        group.stop("n1");
        executed.clear();

        group.start("n1");

        assertWhole();
        assertThat(executed.values()).extracting(AtomicInteger::get).containsExactly(AFTER_LOCAL, AFTER_LOCAL);
        assertThat(raft("n1").localSnapshots()).isNotEmptyDirectory();
    }

    @Test
    void damageToAnyFileMeansAFullRestoreAndANewLocalSnapshot() throws Exception {
        start("n1");
        fill();
        for (String name : List.of("state", "keys", "index-*")) {
            assertThat(snapshot("n1", true).getLocal()).isTrue();
            group.stop("n1");
            flipAByte(FileTree.list(localDirectories("n1").get(0), name).get(0));

            restart("n1");

            assertWhole();
            assertThat(executed.get("n1")).as(name).hasValue(ALL - BEFORE_PORTABLE);
        }
        awaitLocalSnapshot("n1");
    }

    @Test
    void theScrubberSetsADamagedLocalSnapshotAside() throws Exception {
        start("n1");
        fill();
        Path damaged = localDirectories("n1").get(0);
        flipAByte(damaged.resolve("state"));

        group.node("n1").parts().scrubber().scrubNow();

        TestGroup.eventually("it is gone", () -> Files.notExists(damaged));
        assertThat(raft("n1").damagedFiles().count()).isEqualTo(1);
        awaitLocalSnapshot("n1");
    }

    @Test
    void aChangedBuildExecutesTheLogAfterThePortableSnapshot() throws Exception {
        start("n1");
        fill();
        group.stop("n1");
        executed.clear();

        group.start(
                "n1",
                group.config("n1").withInstances(List.of(new InstanceProfile("n1", "", Map.of("fee", "2"), null))));

        assertWhole();
        assertThat(executed.get("n1")).hasValue(ALL - BEFORE_PORTABLE);
        awaitLocalSnapshot("n1");
    }

    @Test
    void aLocalSnapshotDoesNotHideThatPortableOnesFail() throws Exception {
        start("n1");
        fill();
        SnapshotProblems problems = group.node("n1").parts().storage().snapshotProblems();
        isDiskFull = true;
        assertThatThrownBy(() -> snapshot("n1", false)).hasMessageContaining("No space");
        assertThat(problems.isOwnFailing()).isTrue();
        isDiskFull = false;

        assertThat(snapshot("n1", true).getLocal()).isFalse();
        assertThat(problems.isOwnFailing()).isFalse();
        assertThat(snapshot("n1", true).getLocal()).isTrue();
    }

    @Test
    void aRestartDoesNotHideThatPortableSnapshotsFail() throws Exception {
        start("n1");
        fill();
        isDiskFull = true;
        assertThatThrownBy(() -> snapshot("n1", false)).hasMessageContaining("No space");
        group.stop("n1");
        isDiskFull = false;
        group.startAllOf("n1");
        assertWhole();

        assertThat(snapshot("n1", true).getLocal()).isFalse();
    }

    @Test
    void aLocalSnapshotIsNotUsedIfTheLogLacksItsLastEntry() throws Exception {
        start("n1");
        fill();
        group.stop("n1");
        FileTree.copy(directory.resolve("n1"), directory.resolve("earlier"));
        restart("n1");
        submit(1);
        snapshot("n1", true);
        group.stop("n1");
        Files.move(raft("n1").localSnapshots(), directory.resolve("later"));
        FileTree.delete(directory.resolve("n1"));
        Files.move(directory.resolve("earlier"), directory.resolve("n1"));
        FileTree.copy(directory.resolve("later"), raft("n1").localSnapshots());
        results.remove(ALL);

        restart("n1");

        assertWhole();
        assertThat(executed.get("n1")).hasValue(ALL - BEFORE_PORTABLE);
        awaitLocalSnapshot("n1");
    }

    @Test
    void aLocalSnapshotIsNotUsedIfTheStoredResultsEndBeforeIt() throws Exception {
        start("n1");
        fill();
        group.stop("n1");
        Path newest = Collections.max(FileTree.list(directory.resolve("n1/stream"), "*.results"));
        try (FileChannel file = FileChannel.open(newest, StandardOpenOption.WRITE)) {
            file.truncate(file.size() - (AFTER_LOCAL + 2) * 20_000);
        }

        restart("n1");

        assertWhole();
        assertThat(executed.get("n1")).hasValue(ALL - BEFORE_PORTABLE);
        assertThat(group.node("n1").parts().execution().stream().oldest()).isEqualTo(1);
        awaitLocalSnapshot("n1");
    }

    @Test
    void anInstanceWithDamagedRowsLosesItsLocalSnapshotAndIsRebuilt() throws Exception {
        start("n1");
        fill();
        Path suspect = localDirectories("n1").get(0);
        executed.get("n1").set(0);
        areRowsDamaged = true;
        assertThatThrownBy(() -> snapshot("n1", false)).hasMessageContaining("digest mismatch");
        areRowsDamaged = false;

        assertThat(suspect).doesNotExist();
        TestGroup.eventually("it has replayed the log", () -> executed.get("n1").get() == ALL - BEFORE_PORTABLE);
        TestGroup.eventually("it is ready", group.node("n1")::isReady);
        assertWhole();
    }

    @Test
    void aDamagedPortableSnapshotKeepsTheChecksumThatFollowersReject() throws Exception {
        start("n1");
        fill();
        SnapshotStore before = group.node("n1").parts().storage().store();
        var checksum = Objects.requireNonNull(before.latest()).info().getFile().getFileDigest();
        group.stop("n1");
        flipAByte(raft("n1").allSnapshots().get(0).file());

        SnapshotStore store = new SnapshotStore(raft("n1"), before.identity());
        store.assumeNewest();

        assertThat(Objects.requireNonNull(store.latest()).info().getFile().getFileDigest())
                .isEqualTo(checksum);
    }

    @Test
    void aDamagedPortableSnapshotIsReplacedAfterAStartWithoutIt() throws Exception {
        start("n1");
        fill();
        group.stop("n1");
        SnapshotName damaged = raft("n1").allSnapshots().get(0);
        flipAByte(damaged.file());

        restart("n1");

        assertWhole();
        TestGroup.eventually("there is a new one", () -> group.status("n1").getSnapshotIndex() > damaged.index());
        SnapshotFile.verify(raft("n1").allSnapshots().get(0).file());
    }

    @Test
    void aDamagedPortableSnapshotDoesNotDisplaceAnIntactOne() throws Exception {
        start(2, "n1");
        fill();
        long intactIndex = raft("n1").allSnapshots().get(0).index();
        snapshot("n1", false);
        submit(1);
        group.stop("n1");
        SnapshotName damaged = raft("n1").allSnapshots().get(0);
        flipAByte(damaged.file());

        restart("n1");
        TestGroup.eventually(
                "it is set aside", () -> !SnapshotStore.findSetAside(raft("n1")).isEmpty());
        group.stop("n1");

        assertThat(raft("n1").allSnapshots())
                .map(SnapshotName::index)
                .hasSize(2)
                .contains(intactIndex)
                .doesNotContain(damaged.index());
    }

    /** Without a leader, Ratis does not learn that the local snapshot's entries are committed. */
    @Test
    void theLogIsNotPurgedAheadOfRatis() throws Exception {
        start("n1", "n2", "n3");
        fill();
        fillLogSegments();
        assertThat(Set.copyOf(group.digestsAt(ALL + FILLERS))).hasSize(1);
        assertThat(snapshot("n1", true).getLocal()).isTrue();
        List.of("n1", "n2", "n3").forEach(group::stop);
        restart("n1");

        NodeParts alone = group.node("n1").parts();
        long index = alone.execution().feed().committed().index();
        alone.log().purge(index);
        assertThat(group.node("n1").parts().storage().log().appliedIndex()).isLessThan(index);
        group.startAllOf("n2", "n3");

        TestGroup.eventually(
                "Ratis has caught up",
                () -> group.node("n1").parts().storage().log().appliedIndex() >= index);
    }

    @Test
    void aLocalSnapshotOfTruncatedEntriesIsNotPublished() throws Exception {
        start("n1", "n2", "n3");
        group.lead("n1");
        fill();
        CompletableFuture<Snapshots.Taken> taken;
        try (GroupClient doomed = group.clientOf("n1")) {
            doomed.submit(LedgerMachine.input("committed")).join();
            group.digestsAt(ALL + 1);
            group.isolate("n1");
            var unused = doomed.submit(LedgerMachine.input("truncated"));
            TestGroup.eventually("it is executed", () -> executed.get("n1").get() == ALL + 2);
            int before = viewsWritten.get();
            taken = group.node("n1").parts().snapshotParts().snapshots().take(true);
            TestGroup.eventually("it is written", () -> viewsWritten.get() > before);
        }
        group.awaitLeaderOtherThan("n1");
        try (GroupClient client = group.clientOf(group.awaitLeaderOtherThan("n1"))) {
            client.submit(LedgerMachine.input("instead")).join();
        }
        assertThat(taken).isNotDone();

        group.heal();
        assertThat(taken.join().isLocal()).isTrue();
        group.stop("n1");
        restart("n1");

        assertThat(Set.copyOf(group.digestsAt(ALL + 2))).hasSize(1);
        assertThat(executed.getOrDefault("n1", new AtomicInteger()).get()).isLessThanOrEqualTo(2);
    }

    @Test
    void aSnapshotFromTheLeaderReplacesTheLocalOne() throws Exception {
        start("n1", "n2", "n3");
        group.lead("n1");
        fill();
        group.stop("n3");
        fillLogSegments();
        long index = snapshot("n1", false).getIndex();
        TestGroup.eventually(
                "the log is purged",
                () -> group.raftFiles("n1", "current", "log_.*").size() <= 2);

        restart("n3");
        assertThat(Set.copyOf(group.digestsAt(ALL + FILLERS))).hasSize(1);
        assertThat(group.status("n3").getSnapshotIndex()).isEqualTo(index);
        assertThat(snapshot("n3", true).getLocal()).isTrue();
        group.stop("n3");
        List<Path> beforeRestart = localDirectories("n3");
        restart("n3");

        assertThat(Set.copyOf(group.digestsAt(ALL + FILLERS))).hasSize(1);
        assertThat(localDirectories("n3"))
                .as("it is used although n3 has stored no result since the leader's snapshot")
                .hasSize(1)
                .isSubsetOf(beforeRestart);
    }

    @Test
    void aQuarantinedInstanceLosesItsLocalSnapshot() throws Exception {
        start("n1", "n2", "n3");
        group.lead("n1");
        fill();
        var suspect = localDirectories("n3").get(0);

        try (GroupClient client = group.client()) {
            client.submit(LedgerMachine.input("throw")).join();
        }

        TestGroup.eventually("it is deleted", () -> !localDirectories("n3").contains(suspect));
        assertThat(localDirectories("n1")).isNotEmpty();
    }

    private void fillLogSegments() {
        try (GroupClient client = group.client()) {
            for (int i = 0; i < FILLERS; i++) {
                client.submit(new byte[8_000]).join();
            }
        }
    }

    private void start(String... nodes) throws Exception {
        start(1, nodes);
    }

    private void start(int snapshotsKept, String... nodes) throws Exception {
        group = new TestGroup(directory, nodes)
                .with(new NodeConfig.Snapshots(200_000, 64L << 20, snapshotsKept, 64 << 10))
                .with(new NodeConfig.Limits(8 << 10, 256 << 10, 16 << 10, 256, 4, 65_536, 65_536, 100, 16 << 20))
                .with(new StateMachineCatalog(Stream.of(String.join("+", nodes).split("\\+"))
                        .map(this::provider)
                        .toList()));
        group.start();
    }

    private void restart(String node) throws Exception {
        executed.remove(node);
        group.start(node);
    }

    /** Gives every node a portable snapshot, a later local one, and some inputs after that. */
    private void fill() {
        Collection<String> nodes = executed.keySet();
        submit(BEFORE_PORTABLE);
        nodes.forEach(node -> assertThat(snapshot(node, false).getLocal()).isFalse());
        submit(BEFORE_LOCAL);
        nodes.forEach(node -> assertThat(snapshot(node, true).getLocal()).isTrue());
        submit(AFTER_LOCAL);
    }

    private void submit(int count) {
        results.addAll(submit(results.size(), count));
        group.digestsAt(results.size());
    }

    private List<Result> submit(int firstKey, int count) {
        try (GroupClient client = group.client()) {
            return IntStream.range(firstKey, firstKey + count)
                    .mapToObj(key -> client.submit(
                            LedgerMachine.input("long 20000"), SubmitOptions.DEFAULT.withIdempotencyKey("key " + key)))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
        }
    }

    /** All nodes have the same state, in which a retry of every key gets its first result. */
    private void assertWhole() {
        assertThat(Set.copyOf(group.digestsAt(results.size()))).hasSize(1);
        assertThat(submit(0, results.size()))
                .extracting(Result::sequence)
                .isEqualTo(results.stream().map(Result::sequence).toList());
    }

    /** A full restore starts a local snapshot. A shutdown does not wait for it, so it could race with the test's cleanup. */
    private void awaitLocalSnapshot(String node) {
        snapshot(node, true);
    }

    private SnapshotTaken snapshot(String node, boolean mayBeLocal) {
        try (NodeClient admin =
                NodeClient.connect(group.config(node).self().clientAddress(), "test", null, TestGroup.TIMEOUT)) {
            return admin.snapshot(mayBeLocal).join();
        }
    }

    private RaftDirectory raft(String node) {
        return RaftDirectory.of(directory.resolve(node), "test");
    }

    private List<Path> localDirectories(String node) {
        return group.raftFiles(node, "local", ".*");
    }

    private static void flipAByte(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private StateMachineProvider provider(String node) {
        return new StateMachineProvider() {
            @Override
            public String application() {
                return LedgerMachine.APPLICATION;
            }

            @Override
            public String variant() {
                return node;
            }

            @Override
            public int specificationVersion() {
                return 1;
            }

            @Override
            public StateMachine create() {
                return new Freezing(node);
            }

            @Override
            public StateMachine create(Map<String, String> settings) {
                return create();
            }
        };
    }

    /** On n3, the input {@code throw} throws. */
    private final class Freezing extends CopyingMachine {

        private final String node;

        Freezing(String node) {
            super(LedgerMachine.provider(node.equals("n3") ? "broken" : "plain").create(), isService);
            this.node = node;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            executed.computeIfAbsent(node, unused -> new AtomicInteger()).incrementAndGet();
            super.execute(context, input, outputs);
        }

        @Override
        public View freeze() {
            View state = super.freeze();
            return out -> {
                if (isDiskFull) {
                    throw new IOException("No space left on device");
                }
                if (areRowsDamaged) {
                    throw new IOError(new IOException("digest mismatch"));
                }
                state.writeSnapshot(out);
                viewsWritten.incrementAndGet();
            };
        }
    }
}

package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.segment.SegmentOutline;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.ProcessLock;
import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Machines that keep their state in files, and machines that opt into local snapshots, on real nodes. */
@Timeout(120)
@Tag("slow")
final class OnDiskMachineTest {

    private static final String ON_DISK = "on-disk";
    private static final String OPTED_IN = "opted-in";
    private static final int LARGE_BYTES = 60_000;

    @TempDir
    private Path directory;

    private TestGroup group;
    private int sequence;
    private volatile int paddingBytes;

    /** The calls of the variant on n1. */
    private final AtomicInteger executed = new AtomicInteger();

    private final AtomicInteger restored = new AtomicInteger();
    private final AtomicInteger reopened = new AtomicInteger();

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aRestartReopensTheCheckpointAndNeverTheLiveFiles() throws Exception {
        start(ON_DISK);
        submit(3);
        snapshots().take().join();
        submit(2);
        group.stop("n1");
        assertThat(machines()).isEmptyDirectory();
        Path leftByCrash = Files.createDirectory(machines().resolve("left"));
        Path leftByChild = Files.createTempDirectory("dsfm-machine-1-2-");
        Files.createFile(leftByChild.resolve(ProcessLock.FILE));

        startAgain();

        assertThat(List.of(reopened.get(), restored.get(), executed.get())).containsExactly(1, 0, 2);
        assertThat(List.of(leftByCrash, leftByChild)).noneMatch(Files::exists);
        assertThat(FileTree.list(machines(), "*")).hasSize(1);
    }

    @Test
    void theScrubberTakesNoFileOfACheckpointForItsOwn() throws Exception {
        start(ON_DISK);
        submit(3);
        snapshots().take().join();

        assertThat(snapshots().scrub(bytes -> {})).isZero();
        assertThat(localIndex()).isPositive();
        assertThat(RaftDirectory.of(directory.resolve("n1"), "test").localSnapshots())
                .isDirectoryRecursivelyContaining("glob:**/checkpoint/state");
    }

    @ParameterizedTest
    @ValueSource(strings = {"state", "table"})
    void aDamagedCheckpointMeansAFullRestore(String file) throws Exception {
        start(ON_DISK);
        submit(3);
        snapshots().take().join();
        group.stop("n1");
        Path damaged = group.raftFiles("n1", "local", ".*")
                .get(0)
                .resolve("checkpoint")
                .resolve(file);
        Files.write(damaged, new byte[1], StandardOpenOption.APPEND);

        startAgain();

        assertThat(List.of(reopened.get(), restored.get())).containsExactly(0, 1);
    }

    @Test
    void aStartDoesNotReadTheOldLogBeforeItsCheckpoint() throws Exception {
        stopAndDamageOldLog();

        startAgain();

        assertThat(List.of(reopened.get(), restored.get())).containsExactly(1, 0);
        group.lead("n1");
        submit(1);
    }

    @Test
    void aStartThatNeedsADamagedOldEntryLetsTheNextOneRepairTheLog() throws Exception {
        RaftDirectory raft = stopAndDamageOldLog();
        Files.delete(group.raftFiles("n1", "local", ".*").get(0).resolve("checkpoint/table"));

        Throwable failure = catchThrowable(() -> group.start("n1", group.config("n1")));
        if (failure == null) { // the state is restored, and the node fails later
            eventually("the damage is found", () -> SmallFile.UNREADABLE_LOG.exists(raft.path()));
            group.stop("n1");
        } else {
            assertThat(failure).hasMessageContaining("restart the node");
        }
        startAgain();

        assertThat(raft.damagedFiles().count()).isPositive();
    }

    /** Damages the first segment that n1 skims between its portable snapshot and its checkpoint. */
    private RaftDirectory stopAndDamageOldLog() throws Exception {
        paddingBytes = 1 << 20; // a smaller state gets no incremental snapshots
        create(ON_DISK, ON_DISK, ON_DISK)
                .with(new NodeConfig.Snapshots(1_000_000, 1L << 40, 2, 8 << 20))
                .start();
        submit(1);
        long portableIndex = snapshots().take().join().stored().index();
        submitLarge(1_600);
        assertThat(snapshots().take(true).join().isLocal()).isTrue();
        group.stop("n1");

        RaftDirectory raft = RaftDirectory.of(directory.resolve("n1"), "test");
        Path damaged = SegmentName.in(raft.segments()).stream()
                .filter(segment -> segment.firstIndex() > portableIndex && SegmentOutline.tryRead(segment) != null)
                .findFirst()
                .orElseThrow()
                .path();
        byte[] bytes = Files.readAllBytes(damaged);
        bytes[LARGE_BYTES / 2] ^= 1;
        Files.write(damaged, bytes);
        return raft;
    }

    private void submitLarge(int count) {
        try (GroupClient client = group.client()) {
            Stream.generate(() -> client.submit(new byte[LARGE_BYTES]))
                    .limit(count)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        sequence += count;
        group.digestsAt(sequence);
    }

    @ParameterizedTest
    @ValueSource(strings = {ON_DISK, OPTED_IN})
    void aRollbackReplaysOnlyWhatFollowsTheLocalSnapshot(String variant) throws Exception {
        start(variant, "plain", "plain");
        group.lead("n1");
        submit(20);
        takeLocal();
        group.lead("n1");

        try (GroupClient doomed = group.clientOf("n1")) {
            submit(doomed, 1);
            group.digestsAt(sequence);
            group.isolate("n1");
            executed.set(0);
            var unused = doomed.submit(LedgerMachine.input("truncated"));
            eventually("it is executed", () -> executed.get() == 1);
        }
        try (GroupClient client = group.clientOf(group.awaitLeaderOtherThan("n1"))) {
            submit(client, 2);
        }
        try (LoggedLines logged = new LoggedLines(Instance.class, Level.INFO)) {
            group.heal();

            assertThat(Set.copyOf(group.digestsAt(sequence))).hasSize(1);
            assertThat(logged.lines())
                    .filteredOn(line -> line.startsWith("rolled back by restoring an earlier state"))
                    .singleElement()
                    .asString()
                    .contains("source=local snapshot", "entriesToReplay=");
        }
        assertThat(executed)
                .as("one truncated, one replayed and two new inputs")
                .hasValue(4);
    }

    @Test
    void aFreezableMachineThatOptsInRestartsWithoutAReplay() throws Exception {
        start(OPTED_IN);
        submit(3);
        takeLocal();
        group.stop("n1");

        startAgain();

        assertThat(executed).hasValue(0);
    }

    private void start(String... variantsOfNodes) throws Exception {
        create(variantsOfNodes).start();
    }

    private TestGroup create(String... variantsOfNodes) throws Exception {
        var catalog = List.of(LedgerMachine.provider("plain"), new OnDisk(), optedIn());
        group = new TestGroup(directory, variantsOfNodes).with(new StateMachineCatalog(catalog));
        return group;
    }

    private void startAgain() throws Exception {
        executed.set(0);
        restored.set(0);
        reopened.set(0);
        group.start("n1", group.config("n1"));
        assertThat(Set.copyOf(group.digestsAt(sequence))).hasSize(1);
    }

    private void submit(int count) {
        try (GroupClient client = group.client()) {
            submit(client, count);
        }
        group.digestsAt(sequence);
        eventually("the results are stored", () -> execution().stream().isStored(sequence));
    }

    /** Every input has a key, so that a rollback must also take over the file of the keys. */
    private void submit(GroupClient client, int count) {
        for (int i = 0; i < count; i++) {
            sequence++;
            client.submit(LedgerMachine.input("input"), SubmitOptions.DEFAULT.withIdempotencyKey("key " + sequence))
                    .join();
        }
    }

    private void takeLocal() {
        long index = execution().executedOfLog();
        eventually("there is a local snapshot", () -> {
            synchronized (snapshots()) { // keeps an attempt from ending between the check and the request
                boolean exists = localIndex() >= index;
                if (!exists) {
                    snapshots().shortenReplay();
                }
                return exists;
            }
        });
    }

    private long localIndex() {
        if (Files.notExists(RaftDirectory.of(directory.resolve("n1"), "test").localSnapshots())) {
            return 0;
        }
        return group.raftFiles("n1", "local", ".*").stream()
                .filter(path -> Files.exists(path.resolve("state")))
                .mapToLong(path -> Long.parseLong(path.getFileName().toString().split("_", -1)[1]))
                .max()
                .orElse(0);
    }

    private Path machines() {
        return DataDirectory.machinesIn(directory.resolve("n1"));
    }

    private Execution execution() {
        return group.node("n1").parts().execution();
    }

    private Snapshots snapshots() {
        return group.node("n1").parts().snapshotParts().snapshots();
    }

    private StateMachineProvider optedIn() {
        return new ForwardingProvider(LedgerMachine.provider(OPTED_IN)) {
            @Override
            public StateMachine create() {
                return new CopyingMachine(new Counting(), false) {
                    @Override
                    public boolean allowsLocalSnapshots() {
                        return true;
                    }
                };
            }
        };
    }

    private class Counting extends ForwardingMachine {
        Counting() {
            super(LedgerMachine.provider("plain").create());
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            executed.incrementAndGet();
            super.execute(context, input, outputs);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            restored.incrementAndGet();
            super.restoreSnapshot(in);
            in.transferTo(OutputStream.nullOutputStream());
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            super.writeSnapshot(out);
            out.write(new byte[paddingBytes]);
        }

        final void load(Path file) throws IOException {
            try (InputStream in = Files.newInputStream(file)) {
                super.restoreSnapshot(in);
            }
        }
    }

    private final class OnDisk implements OnDiskProvider {
        private final StateMachineProvider ledger = LedgerMachine.provider(ON_DISK);

        @Override
        public String application() {
            return ledger.application();
        }

        @Override
        public String variant() {
            return ON_DISK;
        }

        @Override
        public int specificationVersion() {
            return ledger.specificationVersion();
        }

        @Override
        public StateMachine create(Map<String, String> settings, Path own) throws IOException {
            return new FileMachine(own);
        }
    }

    /** Has one file that a reopen copies, and one that it links. */
    private final class FileMachine extends Counting implements Checkpointable {
        private final Path table;

        FileMachine(Path own) throws IOException {
            table = own.resolve("table");
            if (Files.exists(table)) {
                reopened.incrementAndGet();
                load(own.resolve("state"));
            } else {
                Files.writeString(table, "never changes");
            }
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.createLink(Files.createDirectory(target).resolve("table"), table);
            try (OutputStream out = Files.newOutputStream(target.resolve("state"))) {
                writeSnapshot(out);
            }
        }

        @Override
        public boolean isImmutable(Path file) {
            return file.endsWith("table");
        }
    }
}

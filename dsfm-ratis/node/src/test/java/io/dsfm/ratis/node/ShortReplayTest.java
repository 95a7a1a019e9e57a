package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Optional local snapshots of two variants that cannot roll back, on nodes without a portable snapshot. */
@Timeout(120)
@Tag("slow")
final class ShortReplayTest {
    private static final String BOTH = "plain+other";
    /** Their replay justifies a snapshot, even if they share a few entries. */
    private static final int COSTLY_INPUTS = 30_000;

    @TempDir
    private Path directory;

    private TestGroup group;
    private int sequence;
    /** The calls of all instances since the last restart. */
    private final AtomicInteger executed = new AtomicInteger();

    private final AtomicInteger written = new AtomicInteger();
    /** Who has restored whose state since the last restart. */
    private final Set<String> restored = ConcurrentHashMap.newKeySet();

    enum Kind {
        SERVICE,
        FREEZABLE,
        PAUSING
    }

    private volatile Kind secondKind = Kind.SERVICE;
    // Faults of the second variant.
    private volatile boolean failsToWrite;
    private volatile boolean restoresNothing;

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aBusyNodeTakesOneUnaskedAndEachInstanceRestoresItsOwnPart() throws Exception {
        start(BOTH);
        snapshots().followReplayCost(true);
        submit(COSTLY_INPUTS);
        eventually("there is a local snapshot", () -> localIndex() > 0);

        restart();

        assertThat(restored).containsExactlyInAnyOrder("plain from plain", "other from other");
        assertThat(executed.get()).isLessThan(2 * sequence);
        assertThat(raft().allSnapshots()).isEmpty();
    }

    @Test
    void eachLossThatAPowerFailureCanCauseMeansAFullReplay() throws Exception {
        start(BOTH);
        submit(3);
        for (String lost : List.of("state", "build", "instance-1/state", "stream")) {
            takeLocal();
            group.stop("n1");
            if (lost.equals("stream")) {
                FileTree.delete(directory.resolve("n1/stream"));
            } else {
                Files.write(published().get(0).resolve(lost), new byte[0]);
            }

            startAgain(group.config("n1"));

            assertThat(executed).as(lost).hasValue(2 * sequence);
        }
    }

    @Test
    void aChangedListOfInstancesMeansAFullReplay() throws Exception {
        start(BOTH);
        submit(3);
        for (List<String> variants : List.of(List.of("other", "plain"), List.of("other"))) {
            takeLocal();
            group.stop("n1");

            startAgain(group.config("n1")
                    .withInstances(variants.stream()
                            .map(variant -> new InstanceProfile(variant, "", Map.of(), null))
                            .toList()));

            assertThat(restored).isEmpty();
        }
    }

    @Test
    void theCommandStillTakesAPortableSnapshotWhichReplacesTheLocalOne() throws Exception {
        start(BOTH);
        submit(3);
        takeLocal();
        restart();
        assertThat(executed).hasValue(0);
        submit(1);

        assertThat(snapshots().take(true).join().isLocal()).isFalse();

        eventually("it is deleted", () -> localIndex() == 0);
    }

    @Test
    void oneQuarantinedInstanceVoidsTheSnapshot() throws Exception {
        start(BOTH);
        submit(1);
        takeLocal();
        Path suspect = published().get(0);
        var second = group.node("n1").parts().execution().instances().get(1);
        second.pause(); // so that no rebuild takes a portable snapshot
        second.execute(replica -> true).join();

        second.distrust(QuarantineReason.DISAGREED);

        eventually("it is deleted", () -> Files.notExists(suspect));
    }

    @Test
    void aVariantThatCannotWriteItsStateKeepsServing() throws Exception {
        start(BOTH);
        submit(1);
        failsToWrite = true;
        written.set(0);

        eventually("a second attempt has begun", () -> {
            snapshots().shortenReplay();
            return written.get() > 2;
        });

        submit(1);
        assertThat(published()).isEmpty();
        assertThat(group.node("n1").parts().execution().instances())
                .allMatch(each -> each.isTrusted() && each.rebuilds() == 0);
    }

    @Test
    void aVariantThatRestoresAWrongStateMeansAFullReplay() throws Exception {
        start(BOTH);
        submit(3);
        takeLocal();
        restoresNothing = true;

        restart();

        assertThat(executed).hasValue(2 * sequence);
    }

    @ParameterizedTest
    @CsvSource({
        // variants, the kind of "other", every-entries, every-bytes in MiB
        "other,       PAUSING,       200000,      64",
        "other,       FREEZABLE,     200000,      64",
        "plain+other, FREEZABLE,     200000,      64",
        "other,       SERVICE,   1000000000,      64",
        "other,       SERVICE,       200000, 1048576"
    })
    void aLowLevelMachineOrARaisedIntervalMeansThatNoneIsRestoredOrTaken(
            String variants, Kind kind, long everyEntries, long everyMebibytes) throws Exception {
        start(variants);
        submit(3);
        takeLocal();
        group.stop("n1");
        secondKind = kind;
        group.with(new NodeConfig.Snapshots(everyEntries, everyMebibytes << 20, 2, 8 << 20));

        startAgain(group.config("n1"));
        written.set(0);
        snapshots().shortenReplay();
        snapshots().awaitJob();
        group.stop("n1");

        assertThat(restored).doesNotContain("other from other");
        assertThat(written).hasValue(0);
        assertThat(published()).isEmpty();
    }

    @Test
    void truncatedEntriesAreNotPublishedAndAreRolledBackPastTheLocalSnapshot() throws Exception {
        start(BOTH, "plain", "plain");
        submit(3);
        takeLocal();
        restart();
        group.lead("n1");
        long before = localIndex();
        try (GroupClient doomed = group.clientOf("n1")) {
            submit(doomed, 1);
            group.digestsAt(sequence);
            group.isolate("n1");
            executed.set(0);
            var unused = doomed.submit(LedgerMachine.input("truncated"));
            eventually("it is executed", () -> executed.get() == 2);
            written.set(0);
            snapshots().shortenReplay();
            eventually("it is copied", () -> written.get() >= 2);
        }
        try (GroupClient client = group.clientOf(group.awaitLeaderOtherThan("n1"))) {
            submit(client, 2);
        }

        group.heal();

        assertThat(Set.copyOf(group.digestsAt(sequence))).hasSize(1);
        assertThat(localIndex()).isEqualTo(before);
        takeLocal();
        restart();
        assertThat(executed).hasValue(0);
    }

    private void start(String... variantsOfNodes) throws Exception {
        group = new TestGroup(directory, variantsOfNodes)
                .with(new StateMachineCatalog(List.of(provider("plain"), provider("other"))));
        group.start();
    }

    private void restart() throws Exception {
        group.stop("n1");
        startAgain(group.config("n1"));
    }

    /** Also checks that all instances agree, and that the result stream is complete. */
    private void startAgain(NodeConfig config) throws Exception {
        executed.set(0);
        restored.clear();
        var stream = group.start("n1", config).parts().execution().stream();
        assertThat(Set.copyOf(group.digestsAt(sequence))).hasSize(1);
        eventually("the results are stored", () -> stream.isStored(sequence));
        assertThat(stream.oldest()).isEqualTo(1);
    }

    private void submit(int count) {
        try (GroupClient client = group.client()) {
            submit(client, count);
        }
        group.digestsAt(sequence);
    }

    private void submit(GroupClient client, int count) {
        Stream.generate(() -> client.submit(LedgerMachine.input("input")))
                .limit(count)
                .toList()
                .forEach(CompletableFuture::join);
        sequence += count;
    }

    /** Leaves no further attempt running, which would replace the snapshot. */
    private void takeLocal() {
        var execution = group.node("n1").parts().execution();
        // A snapshot waits only briefly for its results, and is unusable without them.
        eventually("the results are stored", () -> execution.stream().isStored(sequence));
        long index = execution.executedOfLog();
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
        return published().stream()
                .mapToLong(path -> Long.parseLong(path.getFileName().toString().split("_", -1)[1]))
                .max()
                .orElse(0);
    }

    private List<Path> published() {
        return Files.notExists(raft().localSnapshots())
                ? List.of()
                : group.raftFiles("n1", "local", ".*").stream()
                        .filter(path -> Files.exists(path.resolve("state")))
                        .toList();
    }

    private Snapshots snapshots() {
        return group.node("n1").parts().snapshotParts().snapshots();
    }

    private RaftDirectory raft() {
        return RaftDirectory.of(directory.resolve("n1"), "test");
    }

    private StateMachineProvider provider(String variant) {
        return new ForwardingProvider(LedgerMachine.provider(variant)) {
            @Override
            public StateMachine create() {
                Kind kind = variant.equals("other") ? secondKind : Kind.SERVICE;
                StateMachine machine = new Signing(variant);
                return kind == Kind.PAUSING ? machine : new CopyingMachine(machine, kind == Kind.SERVICE);
            }
        };
    }

    /** Names its variant in every snapshot but that of the initial state, which a starting node compares. */
    private final class Signing extends ForwardingMachine {
        private final String variant;
        private String signature = "";

        Signing(String variant) {
            super(LedgerMachine.provider(variant).create());
            this.variant = variant;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            signature = variant;
            executed.incrementAndGet();
            super.execute(context, input, outputs);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            written.incrementAndGet();
            if (failsToWrite && signature.equals("other")) {
                throw new UnsupportedOperationException("not implemented");
            }
            new DataOutputStream(out).writeUTF(signature);
            super.writeSnapshot(out);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            String writer = new DataInputStream(in).readUTF();
            if (!writer.isEmpty()) {
                restored.add(variant + " from " + writer);
            }
            if (restoresNothing && writer.equals("other")) {
                in.transferTo(OutputStream.nullOutputStream());
            } else {
                super.restoreSnapshot(in);
            }
        }
    }
}

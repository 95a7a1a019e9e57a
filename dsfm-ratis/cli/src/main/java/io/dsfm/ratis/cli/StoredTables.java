package io.dsfm.ratis.cli;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.InputReader;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.StateDigests;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.core.Versions;
import io.dsfm.ratis.disk.KeyFile;
import io.dsfm.ratis.node.tables.FrozenTables;
import io.dsfm.ratis.node.tables.SnapshotRows;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.node.upgrade.version.ProviderVersions;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.replay.stored.StoredHistory;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tables in stored data: those of its snapshot, and, if the application is at hand, the inputs after it. */
final class StoredTables implements AutoCloseable {
    private static final int OUTPUT_BYTES_MAX = 16 << 20;
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    private final StoredHistory history;
    private final ByteProgress progress;
    private final Map<Integer, ByteString> schemas = new HashMap<>();
    private Replica replica;
    private SnapshotRows rows;
    private int firstVersion = Versions.ANY;
    private long snapshotBytes;
    private long omitted;

    StoredTables(StoredHistory history, ByteProgress progress) {
        this.history = history;
        this.progress = progress;
    }

    /** Reads the snapshot, and counts the inputs after it. */
    void readSnapshot() throws Exception {
        if (Files.isDirectory(history.path())) {
            VersionArchive.read(history.path())
                    .getSchemasList()
                    .forEach(each -> schemas.put(each.getVersion(), each.getSchema()));
        }
        history.read(
                (version, in) -> {
                    firstVersion = version;
                    replica = Replica.withoutMachine(version, in, new KeyFile());
                    rows = new SnapshotRows(
                            TEMPORARY, out -> snapshotBytes = progress.of(in).transferTo(out));
                },
                batch -> {
                    firstVersion = firstVersion == Versions.ANY ? batch.versionBefore() : firstVersion;
                    omitted += changes(batch);
                    return true;
                });
    }

    /** Continues through a sequence. Throws {@link VersionException} and changes nothing if a build is missing. */
    void replay(List<StateMachineProvider> builds, long throughSequence) throws Exception {
        builds.forEach(build -> schemas.putIfAbsent(build.specificationVersion(), ByteString.copyFrom(build.schema())));
        if (hasState() && omitted == 0) {
            return;
        }
        boolean isLarge = snapshotBytes > Runtime.getRuntime().maxMemory() / 8;
        var ordered = builds.stream()
                .sorted(Comparator.comparing(build -> build.variant().endsWith("disk") != isLarge))
                .toList();
        int version = firstVersion == Versions.ANY ? history.identity().specificationVersion() : firstVersion;
        try (Replica replayed = new ProviderVersions(ordered).replica(version, OUTPUT_BYTES_MAX, new KeyFile())) {
            replayed.digests(StateDigests.NONE);
            long[] left = {0};
            boolean[] isEqual = {true};
            history.read((writtenBy, in) -> replayed.restoreSnapshot(writtenBy, progress.of(in)), batch -> {
                progress.add(batch.bytes().length);
                if (replayed.sequence() >= throughSequence) {
                    left[0] += changes(batch);
                }
                // Entries without changes are executed too, for their checkpoints.
                isEqual[0] = left[0] > 0 || replayed.execute(batch, outcome -> {}) == null;
                return isEqual[0];
            });
            if (!isEqual[0]) {
                throw new CommandException(
                        ExitCode.DIVERGENCE,
                        "this build does not reproduce the group's results: sequence=" + replayed.sequence()
                                + "; use the jar that the group ran");
            }
            close();
            rows = new SnapshotRows(TEMPORARY, replayed.machine()::writeSnapshot);
            replica = replayed;
            omitted = left[0];
        }
    }

    private static long changes(InputBatch batch) {
        long count = 0;
        for (InputReader in = batch.reader(); in.next(); ) {
            if (in.isSubmit() || in.input() instanceof Input.FireTimers || in.input() instanceof Input.Activate) {
                count++;
            }
        }
        return count;
    }

    boolean hasState() {
        return rows != null;
    }

    /** The number of logged inputs that the tables do not include. */
    long omitted() {
        return omitted;
    }

    TablePage read(TableRequest request) {
        TablePage origin = FrozenTables.origin(replica)
                .setSchema(schemas.getOrDefault(replica.version(), ByteString.EMPTY))
                .build();
        try {
            return new FrozenTables(origin, FrozenTables.timers(replica, request), rows).read(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (hasState()) {
            rows.close();
        }
    }
}

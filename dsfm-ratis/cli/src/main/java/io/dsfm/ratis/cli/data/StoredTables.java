package io.dsfm.ratis.cli.data;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.past.PastReplay;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.tables.FrozenTables;
import io.dsfm.ratis.stored.tables.SnapshotRows;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The tables in stored data: those of its snapshot, and, if the application is at hand, the inputs after it. */
final class StoredTables implements AutoCloseable {
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    private final SourceOptions source;
    private final PrintWriter err;
    private final ByteProgress progress;
    private final Map<Integer, ByteString> schemas = new HashMap<>();
    private Replica replica;
    private SnapshotRows rows;
    private long omitted;

    StoredTables(SourceOptions source, PrintWriter err) {
        this.source = source;
        this.err = err;
        this.progress = new ByteProgress(err, "read", System::nanoTime);
    }

    /** Loads the newest state, or else that of the newest snapshot, which needs no code. */
    void loadNewest() throws Exception {
        try (History history = History.open(source.name, RestorePoint.END, RestorePoint.END)) {
            source.builds(history).forEach(this::addSchema);
            VersionArchive.read(history.directory())
                    .getSchemasList()
                    .forEach(each -> schemas.put(each.getVersion(), each.getSchema()));
            history.readSnapshot((version, in) -> {
                replica = Replica.withoutMachine(version, in, new KeyFile());
                rows = new SnapshotRows(TEMPORARY, progress.of(in)::transferTo);
            });
            history.readEntries(entry -> {
                omitted += ReplayEngine.changes(entry);
                return true;
            });
            if (rows == null || omitted > 0) {
                load(RestorePoint.END);
            }
        } catch (VersionException e) {
            if (rows == null) {
                throw new IOException("there is no snapshot, and " + SourceOptions.missing(e), e);
            }
            err.println(PastReplay.lacking(replica, omitted) + SourceOptions.missing(e));
        }
    }

    void load(RestorePoint at) throws Exception {
        long sequence;
        try (PastReplay replay = source.selected().open(at, at)) {
            run(replay, at);
            replay.warning().ifPresent(err::println);
            sequence = replay.replica().sequence();
            replay.confirm("--at");
            if (replay.replica().sequence() == sequence) {
                keep(replay);
                return;
            }
        }
        // The checkpoint also covers later inputs, so the check has passed the wanted state.
        RestorePoint confirmed = new RestorePoint(sequence, at.timestampNanos());
        try (PastReplay replay = source.selected().open(confirmed, confirmed)) {
            run(replay, confirmed);
            keep(replay);
        }
    }

    private void run(PastReplay replay, RestorePoint at) throws Exception {
        replay.run(at, "--at", new EntryListener() {
            @Override
            public void beforeEntry(InputBatch entry) {
                progress.show(() -> "replayed to " + replay.position());
            }
        });
    }

    private void keep(PastReplay replay) throws IOException {
        close();
        replica = replay.replica();
        rows = new SnapshotRows(TEMPORARY, replica.machine()::writeSnapshot);
        addSchema(replay.build());
    }

    private void addSchema(StateMachineProvider build) {
        schemas.putIfAbsent(build.specificationVersion(), ByteString.copyFrom(build.schema()));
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
        if (rows != null) {
            rows.close();
        }
    }
}

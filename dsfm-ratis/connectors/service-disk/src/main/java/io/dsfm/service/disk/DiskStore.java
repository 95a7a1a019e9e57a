package io.dsfm.service.disk;

import io.dsfm.service.store.Checkpoint;
import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps tables in RocksDB. A view is a RocksDB snapshot, which retains old rows on disk, not in memory. */
final class DiskStore extends DiskView implements Store {

    /** One for each checkpoint that is not complete. Guarded by the handle's lock. */
    private final List<LaterWrites> recordings = new ArrayList<>();

    /** The tables must be numbered from 0, without gaps. */
    DiskStore(Database database, Map<String, Integer> tableNumbers) {
        super(new Handle(database, null), new HashMap<>());
        tableNumbers.forEach((name, number) -> tables.put(name, new DiskTable(number)));
    }

    @Override
    public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
        return handle.call((database, options) -> {
            DiskTable written = tables.computeIfAbsent(table, unused -> new DiskTable(tables.size()));
            byte[] previous = written.put(database, options, key, value);
            for (LaterWrites recording : recordings) {
                recording.onWritten(written.stored(key), previous);
            }
            return previous;
        });
    }

    @Override
    public Checkpoint checkpoint() {
        return handle.call((database, options) -> {
            Map<String, Integer> tableNumbers = new TreeMap<>();
            tables.forEach((name, table) -> tableNumbers.put(name, table.number()));
            LaterWrites later = new LaterWrites();
            recordings.add(later);
            return new DiskCheckpoint(handle.share(), tableNumbers, later, () -> stopRecording(later));
        });
    }

    /** Waits for a write in progress, which the files may already include. */
    private void stopRecording(LaterWrites later) {
        synchronized (handle) {
            recordings.remove(later);
        }
    }

    @Override
    public View freeze() {
        Map<String, DiskTable> copies = new HashMap<>();
        tables.forEach((name, table) -> copies.put(name, table.copy()));
        return new DiskView(handle.snapshot(), copies);
    }
}

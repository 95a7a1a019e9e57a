package io.dsfm.service.disk;

import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps tables in RocksDB. A view is a RocksDB snapshot, which retains old rows on disk, not in memory. */
final class DiskStore extends DiskView implements Store {

    DiskStore(Database database) {
        super(new Handle(database, null), new HashMap<>());
    }

    @Override
    public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
        return handle.call((database, options) -> tables.computeIfAbsent(table, unused -> new DiskTable(tables.size()))
                .put(database, options, key, value));
    }

    @Override
    public View freeze() {
        Map<String, DiskTable> copies = new HashMap<>();
        tables.forEach((name, table) -> copies.put(name, table.copy()));
        return new DiskView(handle.snapshot(), copies);
    }
}

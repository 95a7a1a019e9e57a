package io.dsfm.service.disk;

import io.dsfm.service.store.View;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads tables through a handle, whose lock also guards the tables. */
class DiskView implements View {

    final Handle handle;
    final Map<String, DiskTable> tables;

    DiskView(Handle handle, Map<String, DiskTable> tables) {
        this.handle = handle;
        this.tables = tables;
    }

    @Override
    public final byte @Nullable [] get(String table, byte[] key) {
        return handle.call((database, options) -> {
            DiskTable found = tables.get(table);
            return found == null ? null : found.get(database, options, key);
        });
    }

    @Override
    public final List<byte[]> scan(
            String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
        return handle.call((database, options) -> {
            DiskTable found = tables.get(table);
            return found == null ? List.of() : found.scan(database.rocks, options, from, end, isDescending, rowsMax);
        });
    }

    @Override
    public final void close() {
        handle.close();
    }
}

package io.dsfm.service.runtime;

import io.dsfm.service.Keys;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.IndexEntry;
import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.TableLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Explains the {@link Catalog}, the {@link SystemTables} and the {@link IndexRows} to a node. */
final class SystemLayout implements TableLayout {

    @Override
    public List<Table> declaredTables(byte[] catalog) {
        List<Table> tables = new ArrayList<>();
        Catalog.decode(catalog).tables().forEach((name, types) -> {
            boolean isIndex = types.to().equals(IndexEntry.NAME);
            tables.add(new Table(name, types.from(), types.to(), isIndex));
        });
        return tables;
    }

    @Override
    public Optional<Table> timerTable(String name) {
        if (!SystemTables.isTimerTable(name)) {
            return Optional.empty();
        }
        String messageType = name.substring(SystemTables.TIMER_PREFIX.length());
        return Optional.of(new Table(name, Keys.LONG.name(), messageType, false));
    }

    @Override
    public Optional<Counter> counterAt(String table, byte[] key) {
        if (!table.equals(SystemTables.IDS_TABLE)) {
            return Optional.empty();
        }
        return Optional.of(Arrays.equals(key, SystemTables.ID_KEY) ? Counter.IDS : Counter.TIMER_IDS);
    }

    @Override
    public long decodeCounter(byte @Nullable [] row) {
        return SystemTables.decodeCounter(row);
    }

    @Override
    public byte[] encodeCounter(long lastId) {
        return Keys.LONG.encode(lastId);
    }

    @Override
    public long lastId(RowStore store) {
        return decodeCounter(store.get(SystemTables.IDS_TABLE, SystemTables.ID_KEY));
    }

    @Override
    public Place place(RowStore store) {
        Founded founded = Founded.decode(store.get(Founding.TABLE, Founding.FOUND_KEY));
        return founded.isShard() ? new Place(founded.place(), founded.shards().size()) : Place.ONLY;
    }

    @Override
    public byte[] asWrittenBy(int version, String table, byte[] row) {
        return table.startsWith(IndexRows.STATUS_PREFIX) ? IndexRows.withVersion(row, version) : row;
    }
}

package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Keys;
import io.dsfm.service.State;
import io.dsfm.service.schema.Schema.TableType;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The {@link State} that a service's constructor gets. */
final class Declarations implements State {

    private final Rows rows;
    private final Access access;
    private final Indexes indexes;
    final SortedMap<String, StoredTable<?, ?>> byName = new TreeMap<>();

    Declarations(Rows rows, Access access, Indexes indexes) {
        this.indexes = indexes;
        this.rows = rows;
        this.access = access;
    }

    @Override
    public <K, V extends Message> StoredTable<K, V> table(String name, Keys<K> keys, V prototype) {
        if (!access.isIn(Access.Phase.CONSTRUCTOR)) {
            throw new IllegalStateException("a table must be declared in the service's constructor: table=" + name);
        }
        StoredTable<K, V> table = new StoredTable<>(rows, access, name, keys, prototype);
        table.declarer = indexes;
        if (byName.putIfAbsent(name, table) != null) {
            throw new IllegalArgumentException("a table is declared twice: table=" + name);
        }
        return table;
    }

    /** The declared tables, by name. */
    List<TableType> types() {
        return byName.values().stream().map(StoredTable::type).toList();
    }
}

package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Keys;
import io.dsfm.service.MigrationContext;
import io.dsfm.service.Table;
import io.dsfm.service.schema.Catalog;
import io.dsfm.service.schema.Schema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The context of one migration. Keeps the catalog in step with the tables that the migration opens and drops. */
final class Migrator implements MigrationContext, AutoCloseable {

    private static final int DROP_BATCH_ROWS = 1024;

    private final Schema schema;
    private final Rows rows;
    private final Founding founding;
    private final Declarations declared;
    private final Set<String> dropped = new TreeSet<>();
    /** A table that is opened here must not be usable later, even if the service keeps it. */
    private final Access access = new Access();

    private Catalog catalog;

    Migrator(Schema schema, byte[] catalog, Rows rows, Founding founding, Declarations tables) {
        this.declared = tables;
        this.schema = schema;
        this.catalog = Catalog.decode(catalog);
        this.rows = rows;
        this.founding = founding;
    }

    /** Makes this context usable on the calling thread. */
    void open() {
        access.enter(Access.Phase.MIGRATION);
    }

    @Override
    public <K, V extends Message> Table<K, V> table(String name, Keys<K> keys, V prototype) {
        requireMigration();
        if (schema.hasTable(name)) {
            throw new IllegalArgumentException("this version declares the table: table=" + name
                    + "; use the Table from the constructor, and give a table with new types a new name");
        }
        StoredTable<K, V> table = new StoredTable<>(rows, access, name, keys, prototype);
        List<Schema.TableType> tables = new ArrayList<>(schema.tables());
        tables.add(table.type());
        try {
            catalog = catalog.evolve(Schema.of(schema.service(), tables, schema.timers()));
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return table;
    }

    @Override
    public void drop(String name) {
        requireMigration();
        StoredTable.requireValidName(name);
        if (rows.table(IndexRows.STATUS_PREFIX + name).rowCount() > 0) {
            throw new IllegalArgumentException("cannot drop an index; remove its declaration instead: index=" + name);
        }
        StoredTable<?, ?> own = declared.byName.get(name);
        TableSlot table = rows.table(name);
        byte[] from = Rows.FIRST_KEY;
        for (List<byte[]> batch = next(table, from); !batch.isEmpty(); batch = next(table, from)) {
            for (int i = 0; i < batch.size(); i += 2) {
                from = batch.get(i);
                var unused = own == null ? rows.put(table, from, null) : own.write(from, null);
            }
        }
        if (!schema.hasTable(name)) {
            dropped.add(name);
        }
    }

    @Override
    public long nextId() {
        requireMigration();
        return founding.nextId();
    }

    /** Returns the catalog without the dropped tables, unless the migration has filled them again. */
    byte[] catalog() {
        Catalog result = catalog;
        for (String name : dropped) {
            if (rows.table(name).rowCount() == 0) {
                result = result.withoutTable(name);
            }
        }
        return result.encode();
    }

    @Override
    public void close() {
        access.leave();
    }

    private List<byte[]> next(TableSlot table, byte[] from) {
        return rows.scan(table, from, null, false, DROP_BATCH_ROWS);
    }

    private void requireMigration() {
        if (!access.isIn(Access.Phase.MIGRATION)) {
            throw new IllegalStateException(
                    "a MigrationContext can be used only during the migration, and only on its thread");
        }
    }
}

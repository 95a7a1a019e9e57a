package io.dsfm.service.runtime;

import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;

/** The name under which other groups know this one. */
final class Founding {

    private static final byte[] KEY = {0};

    private final Rows rows;
    private final SystemTables system;
    private final TableSlot table;

    @SuppressWarnings("UnusedVariable")
    Founding(Definition definition, Rows rows, SystemTables system) {
        this.rows = rows;
        this.system = system;
        this.table = rows.table("$founding");
    }

    /** Empty until the group is founded. */
    String name() {
        byte[] found = rows.get(table, KEY);
        return found == null ? "" : Fields.of(found).string(1);
    }

    /** False only for a shard that waits for the others. */
    boolean isOpen() {
        return true;
    }

    /** Returns the name of the shard that owns a request, or an empty string if the group is no shard. */
    String ownerOf(Handler handler, byte[] request) {
        return "";
    }

    /** Rejects a request that this group must not execute. */
    void requireOwn(Handler handler, byte[] request) {}

    /** Executes {@code $Found} or {@code $Open} in a transaction, and returns the description. */
    byte[] execute(String name, byte[] body) {
        if (name.equals("$Found") && name().isEmpty()) {
            PairTable.requireValidName(Fields.of(body).string(1));
            rows.put(table, KEY, body);
            system.mark();
        }
        return describe();
    }

    byte[] describe() {
        byte[] found = rows.get(table, KEY);
        return found == null ? new byte[0] : new FieldWriter().element(1, found).toBytes();
    }
}

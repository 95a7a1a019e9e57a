package io.dsfm.service;

import com.google.protobuf.Message;

/**
 * What a {@link Migration} can use besides the service's own tables. A migration is not an input, so it has no log time,
 * and cannot emit events or schedule timers.
 *
 * <p>Threading: like the tables that it returns, usable only during the migration, and only on its thread.
 */
public interface MigrationContext {

    /**
     * Opens a table that this version no longer declares. It is empty if no version has written to it.
     *
     * @throws IllegalArgumentException if this version declares the table, or if the key or row type is incompatible with
     *     the stored one
     */
    <K, V extends Message> Table<K, V> table(String name, Keys<K> keys, V prototype);

    /**
     * Deletes all rows of a table. If this version does not declare the table, a later one may reuse its name with other
     * types. An earlier version that is activated again finds the table empty.
     */
    void drop(String name);

    /** Returns the service's next id, from the same counter as {@link Context#nextId}. */
    long nextId();
}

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
     * Deletes all rows of a table, whether or not this version declares it. The name stays bound to its key and row
     * types, since an earlier version may be activated again.
     */
    void drop(String name);

    /** Returns the service's next id, from the same counter as {@link Context#nextId}. */
    long nextId();
}

package io.dsfm.service;

import com.google.protobuf.Message;

/** The replicated state of a {@link Service}, whose constructor uses it to declare its tables. */
public interface State {

    /**
     * Declares a table. The constructor must always declare the same tables, and cannot read or write them. A new table
     * is empty. A table that a later version no longer declares keeps its rows.
     *
     * @param name 1 to 64 ASCII letters, digits, {@code _}, {@code -} and {@code .}
     * @param keys the key type, which no later version may change
     * @param prototype any message of the row type, usually its default instance
     * @throws IllegalArgumentException if the name is invalid or already declared
     * @throws IllegalStateException if the constructor has returned
     */
    <K, V extends Message> Table<K, V> table(String name, Keys<K> keys, V prototype);
}

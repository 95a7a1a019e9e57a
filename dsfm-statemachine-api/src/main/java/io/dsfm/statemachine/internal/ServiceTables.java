package io.dsfm.statemachine.internal;

import java.io.IOException;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * The tables of one instance of a service, for an offline replay.
 *
 * <p>Threading: the machine's thread, between two inputs.
 */
public interface ServiceTables {

    /** Returns what explains the rows. */
    TableLayout layout();

    /** Returns the encoded tables and types of all versions that have run on this state. */
    byte[] catalog();

    /** Returns the number of rows of each table that has any, including system tables. */
    SortedMap<String, Long> rowCounts();

    /**
     * Puts a store between the service and its rows. The service creates a new service object, and cannot roll back to
     * an earlier point.
     *
     * <p>The interceptor stays in place when another version takes the state over. If one is already in place,
     * {@code interceptor} gets that very object, so that it can replace it.
     *
     * @param version the service's own version
     * @param interceptor gets the current store, and returns the one to continue with
     * @return the result of {@code interceptor}
     */
    <S extends RowStore> S intercept(int version, Function<RowStore, S> interceptor) throws IOException;

    /**
     * Drops the service's rows, and continues on those of another instance, without a migration. The service keeps its
     * catalog, and its digest becomes meaningless. It closes {@code store} when it no longer needs it.
     *
     * @param version the service's own version
     * @throws IOException if the service has no handler for a pending timer
     */
    void borrow(int version, RowStore store, SortedMap<String, Long> rowCounts) throws IOException;
}

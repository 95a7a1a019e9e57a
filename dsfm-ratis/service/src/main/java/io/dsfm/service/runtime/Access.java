package io.dsfm.service.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether a service may use its tables and its context right now.
 *
 * <p>Threading: written only by the thread that calls the service. Another thread may read stale values, but never finds
 * itself as the owner, so the fields need not be volatile.
 */
final class Access {

    enum Phase {
        /** The constructor runs, and may only declare tables. */
        CONSTRUCTOR,
        /** No call is in progress. */
        IDLE,
        /** A query runs, and may only read. */
        QUERY,
        /** A command or timer handler runs. */
        COMMAND,
        /** The migration runs, and may read and write, but has no input. */
        MIGRATION
    }

    private Phase phase = Phase.CONSTRUCTOR;
    private @Nullable Thread owner;
    private long callCount;

    boolean isInIndexFunction;

    void enter(Phase next) {
        phase = next;
        owner = Thread.currentThread();
        callCount++;
    }

    void leave() {
        phase = Phase.IDLE;
        owner = null;
    }

    /** Identifies the current call. */
    long call() {
        return callCount;
    }

    boolean isIn(Phase expected) {
        return phase == expected && (expected == Phase.CONSTRUCTOR || owner == Thread.currentThread());
    }

    void requireRead(String table) {
        if (isInIndexFunction) {
            throw new IllegalStateException("an index function can use only its row: table=" + table);
        }
        if (owner != Thread.currentThread()) {
            throw new IllegalStateException(
                    phase == Phase.CONSTRUCTOR
                            ? "the constructor cannot read or write a table, because it runs again on every restore: table="
                                    + table
                                    + "; create initial rows in a command, or treat a missing row as the default"
                            : "a table can be used only during a call of the service, and only on its thread: table="
                                    + table);
        }
    }

    void requireWrite(String table) {
        requireRead(table);
        if (phase == Phase.QUERY) {
            throw new IllegalStateException("a query cannot write: table=" + table
                    + "; remove 'idempotency_level = NO_SIDE_EFFECTS' to make the rpc a command");
        }
    }
}

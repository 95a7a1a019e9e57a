package io.dsfm.ratis.network.gateway;

import java.util.function.BooleanSupplier;

/**
 * What a connection and the node tell each other about a query in progress.
 *
 * <p>Threading: any thread.
 */
public final class QueryTicket {

    private final BooleanSupplier isCallerGone;
    private volatile boolean isLong;

    /** A ticket for a caller that always waits for the answer. */
    public QueryTicket() {
        this(() -> false);
    }

    public QueryTicket(BooleanSupplier isCallerGone) {
        this.isCallerGone = isCallerGone;
    }

    /** Whether nobody can receive the answer any more. */
    public boolean isCallerGone() {
        return isCallerGone.getAsBoolean();
    }

    /** The query has turned out to be long, so running it a second time would be costly. */
    public void onLong() {
        isLong = true;
    }

    boolean isLong() {
        return isLong;
    }
}

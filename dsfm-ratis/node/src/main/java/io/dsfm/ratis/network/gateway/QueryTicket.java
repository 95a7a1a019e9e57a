package io.dsfm.ratis.network.gateway;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * What a connection and the node tell each other about a query in progress.
 *
 * <p>Threading: any thread.
 */
public final class QueryTicket {

    private final BooleanSupplier isCallerGone;
    private final AtomicBoolean isLong;

    /** A ticket for a caller that always waits for the answer. */
    public QueryTicket() {
        this(() -> false);
    }

    public QueryTicket(BooleanSupplier isCallerGone) {
        this(isCallerGone, new AtomicBoolean());
    }

    private QueryTicket(BooleanSupplier isCallerGone, AtomicBoolean isLong) {
        this.isCallerGone = isCallerGone;
        this.isLong = isLong;
    }

    /** Returns a ticket for one attempt at this query, whose caller is also gone once the attempt is over. */
    public QueryTicket until(BooleanSupplier isOver) {
        return new QueryTicket(() -> isOver.getAsBoolean() || isCallerGone(), isLong);
    }

    /** Whether nobody can receive the answer any more. */
    public boolean isCallerGone() {
        return isCallerGone.getAsBoolean();
    }

    /** The query has turned out to be long, so running it a second time would be costly. */
    public void onLong() {
        isLong.set(true);
    }

    boolean isLong() {
        return isLong.get();
    }
}

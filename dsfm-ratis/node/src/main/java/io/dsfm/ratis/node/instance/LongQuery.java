package io.dsfm.ratis.node.instance;

import io.dsfm.statemachine.internal.FrozenQueries;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A query that is too long for its instance's thread, as the {@link QueryPool} sees it.
 *
 * <p>Threading: called by one thread of the pool, except for {@link #run}.
 */
public interface LongQuery {

    Instance instance();

    /** Whether the answer can still be sent. Once false, it stays false. */
    boolean isWanted();

    /** Has the instance freeze its state. The caller must release the view. */
    CompletableFuture<FrozenQueries.View> freeze();

    /** Returns the answer. This and the following methods may be called only once the state is frozen. */
    byte[] run(FrozenQueries.View view);

    /** Identifies the query after a restart. */
    long digest();

    /** Makes all nodes refuse the query until some time after {@code isRunning} has become false. */
    void ban(BooleanSupplier isRunning);
}

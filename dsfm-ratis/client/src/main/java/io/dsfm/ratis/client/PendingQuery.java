package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import org.jspecify.annotations.Nullable;

/**
 * A query and the future of its answer.
 *
 * <p>Threading: immutable apart from the future's state, {@link #isProbe}, {@link #page} and {@link #backoff}.
 */
final class PendingQuery extends ClientFuture<byte[]> {

    final byte[] query;
    final String voucher;

    /** In {@link ClientClock} time. */
    final long deadlineNanos;

    final @Nullable TableRequest tables;

    /** The answer to {@link #tables}, which is set before the future completes. Null from an older node. */
    @Nullable
    TablePage page;

    /** Spaces the retries; null until the first refusal. */
    @Nullable
    Backoff backoff;

    /** Whether it is sent even while the client holds its requests. Set before the query is queued. */
    boolean isProbe;

    PendingQuery(byte[] query, String voucher, @Nullable TableRequest tables, long deadlineNanos) {
        this.voucher = voucher;
        this.tables = tables;
        this.query = query;
        this.deadlineNanos = deadlineNanos;
    }
}

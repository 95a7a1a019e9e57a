package io.dsfm.ratis.node.input;

import io.dsfm.ratis.gateway.RefusedException;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.LogWriter;
import io.dsfm.ratis.raft.LogWriter.Fate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A version change, from its request until its commit.
 *
 * @param version the target version of the application
 * @param askedNanos the time of the request
 * @param committed completes with the entry's index
 */
record Activation(int version, long jar, long askedNanos, CompletableFuture<Long> committed) {

    /** Short, because client inputs are blocked while the change waits. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    Activation(int version, long jar, long askedNanos) {
        this(version, jar, askedNanos, new CompletableFuture<>());
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - askedNanos > TIMEOUT_NANOS;
    }

    void onAppended(LogWriter.Appended appended) {
        if (appended.fate() == Fate.COMMITTED) {
            committed.complete(appended.index());
        } else {
            boolean isRefused = appended.fate() == Fate.REFUSED;
            fail(
                    isRefused ? RefusalReason.BUSY : RefusalReason.NOT_LEADER,
                    isRefused
                            ? "the version change was not appended to the log"
                            : "this node lost leadership, so the outcome of the version change is unknown");
        }
    }

    void onTimeout() {
        fail(RefusalReason.BUSY, "this node did not catch up with its log in time");
    }

    void onLeadershipLost() {
        fail(RefusalReason.NOT_LEADER, "this node is no longer the leader");
    }

    private void fail(RefusalReason reason, String why) {
        committed.completeExceptionally(new RefusedException(reason, why));
    }
}

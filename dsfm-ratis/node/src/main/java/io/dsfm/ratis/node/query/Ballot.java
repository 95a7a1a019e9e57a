package io.dsfm.ratis.node.query;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects what happens to a pinned query on one instance, and turns it into a {@link QueryVote}.
 *
 * <p>Threading: the instance's thread, then any thread.
 */
final class Ballot {

    /** Whether the vote waits until its state is releasable. */
    final boolean isHeld;

    private final long index;
    private volatile QueryVote.@Nullable Point point;
    private volatile QueryVote.@Nullable Source source;
    private volatile Queries.@Nullable Reflected state;
    private volatile @Nullable Throwable failure;

    Ballot(long index, boolean isHeld) {
        this.index = index;
        this.isHeld = isHeld;
    }

    /** Records the instance's state, unless the instance has passed the entry. */
    boolean tryPin(Instance instance, Replica replica) {
        if (replica.lastIndex() != index) {
            return false;
        }
        point = new QueryVote.Point(new EntryId(replica.lastTerm(), index), replica.sequence(), replica.chainDigest());
        source = new QueryVote.Source(instance.ordinal(), instance.rebuilds());
        state = Queries.Reflected.of(replica);
        return true;
    }

    /** Returns the pinned state, or null. */
    Queries.@Nullable Reflected state() {
        return state;
    }

    void onFailed(Throwable cause) {
        failure = cause;
    }

    /** A service answers an aborted query with an error, which must neither outvote an answer nor be outvoted. */
    void onAborted() {
        failure = new RefusedException(RefusalReason.FAILED, "the query exceeded its time or memory limit");
    }

    QueryVote toVote(byte[] answer) {
        QueryVote.Point at = point;
        Throwable cause = failure;
        if (cause != null) {
            return new QueryVote.Failed(at, cause);
        }
        return at == null ? new QueryVote.Missed() : new QueryVote.Answered(at, Objects.requireNonNull(source), answer);
    }
}

package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.network.gateway.SubmitReader;
import io.dsfm.ratis.node.group.coordination.RoomProtocol;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.request.input.InputPath;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.tls.Caller;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new commands while full heaps or disks leave no quorum with room. Whatever does not reach the state machine is still admitted: a
 * retry of a call that has run, and a skipped request number.
 *
 * <p>The refusal is {@code BUSY}, which every client retries. Once a shortage of heap has lasted, it also has {@code heap_full},
 * at which a client fails the request without waiting for its deadline.
 *
 * <p>Threading: any thread; nothing blocks. While the nodes have room, a request costs one volatile read.
 */
public final class RoomAdmission {

    /** A shorter shortage only delays calls. It may be unconfirmed, or due to one call that is about to be aborted. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RoomProtocol room;
    private final Leadership leadership;
    private final RetryLookup retries;
    private final OwnerCache owners = new OwnerCache();

    public RoomAdmission(RoomProtocol room, Leadership leadership, Execution execution) {
        this.room = room;
        this.leadership = leadership;
        this.retries = new RetryLookup(execution);
    }

    /** Returns the refusal of a request, or null if room is no reason to refuse it. */
    public Refusal.@Nullable Builder check(SubmitReader request, Caller caller) {
        RoomProtocol.Shortage shortage = room.shortage();
        if (shortage == null || request.skip() || !leadership.acceptsRequests()) {
            return null;
        }
        RequestKey key = request.hasKey() ? InputPath.key(request, caller) : null;
        Owner sender = owners.of(caller.sessionOwner());
        RetryLookup.Verdict verdict = retries.take(
                new RetryLookup.Request(request.clientId(), request.sessionId(), sender, request.requestNumber(), key));
        if (verdict == RetryLookup.Verdict.NOT_NEW) {
            return null;
        }
        boolean isLasting = System.nanoTime() - shortage.sinceNanos() >= LASTING_NANOS;
        return Refusal.newBuilder()
                .setReason(RefusalReason.BUSY)
                .setDetail(shortage.describe())
                .setHeapFull(isLasting && shortage.isOfHeap() && verdict == RetryLookup.Verdict.NEW);
    }
}

package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Delays an AppendEntries reply until the entries that it acknowledges are fsynced. Ratis does this only for new
 * entries and acknowledges duplicates immediately. A duplicate may not be on disk yet if the leader resent it after a
 * reconnect, or if this node appended it while it was the leader.
 *
 * <p>Threading: any thread.
 */
final class DurableReplies {

    /** Polling is acceptable because duplicates are rare. */
    private static final long POLL_MILLIS = 1;

    private final ScheduledExecutorService timer;
    private final Queue<Held> held = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isPollScheduled = new AtomicBoolean();

    private record Held(RaftLog log, AppendEntriesReplyProto reply, CompletableFuture<AppendEntriesReplyProto> answer) {

        /** Whether the acknowledged entries have since been truncated. */
        boolean isTruncated() {
            return log.getNextIndex() <= reply.getMatchIndex();
        }
    }

    DurableReplies(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** Completes with {@code reply} once the entries that it acknowledges are on disk. */
    CompletableFuture<AppendEntriesReplyProto> onReply(RaftLog log, AppendEntriesReplyProto reply) {
        if (isDurable(log, reply)) {
            return CompletableFuture.completedFuture(reply);
        }
        Held later = new Held(log, reply, new CompletableFuture<>());
        held.add(later);
        schedulePoll();
        return later.answer();
    }

    private boolean isDurable(RaftLog log, AppendEntriesReplyProto reply) {
        return reply.getResult() != AppendResult.SUCCESS
                || reply.getMatchIndex() == RaftLog.INVALID_LOG_INDEX
                || reply.getMatchIndex() <= log.getFlushIndex();
    }

    private void schedulePoll() {
        if (isPollScheduled.getAndSet(true)) {
            return;
        }
        try {
            timer.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            held.clear(); // the node is shutting down and closing its links, so no reply is awaited
        }
    }

    private void poll() {
        isPollScheduled.set(false); // cleared before polling, so that later additions schedule another poll
        for (Iterator<Held> each = held.iterator(); each.hasNext(); ) {
            Held next = each.next();
            if (isDurable(next.log(), next.reply())) {
                each.remove();
                next.answer().complete(next.reply());
            } else if (next.isTruncated()) {
                each.remove();
                next.answer().completeExceptionally(new PeerException("the entries were truncated by a newer leader"));
            }
        }
        if (!held.isEmpty()) {
            schedulePoll();
        }
    }
}

package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import java.io.IOException;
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
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Delays an AppendEntries reply until the entries that it acknowledges are fsynced. Ratis does this only for new
 * entries and acknowledges duplicates immediately. A duplicate may not be on disk yet if the leader resent it after a
 * reconnect, or if this node appended it while it was the leader.
 *
 * <p>Threading: any thread.
 */
final class DurableReplies {

    /** Polling is acceptable because duplicates are rare, and Ratis has no callback for an fsync. */
    private static final long POLL_MILLIS = 1;

    private final ScheduledExecutorService timer;
    private final Queue<Held> held = new ConcurrentLinkedQueue<>();
    /** Completes when pending truncations are on disk. Until then the flush index may refer to truncated entries. */
    private volatile CompletableFuture<?> truncation = CompletableFuture.completedFuture(null);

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

    /**
     * Runs an append that truncates the log. The truncation is registered first, because another connection may deliver
     * the same entries concurrently.
     */
    CompletableFuture<AppendEntriesReplyProto> whileTruncating(
            CheckedSupplier<CompletableFuture<AppendEntriesReplyProto>, IOException> append) throws IOException {
        CompletableFuture<Void> end = new CompletableFuture<>();
        synchronized (this) {
            truncation = CompletableFuture.allOf(truncation, end);
        }
        boolean isBegun = false;
        try {
            CompletableFuture<AppendEntriesReplyProto> answer = append.get();
            answer.whenComplete((given, failure) -> end.complete(null));
            isBegun = true;
            return answer;
        } finally {
            if (!isBegun) {
                end.complete(null);
            }
        }
    }

    /** A snapshot has replaced the log, and Ratis has dropped the log's pending tasks. */
    synchronized void onReplaced() {
        truncation = CompletableFuture.completedFuture(null);
    }

    boolean isTruncating() {
        return !truncation.isDone();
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
                || !isTruncating() && reply.getMatchIndex() <= log.getFlushIndex();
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

package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerNetwork;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/**
 * Sends the replies to all appends that one fsync made durable in one write. Ratis completes them one by one, and each
 * would otherwise wake this node's event loop and the leader's.
 *
 * <p>The newest reply goes first, so the leader's match index advances only once.
 *
 * <p>Threading: any thread.
 *
 * <p>Invariant: a reply waits only for that of the next append, and only if that append is already on disk. It never
 * waits for an earlier one, which Ratis may have dropped when it installed a snapshot.
 */
final class ReplyBatcher {

    /** See {@link PeerNetwork#replyTogether}. */
    private final BiConsumer<String, Runnable> together;

    private @Nullable Append newest;

    /** An append with entries. Its mutable fields are guarded by the batcher. */
    private static final class Append {
        final long lastIndex;

        @Nullable
        Append next;

        boolean isAnswered;
        /** Sends the replies to earlier appends that wait for this one, oldest first. */
        @Nullable
        Deque<Runnable> waiting;

        Append(long lastIndex) {
            this.lastIndex = lastIndex;
        }
    }

    ReplyBatcher(BiConsumer<String, Runnable> together) {
        this.together = together;
    }

    /**
     * Registers an append, in arrival order, and returns its serialized reply.
     *
     * @param lastIndex the index of its last entry
     * @param flushIndex supplies the index up to which the log is on disk
     */
    CompletableFuture<byte[]> add(
            String leader, long lastIndex, LongSupplier flushIndex, CompletableFuture<? extends MessageLite> reply) {
        Append append = new Append(lastIndex);
        synchronized (this) {
            if (newest != null && newest.lastIndex < lastIndex) {
                newest.next = append;
            }
            newest = append;
        }
        CompletableFuture<byte[]> sent = new CompletableFuture<>();
        reply.whenComplete((given, failure) -> {
            Runnable send = failure == null
                    ? () -> sent.complete(given.toByteArray())
                    : () -> sent.completeExceptionally(failure);
            onAnswered(leader, append, flushIndex.getAsLong(), send);
        });
        return sent;
    }

    private void onAnswered(String leader, Append append, long flushIndex, Runnable send) {
        Deque<Runnable> earlier;
        synchronized (this) {
            append.isAnswered = true;
            earlier = append.waiting;
            append.waiting = null;
            Append next = append.next;
            if (next != null && !next.isAnswered && next.lastIndex <= flushIndex) {
                next.waiting = earlier == null ? new ArrayDeque<>() : earlier;
                next.waiting.add(send);
                return;
            }
        }
        if (earlier == null) {
            send.run();
        } else {
            earlier.addFirst(send);
            together.accept(leader, () -> earlier.forEach(Runnable::run));
        }
    }
}

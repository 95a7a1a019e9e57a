package io.dsfm.ratis.client;

import io.dsfm.ratis.stream.StreamResult;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Buffers results between the connection and the consuming thread.
 *
 * <p>Threading: thread-safe. The flow-control window bounds the buffer's size.
 *
 * <p>Invariants: {@code nextSequence} is one above the last result that was taken or skipped by the filter. Once it or
 * the chain digest has been read, only {@link #take} changes them, so that a consumer reads a consistent pair.
 */
final class StreamBuffer {

    /** The filter has dropped all undelivered results below {@code next}. The digest is that at {@code next - 1}. */
    private record Watermark(long next, @Nullable Long chainDigest) {}

    /** Each item is a result or a {@link Watermark}. */
    private final ArrayDeque<Object> items = new ArrayDeque<>();

    private long windowBytes;
    /** Bytes consumed but not yet returned to the node as credit. */
    private long takenBytes;
    /** Bytes of the results in {@code items}. */
    private long waitingBytes;
    /** Whether a credit grant is already scheduled. */
    private boolean isClaimed;

    private long nextSequence;
    private @Nullable Long chainDigest;
    /** Whether the consumer may rely on the position: it has read it, or has just taken the result before it. */
    private boolean isPinned;

    private @Nullable StreamEndedException end;

    StreamBuffer(long nextSequence, int windowBytes) {
        this.nextSequence = nextSequence;
        this.windowBytes = windowBytes;
    }

    synchronized void add(StreamResult result) {
        if (end == null) {
            items.add(result);
            waitingBytes += result.encoded().length;
            notifyAll();
        }
    }

    /** Sets the first sequence, which a node has chosen. */
    synchronized void start(long sequence) {
        nextSequence = sequence;
    }

    /** Records that no more results below {@code sequence} will arrive. */
    synchronized void pass(long sequence, @Nullable Long previousChainDigest) {
        if (items.peekLast() instanceof Watermark) {
            items.pollLast();
        }
        items.add(new Watermark(sequence, previousChainDigest));
        notifyAll();
    }

    /** Ends the stream. Only the first reason is kept. */
    synchronized void end(StreamEndedException reason) {
        if (end == null) {
            end = reason;
            notifyAll();
        }
    }

    /** Returns the next result, or null on timeout. Throws once the stream has ended and the buffer is empty. */
    synchronized @Nullable StreamResult take(Duration timeout) throws InterruptedException {
        long deadlineNanos = ClientClock.after(timeout);
        while (true) {
            passWatermarks();
            if (items.poll() instanceof StreamResult result) {
                isPinned = true;
                waitingBytes -= result.encoded().length;
                takenBytes += result.encoded().length;
                nextSequence = result.sequence() + 1;
                chainDigest = result.chainDigest();
                return result;
            }
            if (end != null) {
                throw end;
            }
            long leftMillis = (deadlineNanos - ClientClock.nanos() + 999_999) / 1_000_000;
            if (leftMillis <= 0) {
                isPinned = false;
                return null;
            }
            wait(leftMillis);
        }
    }

    private void passWatermarks() {
        while (items.peek() instanceof Watermark passed) {
            items.remove();
            if (passed.next() >= nextSequence) {
                nextSequence = passed.next();
                chainDigest = passed.chainDigest();
            }
        }
    }

    /** Brings the position up to date for its first reader, who then need not wait in {@link #take} to see it. */
    private void pin() {
        if (!isPinned) {
            passWatermarks();
            isPinned = true;
        }
    }

    synchronized long waitingBytes() {
        return waitingBytes;
    }

    synchronized long nextSequence() {
        pin();
        return nextSequence;
    }

    /** The chain digest at {@code nextSequence - 1}; null until a result has been taken or skipped. */
    synchronized @Nullable Long chainDigest() {
        pin();
        return chainDigest;
    }

    /** Resets flow control for a new subscription and returns its initial credit. */
    synchronized long restart(int window) {
        windowBytes = window;
        takenBytes = 0;
        isClaimed = false;
        return Math.max(0, window - waitingBytes);
    }

    /** Shrinks the window to the node's credit limit. */
    synchronized void limitWindow(long bytes) {
        windowBytes = Math.min(windowBytes, bytes);
    }

    /** Whether enough was consumed to grant new credit. If true, the caller must schedule the grant. */
    synchronized boolean tryClaimCredit() {
        boolean isDue = !isClaimed && takenBytes > 0 && takenBytes >= windowBytes / 4;
        isClaimed |= isDue;
        return isDue;
    }

    /** Returns the credit to grant, and counts it as granted. */
    synchronized long giveCredit() {
        long bytes = takenBytes;
        takenBytes = 0;
        isClaimed = false;
        return bytes;
    }
}

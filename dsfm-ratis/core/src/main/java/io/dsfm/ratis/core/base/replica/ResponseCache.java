package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.UndoLog;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One session's cached responses: a contiguous range of request numbers, of which the oldest are evicted.
 *
 * <p>Invariants: the responses from {@code firstNumber} up to {@code nextNumber}, exclusive, are cached. {@code bytes}
 * and {@code digest} are the sums of their output sizes and digests. The ring also retains the evicted responses that a
 * rollback could bring back, so a rollback only has to restore these four fields.
 */
final class ResponseCache {
    /** How often, in log time, unused memory is freed. Freeing it immediately would make every burst allocate it. */
    private static final long SHRINK_NANOS = 1_000_000_000L;

    private final UndoLog undo;
    private final ResponseRing ring = new ResponseRing();
    /** The states that the undo log can restore, oldest first. */
    private final ArrayDeque<Saved> saved = new ArrayDeque<>(1);

    private long firstNumber = 1;
    private long nextNumber = 1;
    private long bytes;
    private long digest;
    private long shrunkNanos;

    /** The undo step that restores the cache to its state at a mark. */
    private final class Saved implements Runnable {
        private final long step = undo.nextStep();
        private final long savedFirst = firstNumber;
        private final long savedNext = nextNumber;
        private final long savedBytes = bytes;
        private final long savedDigest = digest;

        @Override
        public void run() {
            saved.removeLast();
            ring.truncate(savedNext);
            firstNumber = savedFirst;
            nextNumber = savedNext;
            bytes = savedBytes;
            digest = savedDigest;
        }
    }

    ResponseCache(UndoLog undo) {
        this.undo = undo;
    }

    void startAt(long number) {
        if (nextNumber != 1) {
            throw new IllegalStateException("response cache is not new: nextNumber=" + nextNumber);
        }
        firstNumber = number;
        nextNumber = number;
        ring.startAt(number);
    }

    /** Prepares for changes, and returns whether they are the first since the undo log's last mark. */
    boolean trySave() {
        if (!undo.isRecording()) {
            return false;
        }
        Saved last = saved.peekLast();
        if (last != null && undo.isSinceLastMark(last.step)) {
            return false;
        }
        Saved state = new Saved();
        saved.addLast(state);
        undo.record(state);
        return true;
    }

    void add(Response response) {
        requireNext(response.requestNumber());
        ring.add(response);
        onAdded();
    }

    /** Appends the response to a request that was just executed at the cursor, without creating an object. */
    void add(long number, ReplicaCursor cursor, long inputDigest, long outputDigest, byte[] output, int length) {
        requireNext(number);
        ring.add(cursor, inputDigest, outputDigest, output, length);
        onAdded();
    }

    private void requireNext(long number) {
        if (number != nextNumber) {
            throw new IllegalStateException(
                    "response cached out of order: requestNumber=" + number + ", expected=" + nextNumber);
        }
    }

    private void onAdded() {
        bytes += ring.outputBytes(nextNumber);
        digest += ring.digest(nextNumber);
        nextNumber++;
    }

    /** Evicts the oldest responses while a limit is exceeded. */
    void limit(int countMax, int bytesMax) {
        while (size() > countMax || bytes > bytesMax && size() > 1) {
            dropOldest();
        }
    }

    /** Evicts responses up to {@code number}, inclusive, and frees those that no rollback needs. */
    void dropThrough(long number, long nowNanos) {
        while (firstNumber < nextNumber && firstNumber <= number) {
            dropOldest();
        }
        while (!saved.isEmpty() && !undo.holds(saved.getFirst().step)) {
            saved.removeFirst();
        }
        ring.freeBelow(saved.isEmpty() ? firstNumber : saved.getFirst().savedFirst);
        if (nowNanos - shrunkNanos >= SHRINK_NANOS) {
            shrunkNanos = nowNanos;
            ring.shrink();
        }
    }

    private void dropOldest() {
        bytes -= ring.outputBytes(firstNumber);
        digest -= ring.digest(firstNumber);
        // An object may be large, so it is handed to the undo log, which frees it even if the session stays idle.
        Response dropped = ring.takeObject(firstNumber);
        firstNumber++;
        if (dropped != null && undo.isRecording()) {
            undo.record(() -> ring.putObject(dropped));
        }
    }

    /** Returns the response to {@code number}, or null if it is not cached. */
    @Nullable
    Response find(long number) {
        return number >= firstNumber && number < nextNumber ? ring.get(number) : null;
    }

    long firstNumber() {
        return firstNumber;
    }

    int size() {
        return (int) (nextNumber - firstNumber);
    }

    long digest() {
        return digest;
    }
}

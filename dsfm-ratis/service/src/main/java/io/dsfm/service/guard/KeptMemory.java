package io.dsfm.service.guard;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory that a thread keeps from now on: what it allocates, or the heap's growth if that is less.
 *
 * <p>Threading: the watching thread.
 */
final class KeptMemory {

    /** When a call keeps too much. */
    enum Rule {
        /** Once it is over its limit, or is to blame for a full heap. */
        CALL,
        /** Only to save the JVM, because its result may have been acknowledged. */
        REPLAY,
        /** Like a call, but over its limit only if the heap has no room for as much again: inputs make it grow too. */
        BESIDE_INPUTS
    }

    private static final double FULL = 0.85;
    /** From here on, a loop may fill a small heap between two calls of the watchdog. */
    private static final double TIGHT = 0.6;
    /** A call that keeps less than this part of its limit is not to blame for a full heap. */
    private static final int SHARE_DIVISOR = 8;

    /** Sampling ends if the call could add this multiple of what it keeps without making the heap tight. */
    private static final int GROWTH_FACTOR = 2;

    private static final int SAMPLES_MAX = 200;
    private static final int QUIET_SAMPLES_MAX = 20;
    private static final long SAMPLE_NANOS = 1_000_000;

    private final Thread thread;
    private final long limitBytes;
    private final Rule rule;
    private final long firstAllocatedBytes;
    /** Of all threads. Unknown unless inputs run beside this one. */
    private final long firstTotalBytes;

    private boolean isInDoubt;
    private long leastUsedBytes;
    private long collections;
    /** Only of a collection that has happened since this object was created. */
    private long survivingBytes = Heap.UNKNOWN;

    KeptMemory(Thread thread, long limitBytes, Rule rule) {
        this.thread = thread;
        this.limitBytes = limitBytes;
        this.rule = rule;
        this.firstAllocatedBytes = Heap.allocatedBytes(thread);
        this.firstTotalBytes = rule == Rule.BESIDE_INPUTS ? Heap.allocatedBytes() : Heap.UNKNOWN;
        this.leastUsedBytes = Heap.usedBytes();
        this.collections = Heap.collections();
    }

    boolean isOf(Thread other) {
        return thread.equals(other);
    }

    /** Whether the limit was exceeded by a growth of the heap that other threads may have caused. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Returns the reason to stop the thread, if any. While the heap is tight and growing, this takes up to 0.2 s. */
    Attempt.@Nullable Limit exceededLimit() {
        long peakBytes = 0;
        int quietSamples = 0;
        for (int sample = 0; sample < SAMPLES_MAX && quietSamples < QUIET_SAMPLES_MAX; sample++) {
            noteCollection();
            long usedBytes = Heap.usedBytes();
            quietSamples = usedBytes > peakBytes ? 0 : quietSamples + 1;
            peakBytes = Math.max(peakBytes, usedBytes);
            leastUsedBytes = Math.min(leastUsedBytes, usedBytes);
            long keptBytes = keptBytes(usedBytes);
            if (isTooMuch(usedBytes) && confirm(usedBytes)) {
                isInDoubt = othersExplain(usedBytes - leastUsedBytes);
                return describe(keptBytes, usedBytes);
            }
            boolean keepsLittle = keptBytes <= limitBytes / SHARE_DIVISOR;
            boolean hasRoomToGrow = usedBytes + GROWTH_FACTOR * keptBytes < TIGHT * Heap.MAX_BYTES;
            if (keepsLittle || hasRoomToGrow) {
                break;
            }
            LockSupport.parkNanos(SAMPLE_NANOS);
        }
        return null;
    }

    /** The heap cannot have grown through other threads by more than they have allocated. */
    private boolean othersExplain(long grownBytes) {
        if (firstTotalBytes == Heap.UNKNOWN) {
            return false;
        }
        long ownBytes = Heap.allocatedBytes(thread) - firstAllocatedBytes;
        long othersBytes = Heap.allocatedBytes() - firstTotalBytes - ownBytes;
        return grownBytes - othersBytes <= limitBytes / SHARE_DIVISOR;
    }

    /** Avoids the operator {@code +}, whose first use takes long enough for the call to fill the heap. */
    private Attempt.Limit describe(long keptBytes, long usedBytes) {
        StringBuilder advice = new StringBuilder();
        advice.append("keptBytes=").append(keptBytes);
        advice.append(", memoryBytes=").append(limitBytes);
        advice.append(", heapPercent=").append(100 * usedBytes / Heap.MAX_BYTES);
        advice.append(
                isInDoubt
                        ? "; this may be the work of other calls, or old rows in its view; retry, or raise the heap size"
                        : "; fix the handler, split the work, or raise @Service(memoryBytes) and the heap size");
        return new Attempt.Limit("keeps too much memory", advice.toString());
    }

    /**
     * Returns whether the memory is really kept, and may run a collection to find out. Large arrays bypass eden, so they
     * look kept until the next collection even if they are garbage.
     */
    private boolean confirm(long usedBytes) {
        if (survivingBytes != Heap.UNKNOWN && isTooMuch(survivingBytes)) {
            return true;
        }
        if (usedBytes < TIGHT * Heap.MAX_BYTES) {
            return false; // there is time to wait for that collection
        }
        System.gc();
        noteCollection();
        return isTooMuch(survivingBytes != Heap.UNKNOWN ? survivingBytes : Heap.usedBytes());
    }

    /** A collection may remove garbage from before the call, which would otherwise hide the call's growth. */
    private void noteCollection() {
        long count = Heap.collections();
        if (count != collections) {
            collections = count;
            survivingBytes = Heap.survivingBytes();
            if (survivingBytes != Heap.UNKNOWN) {
                leastUsedBytes = Math.min(leastUsedBytes, survivingBytes);
            }
        }
    }

    private boolean isTooMuch(long usedBytes) {
        long keptBytes = keptBytes(usedBytes);
        boolean isFull = usedBytes > FULL * Heap.MAX_BYTES;
        boolean isOverLimit = keptBytes > limitBytes;
        boolean isToBlame = keptBytes > limitBytes / SHARE_DIVISOR;
        boolean cannotDouble = usedBytes + keptBytes > FULL * Heap.MAX_BYTES;
        return switch (rule) {
            case CALL -> isOverLimit || (isToBlame && isFull);
            case REPLAY -> isOverLimit && isFull;
            case BESIDE_INPUTS -> (isOverLimit && cannotDouble) || (isToBlame && isFull);
        };
    }

    private long keptBytes(long usedBytes) {
        long grownBytes = usedBytes - leastUsedBytes;
        return firstAllocatedBytes == Heap.UNKNOWN
                ? grownBytes
                : Math.min(grownBytes, Heap.allocatedBytes(thread) - firstAllocatedBytes);
    }
}

package io.dsfm.ratis.support.memory;

import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Estimates the live data of a heap, and derives its {@link Pressure}. A heap's occupancy includes garbage, so it can
 * lower the estimate, but only a collection can raise it.
 *
 * <pre>
 * occupancy        the gauge
 * below 75%        only reads it
 * from 75%         starts a collection, which is concurrent if the JVM can, for at most 2% of the time
 * from the limit   starts one at once. If the heap stays that full, it reports FULL, and confirms that with a
 *                  full collection
 * </pre>
 *
 * <p>A pressure ends five percentage points below the point at which it starts. Until then, the gauge repeats its
 * collection now and then, because a node without load would not find its garbage.
 *
 * <p>Threading: runs on its own daemon thread until the process exits; any thread may call {@link #get}.
 */
public final class HeapGauge implements Supplier<HeapUsage> {

    /** The system property with the percentage from which the heap is {@link Pressure#FULL}, or {@link #OFF}. */
    public static final String LIMIT_PROPERTY = "dsfm.heap-limit";

    public static final String OFF = "off";
    public static final int WARN_PERCENT = 75;

    private static final int DEFAULT_LIMIT_PERCENT = 85;
    private static final int LIMIT_PERCENT_MIN = 80;
    private static final int LIMIT_PERCENT_MAX = 97;
    private static final int NO_LIMIT = 0;
    private static final int HYSTERESIS_PERCENT = 5;
    /** Less growth than this since the last collection is not worth another. */
    private static final int STEP_PERCENT = 3;

    private static final long POLL_MILLIS = 50;
    /** Lets the leader hear of a full heap, and the inputs in flight finish, before the collection that confirms it. */
    private static final long DRAIN_MILLIS = 300;
    /** The wait after the JVM has declined a collection, as it does while native code holds an array. */
    private static final long RETRY_MILLIS = 1_000;

    /** After marking, G1 frees the garbage over about eight further collections. */
    private static final int SETTLE_COLLECTIONS = 12;

    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Pause BEFORE_WARNING = new Pause(1, 50);
    private static final Pause WHILE_HIGH = new Pause(10, 200);
    /** Starts with a factor of 1 and doubles, so that a heap that was only briefly full is soon found to have room. */
    private static final Pause WHILE_FULL = new Pause(1, 20);

    /** The time between two collections: some seconds, or a multiple of the last one's duration if that is longer. */
    private record Pause(long seconds, int factor) {}

    private final int limitPercent;
    private volatile HeapUsage usage = HeapUsage.UNKNOWN;

    private Pressure pressure = Pressure.NORMAL;
    /** The result of the last measurement, or the lowest occupancy since. */
    private int livePercent;

    private long fullCollections;
    private long measuredNanos;
    private long collectionNanos;
    /** The factor of {@link #WHILE_FULL} that the gauge has reached. */
    private int fullFactor = 1;

    HeapGauge(int limitPercent) {
        this.limitPercent = limitPercent;
    }

    /**
     * Creates a gauge with the limit from {@link #LIMIT_PROPERTY}.
     *
     * @throws IllegalArgumentException if the property is invalid
     */
    public static HeapGauge ofThisJvm() {
        return new HeapGauge(parseLimit(System.getProperty(LIMIT_PROPERTY, "" + DEFAULT_LIMIT_PERCENT)));
    }

    static int parseLimit(String text) {
        if (text.equals(OFF)) {
            return NO_LIMIT;
        }
        int percent = text.matches("[0-9]{2}") ? Integer.parseInt(text) : NO_LIMIT;
        if (percent < LIMIT_PERCENT_MIN || percent > LIMIT_PERCENT_MAX) {
            throw new IllegalArgumentException("invalid system property: " + LIMIT_PROPERTY + "=" + text
                    + ", accepted: " + LIMIT_PERCENT_MIN + " to " + LIMIT_PERCENT_MAX + ", or " + OFF);
        }
        return percent;
    }

    /** Starts measuring, unless the gauge is turned off. Call it at most once, and only in a JVM that DSFM owns. */
    public void start() {
        if (limitPercent != NO_LIMIT) {
            Thread thread = new Thread(this::run, "heap-gauge");
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public HeapUsage get() {
        return usage;
    }

    private void run() {
        try {
            JvmHeap heap = new JvmHeap();
            if (!heap.canCollect()) {
                return;
            }
            begin(heap);
            while (true) {
                try {
                    poll(heap);
                } catch (OutOfMemoryError | IllegalArgumentException | InternalError e) {
                    // A call may be filling the heap, or the JVM has rejected its own figures for a pool that was
                    // being resized. Neither is a reason to stop the process, as an uncaught exception would.
                }
                heap.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            usage = HeapUsage.UNKNOWN;
        }
    }

    void begin(Heap heap) {
        fullCollections = heap.fullCollections();
        measuredNanos = heap.nanoTime() - TimeUnit.SECONDS.toNanos(BEFORE_WARNING.seconds);
    }

    void poll(Heap heap) throws InterruptedException {
        if (hasCollectedFully(heap)) {
            onMeasured(heap, heap.occupiedPercent());
        }
        int occupied = heap.occupiedPercent();
        livePercent = Math.min(livePercent, occupied);
        if (isMeasurementDue(heap, occupied)) {
            measure(heap);
            occupied = heap.occupiedPercent();
        }
        pressure = nextPressure();
        int percent = Math.max(livePercent, Math.min(occupied, WARN_PERCENT - 1));
        usage = new HeapUsage(pressure, percent, heap.maxMebibytes());
    }

    /** Whether there was a full collection since the last call. */
    private boolean hasCollectedFully(Heap heap) {
        long before = fullCollections;
        fullCollections = heap.fullCollections();
        return fullCollections != before;
    }

    private boolean isMeasurementDue(Heap heap, int occupied) {
        if (occupied >= checkpoint(livePercent)) {
            return true;
        }
        return switch (pressure) {
            case NORMAL ->
                occupied >= Math.max(WARN_PERCENT, livePercent + STEP_PERCENT) && hasPassed(heap, BEFORE_WARNING);
            case HIGH -> hasPassed(heap, WHILE_HIGH);
            case FULL, CRITICAL -> hasPassed(heap, new Pause(WHILE_FULL.seconds, fullFactor));
        };
    }

    /** The occupancy at which the next measurement cannot wait. */
    private int checkpoint(int percent) {
        return Math.max(limitPercent, percent + STEP_PERCENT);
    }

    private boolean hasPassed(Heap heap, Pause pause) {
        long pauseNanos = Math.max(TimeUnit.SECONDS.toNanos(pause.seconds), pause.factor * collectionNanos);
        return heap.nanoTime() - measuredNanos >= pauseNanos;
    }

    private void measure(Heap heap) throws InterruptedException {
        if (pressure.isAtLeast(Pressure.FULL)) {
            fullFactor = Math.min(2 * fullFactor, WHILE_FULL.factor);
        } else {
            fullFactor = 1;
            long startNanos = heap.nanoTime();
            heap.collect();
            collectionNanos = heap.nanoTime() - startNanos;
            boolean isExact = hasCollectedFully(heap);
            int percent = isExact ? heap.occupiedPercent() : settle(heap);
            if (isExact || percent < limitPercent) {
                onMeasured(heap, percent);
                return;
            }
            usage = new HeapUsage(Pressure.FULL, percent, heap.maxMebibytes());
            heap.sleep(DRAIN_MILLIS);
            percent = heap.occupiedPercent();
            if (percent < limitPercent) { // the collector has caught up, which spares the node a pause
                onMeasured(heap, percent);
                return;
            }
        }
        long startNanos = heap.nanoTime();
        if (heap.tryCollectFully()) {
            collectionNanos = heap.nanoTime() - startNanos;
            fullCollections = heap.fullCollections();
            onMeasured(heap, heap.occupiedPercent());
        } else if (!pressure.isAtLeast(Pressure.FULL)) {
            // The occupancy may be all garbage, so it is no reason to refuse anything until the next attempt.
            usage = new HeapUsage(pressure, limitPercent - 1, heap.maxMebibytes());
            heap.sleep(RETRY_MILLIS);
        }
    }

    /** Waits for the garbage that a concurrent collection has found to be freed. Returns the lowest occupancy. */
    private int settle(Heap heap) throws InterruptedException {
        long startNanos = heap.nanoTime();
        long lastCollection = heap.collections() + SETTLE_COLLECTIONS;
        int occupied = heap.occupiedPercent();
        int lowest = occupied;
        while (lowest >= WARN_PERCENT
                && occupied < checkpoint(Math.min(lowest, limitPercent))
                && heap.collections() < lastCollection
                && heap.nanoTime() - startNanos < SETTLE_NANOS) {
            heap.sleep(POLL_MILLIS);
            occupied = heap.occupiedPercent();
            lowest = Math.min(lowest, occupied);
        }
        return lowest;
    }

    private void onMeasured(Heap heap, int percent) {
        livePercent = percent;
        measuredNanos = heap.nanoTime();
    }

    private Pressure nextPressure() {
        if (hasReached(Pressure.CRITICAL, limitPercent + (100 - limitPercent) / 3)) {
            return Pressure.CRITICAL;
        }
        if (hasReached(Pressure.FULL, limitPercent)) {
            return Pressure.FULL;
        }
        return hasReached(Pressure.HIGH, WARN_PERCENT) ? Pressure.HIGH : Pressure.NORMAL;
    }

    private boolean hasReached(Pressure wanted, int startPercent) {
        return livePercent >= (pressure.isAtLeast(wanted) ? startPercent - HYSTERESIS_PERCENT : startPercent);
    }
}

package io.dsfm.service.meter;

import org.jspecify.annotations.Nullable;

/**
 * The rest of one call's {@link Budget}. The application's classes call the static methods, once
 * {@link MeteringTransformer} has rewritten them. Outside a call, the meter is null and nothing is counted.
 *
 * <p>Threading: the call's thread.
 *
 * <p>Invariants: after an {@link Overrun}, every method entry and every loop throws it again. A handler that catches it
 * therefore still ends.
 */
public final class Meter {

    private static final ThreadLocal<@Nullable Meter> CURRENT = new ThreadLocal<>();

    private final String method;
    private final Budget budget;
    private final int depthMax;
    private long stepsLeft;
    private long bytesLeft;
    private int depth;
    private @Nullable Overrun overrun;
    private boolean isTooDeep;

    Meter(String method, Budget budget, int depthMax) {
        this.method = method;
        this.budget = budget;
        this.depthMax = depthMax;
        this.stepsLeft = budget.steps();
        this.bytesLeft = budget.bytes();
    }

    /** Returns the meter of this thread's call. */
    public static @Nullable Meter current() {
        return CURRENT.get();
    }

    /** Stops counting, for a class initializer: on another node, another call may be the first to need the class. */
    public static @Nullable Meter suspend() {
        Meter meter = CURRENT.get();
        CURRENT.set(null);
        return meter;
    }

    /** Makes this the meter of the thread. */
    public static void resume(@Nullable Meter meter) {
        CURRENT.set(meter);
    }

    /** A method begins. Returns the depth of its caller. */
    public static int enter(@Nullable Meter meter) {
        if (meter == null) {
            return 0;
        }
        step(meter, Costs.CALL_STEPS);
        if (meter.depth >= meter.depthMax) {
            throw meter.tooDeep(new Throwable());
        }
        return meter.depth++;
    }

    /** A method returns. */
    public static void leave(@Nullable Meter meter, int callerDepth, int steps) {
        if (meter != null) {
            meter.depth = callerDepth;
            meter.stepsLeft -= steps;
        }
    }

    /** A loop repeats. */
    public static void onLoop(@Nullable Meter meter, int steps) {
        step(meter, steps + Costs.LOOP_STEPS);
    }

    /** A method catches an exception. Never throws, because the handler of a synchronized block covers itself. */
    public static void onCaught(@Nullable Meter meter, int callerDepth) {
        if (meter != null) {
            meter.depth = callerDepth + 1;
            meter.stepsLeft -= Costs.EXCEPTION_STEPS;
        }
    }

    /** Counts steps. */
    public static void step(@Nullable Meter meter, long steps) {
        if (meter != null) {
            meter.stepsLeft -= steps;
            if (meter.stepsLeft < 0) {
                throw meter.tooLong();
            }
        }
    }

    /** Counts memory, and the steps to fill it. */
    public static void allocate(@Nullable Meter meter, long bytes) {
        if (meter != null) {
            meter.bytesLeft -= bytes;
            if (meter.bytesLeft < 0) {
                meter.bytesLeft = -1;
                throw meter.stop(
                        "allocates too much memory", "up to " + meter.budget.bytes() + " bytes", new Throwable());
            }
            step(meter, bytes);
        }
    }

    /** An array or a buffer is about to be created. */
    public static void onArray(int length, @Nullable Meter meter, int elementBytes) {
        allocate(meter, Costs.HEADER_BYTES + (long) Math.max(length, 0) * elementBytes);
    }

    /** An array of arrays is about to be created. */
    public static void onMatrix(int rows, int columns, @Nullable Meter meter, int elementBytes) {
        allocate(
                meter,
                Budget.times(Math.max(rows, 0), Costs.HEADER_BYTES + (long) Math.max(columns, 0) * elementBytes));
    }

    /** A collection is about to keep this value. Any value but a message was counted when it was created. */
    public static void onStored(@Nullable Object value, @Nullable Meter meter) {
        if (meter != null) {
            allocate(meter, Costs.ELEMENT_BYTES + Costs.bytesOfMessage(value));
        }
    }

    /** A library is about to copy this value, and to need {@code factor} times its size. */
    public static void onCopied(@Nullable Object value, @Nullable Meter meter, int factor) {
        if (meter != null) {
            allocate(meter, Costs.ELEMENT_BYTES + Costs.bytesOf(value) * factor);
        }
    }

    /** A library has created this value. */
    public static void onCreated(@Nullable Object value, @Nullable Meter meter) {
        if (meter != null) {
            step(meter, Costs.stepsToCompute(value));
            allocate(meter, Costs.HEADER_BYTES + Costs.bytesOf(value));
        }
    }

    /** A library is about to search or sort this value, in {@code factor} passes. */
    public static void onVisited(@Nullable Object value, @Nullable Meter meter, int factor) {
        if (meter != null) {
            step(meter, Costs.stepsToVisit(value) * factor);
        }
    }

    /** The thread is about to sleep. */
    public static void onSleep(long millis, @Nullable Meter meter) {
        step(meter, Budget.times(Math.max(millis, 0), Costs.MILLISECOND_STEPS));
    }

    /** Counts a lookup in a table, or one row of a scan. */
    public static void onRead(boolean isScan, int bytes) {
        Meter meter = current();
        step(meter, (isScan ? Costs.SCAN_STEPS : Costs.READ_STEPS) + (long) bytes * Costs.PARSE_STEPS);
        allocate(meter, Math.max(0, bytes - Costs.SMALL_ROW_BYTES));
    }

    /** Counts a write to a table, which stays in memory until it can no longer be undone. */
    public static void onWrite(int bytes) {
        Meter meter = current();
        step(meter, Costs.WRITE_STEPS + (long) bytes * Costs.PARSE_STEPS);
        allocate(meter, Costs.WRITE_BYTES + (long) bytes);
    }

    @Nullable
    Overrun overrun() {
        return overrun;
    }

    boolean isTooDeep() {
        return isTooDeep;
    }

    Overrun tooDeep(Throwable place) {
        isTooDeep |= overrun == null;
        return stop("recurses too deeply", "up to " + depthMax + " nested calls", place);
    }

    private Overrun tooLong() {
        stepsLeft = -1; // never overflows
        return overrun != null ? overrun : stop("runs too long", "up to " + budget.steps() + " steps", new Throwable());
    }

    private Overrun stop(String what, String accepted, Throwable place) {
        stepsLeft = -1;
        if (overrun == null) {
            overrun = new Overrun(
                    "the call " + what + ": method=" + method + ", accepted: " + accepted + "; " + budget.advice(),
                    place.getStackTrace());
        }
        return overrun;
    }
}

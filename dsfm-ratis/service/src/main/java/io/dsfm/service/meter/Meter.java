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
    private long freeOperations;
    private int depth;
    private @Nullable Overrun overrun;
    private boolean isTooDeep;

    Meter(String method, Budget budget, int depthMax) {
        this.method = method;
        this.budget = budget;
        this.depthMax = depthMax;
        this.stepsLeft = budget.steps();
        this.bytesLeft = budget.bytes();
        this.freeOperations = budget.freeOperations();
    }

    public static @Nullable Meter current() {
        return CURRENT.get();
    }

    /** Stops counting, for code that runs on only some nodes: a class initializer, or a logger. */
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
            CURRENT.set(meter); // the exception may come from code for which it was suspended
            meter.depth = callerDepth + 1;
            meter.stepsLeft -= Costs.EXCEPTION_STEPS;
        }
    }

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

    /** A collection is about to keep this value. */
    public static void onStored(@Nullable Object value, @Nullable Meter meter) {
        if (meter != null) {
            allocate(meter, Costs.ELEMENT_BYTES + Sizes.kept(value));
        }
    }

    /** A collection has returned the value that it has removed or replaced, if any. */
    public static void onRemoved(@Nullable Object value, @Nullable Meter meter) {
        if (meter != null && value != null) {
            meter.refund(0, Costs.ELEMENT_BYTES + Sizes.kept(value));
        }
    }

    /** A library is about to copy this value, and to need {@code factor} times its size. */
    public static void onCopied(@Nullable Object value, @Nullable Meter meter, int factor) {
        if (meter != null) {
            allocate(meter, 1 + Sizes.withElements(value) * factor);
        }
    }

    /** A library has created this value. */
    public static void onCreated(@Nullable Object value, @Nullable Meter meter) {
        if (meter != null) {
            long bytes = Sizes.withElements(value);
            step(meter, value instanceof Number ? Costs.ofNumber(bytes) : 0);
            allocate(meter, Costs.HEADER_BYTES + bytes);
        }
    }

    /** Makes a call run its logging code whatever the log level is, and also in a replay, where nothing is logged. */
    public static boolean isLogged(boolean isEnabled, @Nullable Meter meter) {
        return isEnabled || meter != null;
    }

    /** Counts a lookup in a table, or one row of a scan. The row counts as memory once a collection keeps it. */
    public static void onRead(boolean isScan, int bytes) {
        onTable(current(), isScan ? Costs.SCAN_STEPS : Costs.READ_STEPS, bytes, 0);
    }

    /** Counts a write to a table, which stays in memory until it can no longer be undone. */
    public static void onWrite(int bytes) {
        onTable(current(), Costs.WRITE_STEPS, bytes, Costs.WRITE_BYTES + (long) bytes);
    }

    private static void onTable(@Nullable Meter meter, int steps, int rowBytes, long allocatedBytes) {
        if (meter != null && meter.freeOperations > 0) {
            meter.freeOperations--;
            meter.refund(
                    Costs.MIGRATION_STEPS + (long) rowBytes * Costs.PARSE_STEPS, Costs.MIGRATION_BYTES + 2L * rowBytes);
        } else {
            step(meter, steps + (long) rowBytes * Costs.PARSE_STEPS);
            allocate(meter, allocatedBytes);
        }
    }

    /** Fails unless a value of this size fits. The value is counted once it exists. */
    void requireRoom(long bytes) {
        allocate(this, bytes > bytesLeft ? bytes : 0);
    }

    private void refund(long steps, long bytes) {
        if (overrun == null) {
            stepsLeft = Math.min(stepsLeft + steps, budget.steps());
            bytesLeft = Math.min(bytesLeft + bytes, budget.bytes());
        }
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

package io.dsfm.ratis.support.thread;

/**
 * Tells a call that hangs from one that only gets little CPU time. A call hangs if it has used the whole timeout in CPU
 * time, or if it has used next to none during a whole timeout.
 *
 * <p>Threading: one thread; one instance per call.
 */
public final class HangDetector {

    /** A blocked JVM uses less than this part of a core, and a low-priority one on a busy machine gets more. */
    private static final int BLOCKED_PART = 100;

    private final long timeoutNanos;
    private final long startCpuNanos;
    private long windowStartNanos;
    private long windowCpuNanos;

    /**
     * Starts to watch a call.
     *
     * @param cpuNanos the CPU time of the callee so far; a constant if it is unknown, which makes the timeout a plain
     *     one
     */
    public HangDetector(long timeoutNanos, long cpuNanos) {
        this.timeoutNanos = timeoutNanos;
        this.startCpuNanos = cpuNanos;
        this.windowCpuNanos = cpuNanos;
    }

    /** Returns whether the call hangs, given how long it has taken so far. */
    public boolean isHanging(long waitedNanos, long cpuNanos) {
        long windowNanos = waitedNanos - windowStartNanos;
        if (windowNanos > timeoutNanos) {
            if (cpuNanos - windowCpuNanos < windowNanos / BLOCKED_PART) {
                return true;
            }
            windowStartNanos = waitedNanos;
            windowCpuNanos = cpuNanos;
        }
        return waitedNanos > timeoutNanos && cpuNanos - startCpuNanos > timeoutNanos;
    }
}

package io.dsfm.demo.load;

import io.dsfm.ratis.harness.load.LatencyRecorder;
import java.util.EnumMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Records each order's latency in its {@link Phase}. An order belongs to a failover or a recovery if any part of its wait
 * falls into one, and to the failover if both apply. Latency never decides the phase.
 *
 * <p>Threading: any thread; the methods are synchronized.
 */
public final class PhaseRecorder {

    private static final int DIGITS = 3;

    /** The periods of one phase, which may overlap. */
    private static final class Periods {
        private int ongoing;
        private boolean hasEnded;
        private long lastEndNanos;

        void end(long nowNanos) {
            ongoing--;
            hasEnded = true;
            lastEndNanos = nowNanos;
        }

        /** Whether a period overlaps the time from {@code dueNanos} until now. */
        boolean overlapSince(long dueNanos) {
            return ongoing > 0 || hasEnded && dueNanos - lastEndNanos <= 0;
        }
    }

    private final Map<Phase, Histogram> latencies = new EnumMap<>(Phase.class);
    private final Periods failovers = new Periods();
    private final Periods recoveries = new Periods();
    private long firstDueNanos;

    /** Call it before the signal. */
    public synchronized void beginFailover() {
        failovers.ongoing++;
    }

    public synchronized void endFailover(long nowNanos) {
        failovers.end(nowNanos);
    }

    public synchronized void beginRecovery() {
        recoveries.ongoing++;
    }

    public synchronized void endRecovery(long nowNanos) {
        recoveries.end(nowNanos);
    }

    /** Records an order whose result has just arrived. The first such order starts the cold start. */
    synchronized void record(long dueNanos, long nowNanos) {
        if (latencies.isEmpty()) {
            firstDueNanos = dueNanos;
        }
        record(phaseOf(dueNanos), dueNanos, nowNanos);
    }

    synchronized void record(Phase phase, long dueNanos, long nowNanos) {
        latencies.computeIfAbsent(phase, absent -> new Histogram(DIGITS)).recordValue(Math.max(0, nowNanos - dueNanos));
    }

    private Phase phaseOf(long dueNanos) {
        if (failovers.overlapSince(dueNanos)) {
            return Phase.FAILOVER;
        }
        if (recoveries.overlapSince(dueNanos)) {
            return Phase.RECOVERY;
        }
        boolean isCold = dueNanos - firstDueNanos < LatencyRecorder.SETTLING.toNanos();
        return isCold ? Phase.COLD_START : Phase.STEADY_STATE;
    }

    /** The latencies in nanoseconds of each phase that had an order, in the order of {@link Phase}. */
    public synchronized Map<Phase, Histogram> latencies() {
        Map<Phase, Histogram> copies = new EnumMap<>(Phase.class);
        latencies.forEach((phase, histogram) -> copies.put(phase, histogram.copy()));
        return copies;
    }
}

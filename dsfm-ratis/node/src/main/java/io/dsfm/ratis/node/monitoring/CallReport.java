package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.node.calls.PairStatus;
import io.dsfm.ratis.support.metrics.NodeMetric;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Turns the leader's pairs into metrics and warnings.
 *
 * <p>Threading: any thread.
 */
public final class CallReport {

    /** The label for all peers without an address. A handler or a caller chooses their names, so they have no bound. */
    static final String OTHER = "(other)";

    static final int WARNINGS_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(CallReport.class);
    /** A shorter wait is a failover, or the first contact. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** {@code kind} says what has happened, without any values. */
    private record Warning(String kind, String details) {}

    private final String group;
    private final Supplier<List<PairStatus>> pairs;
    private final LongSupplier epochNanos;
    private final RateLimitedWarning logged = new RateLimitedWarning();

    public CallReport(String group, Supplier<List<PairStatus>> pairs, LongSupplier epochNanos) {
        this.group = group;
        this.pairs = pairs;
        this.epochNanos = epochNanos;
    }

    /** Returns the gauges by their names in the registry, which end in the peer. */
    public Map<String, Long> gauges() {
        long nowNanos = epochNanos.getAsLong();
        Map<String, Long> gauges = new HashMap<>();
        for (PairStatus pair : pairs.get()) {
            String peer = pair.isConfigured() ? pair.peer() : OTHER;
            long ageMillis = TimeUnit.NANOSECONDS.toMillis(pair.ageNanos(nowNanos));
            gauges.merge(NodeMetric.CALLS_PENDING.source() + peer, pair.pendingCalls(), Long::sum);
            gauges.merge(NodeMetric.CALLS_BYTES.source() + peer, pair.pendingBytes(), Long::sum);
            gauges.merge(NodeMetric.CALLS_AGE.source() + peer, ageMillis, Math::max);
            gauges.merge(NodeMetric.CALLS_UNRESOLVED.source() + peer, pair.unresolvedCalls(), Long::sum);
            gauges.merge(
                    NodeMetric.CALLS_STOPPED.source() + peer, pair.stopped().isEmpty() ? 0L : 1L, Math::max);
        }
        return gauges;
    }

    /** Describes the pairs that need an operator, and then those that wait. */
    public List<String> warnings() {
        return findWarnings().stream()
                .map(warning -> warning.kind + ": " + warning.details)
                .toList();
    }

    private List<Warning> findWarnings() {
        long nowNanos = epochNanos.getAsLong();
        List<Warning> warnings = new ArrayList<>();
        List<Warning> delays = new ArrayList<>();
        for (PairStatus pair : pairs.get()) {
            if (!pair.stopped().isEmpty()) {
                warnings.add(new Warning(
                        "calls with another group are stopped",
                        "peer=" + pair.peer() + ", pending=" + pair.pendingCalls() + "; " + pair.stopped()
                                + "; run 'dsfm calls'"));
            } else if (isLate(pair, nowNanos)) {
                delays.add(new Warning(
                        "calls to another group are delayed",
                        "peer=" + pair.peer() + ", pending=" + pair.pendingCalls()
                                + (pair.waiting().isEmpty() ? "" : "; " + pair.waiting())));
            }
            if (pair.unresolvedCalls() > 0) {
                warnings.add(new Warning(
                        "calls to another group are unresolved",
                        "peer=" + pair.peer() + ", unresolved=" + pair.unresolvedCalls() + "; run 'dsfm calls'"));
            }
        }
        warnings.addAll(delays);
        int omitted = warnings.size() - WARNINGS_MAX;
        if (omitted > 0) {
            warnings.subList(WARNINGS_MAX, warnings.size()).clear();
            warnings.add(new Warning("calls have further problems", "count=" + omitted + "; run 'dsfm calls'"));
        }
        return warnings;
    }

    private static boolean isLate(PairStatus pair, long nowNanos) {
        return pair.pendingCalls() > 0 && (!pair.isConfigured() || pair.ageNanos(nowNanos) >= LATE_NANOS);
    }

    /** Logs the first warning of each kind, rate-limited. */
    public void log() {
        Set<String> kinds = new HashSet<>();
        for (Warning warning : findWarnings()) {
            if (kinds.add(warning.kind)) {
                logged.log(LOG, Level.WARN, warning.kind, warning.kind + ": group=" + group + ", " + warning.details);
            }
        }
    }
}

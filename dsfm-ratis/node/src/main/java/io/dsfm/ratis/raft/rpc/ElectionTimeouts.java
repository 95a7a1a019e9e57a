package io.dsfm.ratis.raft.rpc;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.util.TimeDuration;

/**
 * A division's timeouts, extended while it is a candidate. A voter replies only after an fsync, or two if it learns of the term
 * first. So a candidate waits longer if its own vote was slow to store, and after each election that has produced no leader. It
 * stops waiting once all voters have replied. A follower's and a leader's timeouts never change.
 *
 * <p>Threading: any thread; {@link #onCampaign} on one at a time.
 */
final class ElectionTimeouts implements DivisionProperties {

    /** Enough for fsyncs of a second, and less than makes a candidate count as stuck. */
    static final long EXTENSION_MILLIS_MAX = 2_000;

    private static final int FSYNCS = 3;

    private final DivisionProperties configured;
    private final BooleanSupplier isCandidate;
    private final LongSupplier lastLogTerm;

    /** The term of this node's last candidacy, or 0. */
    private volatile long campaignTerm;

    private long backoffMillis;
    private volatile long extensionMillis;

    ElectionTimeouts(DivisionProperties configured, BooleanSupplier isCandidate, LongSupplier lastLogTerm) {
        this.lastLogTerm = lastLogTerm;
        this.configured = configured;
        this.isCandidate = isCandidate;
    }

    /** This node has stored its vote for itself in {@code term}, which took {@code storedNanos}. */
    void onCampaign(long term, long storedNanos) {
        long doubled = Math.max(2 * backoffMillis, configured.minRpcTimeoutMs());
        backoffMillis = isLeaderless() ? Math.min(doubled, EXTENSION_MILLIS_MAX) : 0;
        campaignTerm = term;
        extensionMillis =
                Math.min(EXTENSION_MILLIS_MAX, backoffMillis + FSYNCS * TimeUnit.NANOSECONDS.toMillis(storedNanos));
    }

    @Override
    public TimeDuration minRpcTimeout() {
        return extended(configured.minRpcTimeout());
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return extended(configured.maxRpcTimeout());
    }

    private TimeDuration extended(TimeDuration timeout) {
        boolean isExtended = isCandidate.getAsBoolean() && isLeaderless();
        return isExtended ? timeout.add(extensionMillis, TimeUnit.MILLISECONDS) : timeout;
    }

    /** Whether no leader has appended an entry since this node's last candidacy began. */
    private boolean isLeaderless() {
        return lastLogTerm.getAsLong() < campaignTerm;
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }
}

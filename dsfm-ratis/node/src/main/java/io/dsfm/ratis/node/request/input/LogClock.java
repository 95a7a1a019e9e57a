package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.raft.GroupTime;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The time that a leader writes into the log. It follows the wall clock but slews instead of stepping: while the two
 * differ, it runs at half or double speed. Setting the wall clock back therefore stalls no timer, and setting it
 * forward expires no live session, since clients send three keep-alives per session timeout.
 *
 * <p>A follower tracks the leader's time and continues from it after a failover, because two machines' clocks may be
 * hours apart.
 *
 * <p>Threading: any thread.
 *
 * <p>Invariants: while a node leads, its time never decreases. It is never earlier than the time in the log.
 */
public final class LogClock implements GroupTime {

    private static final Logger LOG = LoggerFactory.getLogger(LogClock.class);
    private static final long WARNED_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long a difference must be observed before it is reported. A burst of delayed heartbeats is over sooner. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** A heartbeat or a call that is this much overdue indicates a pause. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier epochNanos;
    private final LongSupplier nanoClock;
    private final LongSupplier loggedNanos;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** Whether there is a time to continue from. */
    private boolean isSet;

    private long timeNanos;
    /** The {@code nanoClock} reading that corresponds to {@code timeNanos}. */
    private long atNanos;
    /** The time in the last heartbeat that was followed, and the {@code nanoClock} reading at its arrival. */
    private long followedNanos = UNKNOWN;

    private long followedAtNanos;
    /** For how long the two clocks have been observed to differ, not counting pauses. */
    private long differingNanos;

    /**
     * Creates the clock.
     *
     * @param epochNanos the wall clock, in nanoseconds since the epoch; may jump
     * @param nanoClock a monotonic clock
     * @param loggedNanos the newest timestamp that this node has executed
     */
    public LogClock(LongSupplier epochNanos, LongSupplier nanoClock, LongSupplier loggedNanos) {
        this.epochNanos = epochNanos;
        this.nanoClock = nanoClock;
        this.loggedNanos = loggedNanos;
    }

    /**
     * The group's time. Call it regularly, also on followers: a jump of the wall clock is detected by comparison with
     * the time elapsed since the last call.
     */
    @Override
    public synchronized long now() {
        long machineNanos = epochNanos.getAsLong();
        long realNanos = nanoClock.getAsLong();
        long passed = isSet ? realNanos - atNanos : 0;
        if (isSet) {
            timeNanos = Math.min(Math.max(machineNanos, timeNanos + passed / 2), timeNanos + 2 * passed);
        } else {
            timeNanos = machineNanos; // the group may have been down for any length of time
            isSet = true;
        }
        timeNanos = Math.max(timeNanos, loggedNanos.getAsLong());
        warnOfDifference(machineNanos - timeNanos, Math.min(passed, PAUSE_NANOS));
        atNanos = realNanos;
        return timeNanos;
    }

    private void warnOfDifference(long aheadNanos, long observedNanos) {
        differingNanos = Math.abs(aheadNanos) > WARNED_NANOS ? differingNanos + observedNanos : 0;
        if (differingNanos >= LASTING_NANOS) {
            boolean isAhead = aheadNanos > 0;
            String text = "this machine's clock is " + TimeUnit.NANOSECONDS.toMillis(Math.abs(aheadNanos)) + " ms "
                    + (isAhead ? "ahead of" : "behind") + " the group's time; check the clocks of all nodes."
                    + " While this node leads, the group's time runs at " + (isAhead ? "double" : "half")
                    + " speed until the two agree";
            warning.log(LOG, Level.WARN, isAhead ? "ahead" : "behind", text);
        }
    }

    @Override
    public synchronized void follow(long leaderNanos) {
        long realNanos = nanoClock.getAsLong();
        // The group's time runs at half speed or faster. If it seems slower, the heartbeat was queued during a pause.
        long slowestNanos = followedNanos + (realNanos - followedAtNanos) / 2;
        if (followedNanos != UNKNOWN && leaderNanos >= followedNanos && leaderNanos < slowestNanos - PAUSE_NANOS) {
            return;
        }
        followedNanos = leaderNanos;
        followedAtNanos = realNanos;
        isSet = true;
        timeNanos = leaderNanos;
        atNanos = nanoClock.getAsLong();
    }
}

package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.node.group.election.DivisionMonitor;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the periodic tick for as long as the Raft division is open.
 *
 * <p>Threading: any thread. Ticks run on the executor's thread, the <i>tick thread</i>.
 */
public final class Ticker {

    public static final long TICK_MILLIS = 20;
    /** One tick in this many is a slow tick, which reports to the leader and runs housekeeping. */
    public static final int SLOW_TICKS = 10;
    /** A leader repeats an unchanged announcement after this many ticks, in case it was lost. */
    public static final int REPEAT_TICKS = 50;
    /** After this many ticks without a leader, the node polls its peers. */
    static final int LEADERLESS_TICKS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(Ticker.class);

    private final ScheduledExecutorService executor;
    private final DivisionMonitor division;
    private final Fatal fatal;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private volatile @Nullable Future<?> ticking;
    private volatile int ticks;

    public Ticker(ScheduledExecutorService executor, DivisionMonitor division, Fatal fatal) {
        this.executor = executor;
        this.division = division;
        this.fatal = fatal;
    }

    /** Starts calling {@code onTick} with the number of each tick. */
    public void start(IntConsumer onTick) {
        ticking = executor.scheduleWithFixedDelay(() -> tick(onTick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    public int ticks() {
        return ticks;
    }

    /** Stops ticking before the log is closed. Incoming messages are still handled. */
    public void stop() {
        Future<?> started = ticking;
        if (started != null) {
            started.cancel(false);
        }
    }

    private void tick(IntConsumer onTick) {
        try {
            if (!division.onTick()) {
                stop();
            } else {
                int tick = ticks + 1;
                ticks = tick;
                onTick.accept(tick);
            }
        } catch (RuntimeException e) {
            warning.log(LOG, Level.WARN, "tick", "periodic coordination with peers failed, will retry: " + e);
            LOG.debug("cause of the failed tick", e);
        } catch (Error e) {
            fatal.onFatal("periodic coordination with peers failed: " + e, e);
            throw e;
        }
    }
}

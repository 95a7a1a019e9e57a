package io.dsfm.demo.fault;

import io.dsfm.demo.load.Gate;
import io.dsfm.demo.load.PhaseRecorder;
import io.dsfm.demo.load.Trader;
import io.dsfm.demo.remote.ClientProcess;
import io.dsfm.ratis.cluster.ClusterException;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Kills and restarts a client process at the scheduled points in the order flow. When a kill is due, the load runs
 * unpaced to fill every stage of the pipeline. The client is killed once it has enough orders in flight and has
 * received a result for an order submitted after the kill became due. The load pauses until the client has restarted.
 *
 * <p>A kill is postponed while a failover is being timed, because the new leader's first result may have to pass
 * through this client. It is never postponed beyond {@link FaultSchedule#latest}.
 *
 * <p>Threading: the submitting thread.
 */
public final class ClientKiller implements Gate {

    private static final long NOT_DUE = -1;

    private final Trader trader;
    private final ClientProcess process;
    private final FaultSchedule schedule;
    private final LongSupplier lastFaultAfter;
    private final int minInFlight;
    private final PhaseRecorder phases;
    private final Consumer<String> events;
    private int kills;
    /** The number of submitted orders when the next kill became due. */
    private long dueSince = NOT_DUE;

    /**
     * Creates the killer.
     *
     * @param trader the trader whose orders the process submits
     * @param lastFaultAfter supplies the number of orders submitted before the last leader fault, or 0
     * @param minInFlight the number of the client's orders that should be in flight at a kill
     * @param events receives progress messages
     */
    public ClientKiller(
            Trader trader,
            ClientProcess process,
            FaultSchedule schedule,
            LongSupplier lastFaultAfter,
            int minInFlight,
            PhaseRecorder phases,
            Consumer<String> events) {
        this.trader = trader;
        this.process = process;
        this.schedule = schedule;
        this.lastFaultAfter = lastFaultAfter;
        this.minInFlight = minInFlight;
        this.phases = phases;
        this.events = events;
    }

    @Override
    public long pass(long submitted) throws InterruptedException {
        if (!schedule.due(kills, submitted)) {
            return 0;
        }
        dueSince = dueSince == NOT_DUE ? submitted : dueSince;
        int inFlight = trader.inFlight();
        boolean isBusy =
                inFlight >= minInFlight && trader.hasResultAfter(Math.max(dueSince, lastFaultAfter.getAsLong()));
        if (!isBusy && submitted < schedule.latest(kills + 1)) {
            return 0;
        }
        kills++;
        dueSince = NOT_DUE;
        return killAndRestart(submitted, inFlight);
    }

    @Override
    public boolean isUrgent() {
        return dueSince != NOT_DUE;
    }

    public int kills() {
        return kills;
    }

    private long killAndRestart(long submitted, int inFlight) throws InterruptedException {
        long start = System.nanoTime();
        events.accept("SIGKILL to client " + trader.clientId() + " (process " + process.pid() + ") after " + submitted
                + " orders, " + inFlight + " of its orders in flight");
        phases.beginRecovery();
        try {
            process.kill();
            int withoutResult = trader.inFlight();
            Trader.Recovery recovery = trader.reconnect();
            long took = System.nanoTime() - start;
            events.accept(String.format(
                    Locale.ROOT,
                    "client %d is back (process %d), %.1f ms later: %d results were in the pipe, %d orders were already"
                            + " executed, %d were resubmitted",
                    trader.clientId(),
                    process.pid(),
                    took / 1e6,
                    inFlight - withoutResult,
                    recovery.executed(),
                    recovery.submittedAgain()));
            return took;
        } catch (IOException | ExecutionException | TimeoutException | IllegalStateException e) {
            throw new ClusterException("client did not restart: clientId=" + trader.clientId() + ", " + e, e);
        } finally {
            phases.endRecovery(System.nanoTime());
        }
    }
}

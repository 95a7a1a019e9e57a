package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Step.Target;
import io.dsfm.ratis.faults.random.Violation.Check;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Remembers when the group was last disturbed, and requires such a cause for every election and failed request. A faulty minority of
 * followers explains no election.
 *
 * <p>Threading: any thread.
 */
final class Disturbances {

    /** How long after its cause an election may end, or a request fail. */
    private static final long AFTERMATH_MILLIS = 3_000;

    /** Half of the shortest election timeout. */
    private static final int FSYNC_MILLIS_MAX = 200;

    private final Plan plan;
    private final Hosts hosts;
    private final Consumer<Violation> report;
    private final AtomicInteger commands = new AtomicInteger();
    private volatile List<String> afflicted = List.of();
    private volatile String leader = "";
    private volatile long electedMillis;

    /** When there was last a cause for an election, and for a late answer. */
    private volatile long leaderDisturbedMillis = Patience.paceMillis();

    private volatile long anyDisturbedMillis = Patience.paceMillis();
    private volatile boolean hasBug;

    Disturbances(Plan plan, Hosts hosts, Consumer<Violation> report) {
        this.plan = plan;
        this.hosts = hosts;
        this.report = report;
    }

    void onAfflicted(List<String> nodes) {
        sample();
        afflicted = nodes;
        sample();
    }

    /** A bug disturbs for the rest of the run. */
    void onBug() {
        hasBug = true;
    }

    /** Runs something that may change the leader, such as a transfer or a restart. */
    <T> T during(Supplier<T> command) {
        commands.incrementAndGet();
        try {
            return command.get();
        } finally {
            sample();
            commands.decrementAndGet();
        }
    }

    /** Call it several times a second. */
    void sample() {
        List<String> absent = hosts.supervised().stream()
                .filter(node -> afflicted.contains(node) || !hosts.isReady(node))
                .toList();
        boolean isLeaderDisturbed = hasBug
                || commands.get() > 0
                || !Patience.isCalm()
                || afflicted.contains(leader)
                || !hosts.running().contains(leader)
                || (!afflicted.isEmpty() && absent.size() > plan.voters() / 2);
        long nowMillis = Patience.paceMillis();
        if (isLeaderDisturbed) {
            leaderDisturbedMillis = nowMillis;
        }
        if (isLeaderDisturbed || !afflicted.isEmpty()) {
            anyDisturbedMillis = nowMillis;
        }
    }

    void onElected(String node, long term) {
        long nowMillis = Patience.paceMillis();
        boolean isExplained = leader.isEmpty()
                || commands.get() > 0
                || leaderDisturbedMillis > electedMillis - AFTERMATH_MILLIS
                || mayHandOver();
        if (!isExplained) {
            report.accept(new Violation(
                    Check.ELECTION, node + " has replaced the healthy leader " + leader + ": term=" + term));
        }
        leader = node;
        electedMillis = nowMillis;
    }

    /** A leader may give way to a node with a faster disk, or with more room. */
    private boolean mayHandOver() {
        return plan.conditions().stream().anyMatch(step -> switch (step.action()) {
            case SLOW_FSYNC, LITTLE_SPACE, LEAK -> step.target() != Target.ALL;
            default -> false;
        });
    }

    /** An input has minutes until its deadline, so no fault of a machine explains its failure. */
    void onInputFailed(Throwable failure) {
        boolean mayFail = hasBug
                || plan.has(Trait.EXPIRY)
                || plan.has(Action.LEAK)
                || (plan.release() != Release.COMMITTED && failure instanceof SessionLostException);
        if (!mayFail) {
            report.accept(new Violation(Check.FAILED_REQUEST, "an input has failed without a cause: " + failure));
        }
    }

    void onQueryFailed(long sentMillis, Throwable failure) {
        boolean mayBeSlow = plan.has(Trait.UNEVEN_MACHINES)
                || plan.has(Action.OVERLOAD)
                || plan.has(Action.BULK_CLIENT)
                || plan.has(Action.SLOW_SNAPSHOTS)
                || plan.amountOf(Action.SLOW_FSYNC) + plan.amountOf(Action.FSYNC_SPIKES) > FSYNC_MILLIS_MAX;
        if (!mayBeSlow && anyDisturbedMillis < sentMillis - AFTERMATH_MILLIS) {
            report.accept(new Violation(Check.FAILED_REQUEST, "a query has failed without a cause: " + failure));
        }
    }
}

package io.dsfm.check.run;

import io.dsfm.check.observed.JvmDefaults;
import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Calls;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.harness.agent.DiskControl;
import io.dsfm.ratis.harness.fault.GroupFaults;
import io.dsfm.ratis.harness.fault.Healer;
import io.dsfm.ratis.harness.fault.WriteGate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts the group and its clients, injects the scheduled faults one at a time, and stops everything again. The first
 * problem that a node reports ends the run, since the group may not survive further faults.
 *
 * <p>Threading: one thread calls {@link #run}, once.
 */
public final class FaultRun {

    /** The calls between two faults. They are counted, so that a slow machine also has state for each fault to strike. */
    private static final int CALM_CALLS = 70;

    private static final int SETTLING_CALLS = 30;
    private static final int SLOW_SYNC_MILLIS = 100;
    private static final int SLOW_DISK_MILLIS = 250;

    private static final Duration CALM_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
    /** How long a group with a problem gets to answer the calls in flight. */
    private static final Duration LAST_REPLIES_TIMEOUT = Duration.ofSeconds(1);

    private final Application application;
    private final Calls calls;
    private final Schedule schedule;
    private final Path directory;
    private final Consumer<String> progress;
    private final WriteGate writes = new WriteGate();
    private final List<Observations.InjectedFault> injected = new ArrayList<>();
    private long originNanos;

    public FaultRun(
            Application application, Calls calls, Schedule schedule, Path directory, Consumer<String> progress) {
        this.application = application;
        this.calls = calls;
        this.schedule = schedule;
        this.directory = directory;
        this.progress = progress;
    }

    public Observations run() throws CommandException, IOException, InterruptedException {
        CallerTokens tokens = new CallerTokens(calls.callers(), directory);
        progress.accept("starting three nodes in " + directory);
        for (int i = 0; i < Schedule.NODES.size(); i++) {
            progress.accept("defaults of " + Schedule.NODES.get(i) + ": " + JvmDefaults.OF_NODES.get(i));
        }
        try (Links links = new Links(Schedule.NODES);
                RealGroup group = RealGroup.start(application, tokens, links, directory)) {
            GroupWatch watch = new GroupWatch(group.cluster());
            boolean isReady = watch.awaitReady(RECOVERY_TIMEOUT);
            // Initial states that differ are a finding, which the replays explain.
            if (!isReady && watch.problems().get(0).kind() != Observations.Problem.Kind.DIVERGENCE) {
                throw CommandException.failed(
                        "the group did not start: " + watch.problems().get(0).summary());
            }
            group.keepWholeLog(watch);
            long initialIndex = watch.snapshotIndex();
            originNanos = System.nanoTime();
            Clients clients = new Clients(calls, group, links, tokens, writes, this::now, schedule.seed());
            List<Observations.InstanceState> instances = List.of();
            Observations.Transfer transfer = null;
            try (clients) {
                clients.start();
                injectAll(group, watch, clients);
                Optional<String> receiver = schedule.snapshotReceiver();
                if (receiver.isPresent() && !watch.hasProblem()) {
                    transfer = transferSnapshot(receiver.get(), initialIndex, group, watch, clients);
                }
                boolean isComplete = clients.finish(watch.hasProblem() ? LAST_REPLIES_TIMEOUT : RECOVERY_TIMEOUT);
                if (!isComplete && !watch.hasProblem()) {
                    watch.report("calls got no reply within " + RECOVERY_TIMEOUT.toSeconds() + " s of the last fault");
                }
                instances = watch.committedStates(clients.lastSequence(), RECOVERY_TIMEOUT);
            }
            return new Observations(
                    clients.columns(),
                    clients.calls(),
                    injected,
                    watch.problems(),
                    instances,
                    group.dataDirectories(),
                    JvmDefaults.OF_NODES,
                    transfer);
        }
    }

    private void injectAll(RealGroup group, GroupWatch watch, Clients clients)
            throws CommandException, IOException, InterruptedException {
        clients.awaitCalls(0, watch::poll, RECOVERY_TIMEOUT);
        for (Schedule.Strike strike : schedule.strikes()) {
            clients.awaitCalls(CALM_CALLS, watch::poll, CALM_TIMEOUT);
            clients.requireGenerating();
            // The fault is a valid test even if another node leads.
            boolean isAsScheduled = !watch.hasProblem() && group.tryLead(strike.leader());
            // The clients must have found the leader, so that the fault strikes calls in flight.
            clients.awaitCalls(SETTLING_CALLS, watch::poll, CALM_TIMEOUT);
            if (!watch.awaitReady(RECOVERY_TIMEOUT)) {
                break;
            }
            String description = strike.describe() + (isAsScheduled ? "" : " (but another node led)");
            progress.accept("fault " + (injected.size() + 1) + " of "
                    + schedule.strikes().size() + ": " + description);
            try {
                endure(strike, description, group, watch, clients);
            } catch (ClusterException e) {
                watch.report(String.valueOf(e.getMessage()));
            }
            if (!watch.awaitReady(RECOVERY_TIMEOUT)) {
                break;
            }
        }
        if (watch.hasProblem()) {
            progress.accept("no more faults, since the group has a problem");
        } else {
            clients.awaitCalls(CALM_CALLS, watch::poll, CALM_TIMEOUT);
        }
    }

    /**
     * Deletes a node's data, so that the leader sends it a snapshot, and then lets it serve calls from that state. Nothing asks
     * the empty node to take a snapshot, so one in its status was transferred. The other nodes keep the whole log for the replays.
     *
     * @param initialIndex that of the snapshots of the initial state, whose transfer would prove nothing
     */
    private Observations.@Nullable Transfer transferSnapshot(
            String receiver, long initialIndex, RealGroup group, GroupWatch watch, Clients clients)
            throws IOException, InterruptedException {
        progress.accept("deleting the data of " + receiver + ", so that it needs a snapshot");
        Schedule.NODES.forEach(group::beginSnapshot);
        group.awaitSnapshots();
        if (!watch.awaitReady(RECOVERY_TIMEOUT)) {
            return null;
        }
        try {
            group.replaceDisk(receiver);
        } catch (ClusterException e) {
            watch.report(String.valueOf(e.getMessage()));
        }
        NodeProcess node = group.cluster().node(receiver);
        OptionalLong index = watch.awaitSnapshot(node, initialIndex, RECOVERY_TIMEOUT);
        if (index.isPresent()) {
            group.tryLead(receiver); // as a follower too, its state is compared at the end
            clients.awaitCalls(CALM_CALLS, watch::poll, CALM_TIMEOUT);
        }
        return new Observations.Transfer(receiver, node.config().dataDirectory(), index);
    }

    /** Injects a fault, lets it last, and heals it. */
    private void endure(Schedule.Strike strike, String description, RealGroup group, GroupWatch watch, Clients clients)
            throws IOException, InterruptedException {
        Deploy deploy = null;
        if (strike.prelude() == Schedule.Prelude.DEPLOY) {
            deploy = Deploy.begin(
                    application.current().classPath().get(0), group.cluster().clientAddresses());
        } else if (strike.prelude() == Schedule.Prelude.SNAPSHOT) {
            group.beginSnapshot(strike.target());
        }
        TimeUnit.MILLISECONDS.sleep(strike.preludeMillis());
        long fromNanos = now();
        try {
            Healer healer = inject(strike, group);
            if (strike.fault() == Fault.ISOLATED_LEADER) {
                // A read can be stale only once the other side has a newer result, so the duration counts from then.
                clients.awaitInput(watch::poll, CALM_TIMEOUT);
            }
            TimeUnit.MILLISECONDS.sleep(strike.durationMillis());
            healer.heal();
        } finally {
            injected.add(new Observations.InjectedFault(strike.fault().label(), description, fromNanos, now()));
        }
        if (deploy != null && watch.awaitReady(RECOVERY_TIMEOUT)) {
            deploy.complete(watch, RECOVERY_TIMEOUT);
        }
    }

    private Healer inject(Schedule.Strike strike, RealGroup group) throws IOException, InterruptedException {
        // Standard error is the check's log meanwhile.
        GroupFaults faults =
                new GroupFaults(group, writes, (event, detail) -> System.err.println(event + " " + detail));
        List<String> target = List.of(strike.target());
        return switch (strike.fault()) {
            case PARTITION -> faults.partition(strike.partition(), false);
            case ISOLATED_LEADER -> {
                faults.idleLeader(Schedule.NODES);
                // With closed links, the others elect a new leader while this one still believes that it leads.
                yield faults.isolate(List.of(strike.leader()), Schedule.NODES, true);
            }
            case KILL -> faults.kill(target);
            case PAUSE -> faults.pause(target);
            case POWER -> cutPower(target, faults);
            case POWER_ALL -> cutPower(Schedule.NODES, faults);
            case SNAPSHOT -> {
                Schedule.NODES.forEach(group::beginSnapshot);
                yield group::awaitSnapshots;
            }
        };
    }

    /** Slows the disks first. Otherwise, hardly any data would be written but not yet synced at the moment of the cut. */
    private static Healer cutPower(List<String> nodes, GroupFaults faults) throws IOException, InterruptedException {
        for (String node : nodes) {
            faults.group().disk(node).set(DiskControl.Fault.SLOW, SLOW_SYNC_MILLIS);
        }
        TimeUnit.MILLISECONDS.sleep(SLOW_DISK_MILLIS);
        Healer restart = faults.cutPower(nodes);
        for (String node : nodes) {
            faults.group().disk(node).set(DiskControl.Fault.NONE, 0);
        }
        return restart;
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }
}

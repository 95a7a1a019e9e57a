package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Step.Family;
import io.dsfm.ratis.faults.random.Step.Target;
import io.dsfm.ratis.peer.MemoryLinks.Cut;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Injects and heals the faults of machines and disks. They may overlap, also on one node.
 *
 * <p>Threading: the run's thread.
 */
final class Nemesis {

    private static final Set<Action> KEEPING_DOWN =
            Set.of(Action.KILL, Action.POWER_CUT, Action.RESTART, Action.RESTART_ALL);
    private static final Set<Action> PARTITIONS = Set.of(Action.PARTITION, Action.ONE_WAY_PARTITION);
    private static final Set<Action> PASSING = Set.of(Action.FULL_DISK, Action.RESTART_ALL);

    private record Fault(Step step, String node) {}

    private final Hosts hosts;
    private final Disturbances disturbances;
    private final Isolation isolation;
    private final Coverage coverage;
    private final List<Fault> faults = new ArrayList<>();
    /** The only node whose files get damaged, so that a quorum stays intact. */
    private @Nullable String damaged;

    private final Set<Action> damage = EnumSet.noneOf(Action.class);

    Nemesis(Hosts hosts, Disturbances disturbances, Isolation isolation, Coverage coverage) {
        this.isolation = isolation;
        this.hosts = hosts;
        this.disturbances = disturbances;
        this.coverage = coverage;
    }

    /** Returns the nodes that a step aims at. Without a leader, any node will do. */
    List<String> targetsOf(Step step) {
        List<String> nodes = new ArrayList<>(hosts.supervised());
        if (step.target() == Target.ALL) {
            return nodes;
        }
        Optional<String> leader = hosts.leader();
        if (step.target() == Target.LEADER && leader.isPresent()) {
            return List.of(leader.get());
        }
        leader.ifPresent(nodes::remove);
        return List.of(nodes.get(new Random(step.dice()).nextInt(nodes.size())));
    }

    void inject(Step step) {
        List<String> nodes = targetsOf(step);
        coverage.note(step + " hits " + nodes);
        if (step.action().isDamage()) {
            damage(step, damaged == null ? nodes.get(0) : damaged);
            return;
        }
        if (step.action() == Action.FAILED_READ) {
            nodes.forEach(node -> hosts.disk(node).failNextRead(step));
        }
        boolean isAnyRunning = nodes.stream().anyMatch(hosts.running()::contains);
        nodes.forEach(node -> faults.add(new Fault(step, node)));
        apply();
        switch (step.action()) {
            case KILL -> hosts.crash(nodes);
            case POWER_CUT ->
                hosts.crash(nodes).forEach(node -> hosts.disk(node).onPowerCut(new Random(step.dice())));
            case RESTART, RESTART_ALL -> nodes.forEach(hosts::shutDown);
            default -> {}
        }
        if (isAnyRunning && step.action().family == Family.MACHINE) {
            coverage.onEffect(step);
        }
    }

    /** Partitions these nodes from all others until they are healed. Clients can still reach them. */
    void cutOff(List<String> nodes) {
        Step partition = new Step(0, Step.ON_RECOVERY, Action.PARTITION, Target.FOLLOWER, 0, 0, null);
        coverage.note("cutting off " + nodes);
        nodes.forEach(node -> faults.add(new Fault(partition, node)));
        apply();
    }

    private void damage(Step step, String node) {
        damaged = node;
        damage.add(step.action());
        disturbances.onAfflicted(afflicted());
        if (step.action() == Action.FLIPPED_BIT) {
            flipBits(step, node);
        } else if (hosts.running().contains(node)) {
            hosts.disk(node).onLost();
            hosts.crash(List.of(node));
            coverage.onEffect(step);
        }
    }

    private void flipBits(Step step, String node) {
        try {
            coverage.note("flipped on " + node + ": " + hosts.disk(node).flipBits(new Random(step.dice())));
            coverage.onEffect(step);
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            coverage.note("a file was deleted before its damage: " + e);
        }
    }

    void healDue(long nowMillis) {
        heal(fault -> fault.step.atMillis() + fault.step.lastsMillis() <= nowMillis);
    }

    /** Heals all but this many nodes, of which a damaged one is the first. */
    void healAllBut(int nodes) {
        heal(fault -> PASSING.contains(fault.step.action()));
        List<String> kept = afflicted().stream().limit(nodes).toList();
        heal(fault -> !kept.contains(fault.node));
    }

    /** Once all other nodes are up, a damaged one repairs itself, so it counts as healthy again. */
    void expectRejoin() {
        damage.clear();
        damaged = null;
        disturbances.onAfflicted(afflicted());
    }

    /** The nodes on which the group cannot rely. */
    List<String> afflicted() {
        return Stream.concat(Stream.ofNullable(damaged), faults.stream().map(Fault::node))
                .distinct()
                .toList();
    }

    List<String> faultsOf(String node) {
        Stream<Action> suffered = node.equals(damaged) ? damage.stream() : Stream.empty();
        return Stream.concat(suffered, stepsOn(node).stream().map(Step::action))
                .distinct()
                .map(Step::name)
                .toList();
    }

    private void heal(Predicate<Fault> isHealed) {
        if (faults.removeIf(isHealed)) {
            apply();
            coverage.note("healed all but " + afflicted());
        }
    }

    private List<Step> stepsOn(String node) {
        return faults.stream()
                .filter(fault -> fault.node.equals(node))
                .map(Fault::step)
                .toList();
    }

    private void apply() {
        disturbances.onAfflicted(afflicted());
        hosts.all().forEach(node -> hosts.disk(node).set(stepsOn(node)));
        hosts.holdDown(faults.stream()
                .filter(fault -> KEEPING_DOWN.contains(fault.step.action()))
                .map(Fault::node)
                .collect(Collectors.toSet()));
        List<String> endpoints =
                Stream.concat(hosts.all().stream(), Stream.of(Clients.ENDPOINT)).toList();
        List<String> cutOff = faults.stream()
                .filter(fault -> PARTITIONS.contains(fault.step.action()))
                .map(Fault::node)
                .toList();
        isolation.keepOnly(cutOff);
        synchronized (hosts.links()) {
            for (String from : endpoints) {
                for (String to : endpoints) {
                    if (!from.equals(to) && faults.stream().anyMatch(fault -> cuts(fault, from, to))) {
                        hosts.links().cut(from, to, Cut.SILENT);
                    } else {
                        hosts.links().heal(from, to);
                    }
                }
            }
        }
        isolation.add(cutOff);
    }

    /** Clients can still reach a node behind a one-way partition, and behind half of the full ones. */
    private static boolean cuts(Fault fault, String from, String to) {
        boolean touches = from.equals(fault.node) || to.equals(fault.node);
        boolean isBetweenNodes = !from.equals(Clients.ENDPOINT) && !to.equals(Clients.ENDPOINT);
        boolean isHeads = fault.step.dice() > 0;
        return switch (fault.step.action()) {
            case PAUSE -> touches;
            case PARTITION -> touches && (isBetweenNodes || isHeads);
            case ONE_WAY_PARTITION -> isBetweenNodes && fault.node.equals(isHeads ? from : to);
            default -> false;
        };
    }
}

package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Step.Target;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Begins and ends a plan's conditions.
 *
 * <p>Threading: the run's thread.
 */
final class Conditions implements AutoCloseable {

    private final Hosts hosts;
    private final Nemesis nemesis;
    private final Clients clients;
    private final Bugs bugs;
    private final LongLinks links;
    private final Coverage coverage;
    private final Map<Step, Runnable> ends = new LinkedHashMap<>();
    private @Nullable HeavyLoad overload;

    Conditions(Hosts hosts, Nemesis nemesis, Clients clients, Bugs bugs, LongLinks links, Coverage coverage) {
        this.hosts = hosts;
        this.nemesis = nemesis;
        this.clients = clients;
        this.bugs = bugs;
        this.links = links;
        this.coverage = coverage;
    }

    /** Returns the nodes that it affects. */
    List<String> begin(Step step) {
        List<String> nodes = step.target() == Target.ALL ? hosts.all() : nemesis.targetsOf(step);
        coverage.note(step + " begins on " + nodes);
        coverage.onEffect(step);
        ends.put(step, begin(step.action(), step.amount(), nodes));
        return nodes;
    }

    /** Returns what ends the condition. */
    private Runnable begin(Action condition, int amount, List<String> nodes) {
        Duration time = Duration.ofMillis(amount);
        List<Disk> disks = nodes.stream().map(hosts::disk).toList();
        return switch (condition) {
            case OVERLOAD -> {
                overload = HeavyLoad.overload(clients, amount);
                yield beginLoad(overload, HeavyLoad.OVERLOAD_CALL);
            }
            case BULK_CLIENT -> beginLoad(HeavyLoad.bulk(clients, amount), HeavyLoad.BULK_CALL);
            case LEAK -> {
                bugs.leak.begin(nodes.get(0), amount);
                yield bugs.leak::end;
            }
            case SLOW_SNAPSHOTS -> set(value -> bugs.pace.snapshot = value, time, Duration.ZERO);
            case SLOW_FSYNC -> set(value -> disks.forEach(disk -> disk.fsync = value), time, Duration.ZERO);
            case FSYNC_SPIKES -> set(value -> disks.forEach(disk -> disk.spike = value), time, Duration.ZERO);
            case LITTLE_SPACE ->
                set(value -> disks.forEach(disk -> disk.freeBytesMax = value), (long) amount << 20, Long.MAX_VALUE);
            case LONG_LINKS -> set(value -> links.delay = value, time, Duration.ZERO);
            default -> throw new IllegalArgumentException("not a condition: " + condition);
        };
    }

    private Runnable beginLoad(HeavyLoad load, Duration call) {
        bugs.pace.costlyCall = call;
        return () -> {
            load.stop();
            bugs.pace.costlyCall = Duration.ZERO;
        };
    }

    private static <T> Runnable set(Consumer<T> setter, T during, T after) {
        setter.accept(during);
        return () -> setter.accept(after);
    }

    long answeredInOverload() {
        return overload == null ? 0 : overload.answered();
    }

    void end(Predicate<Action> isEnded) {
        for (Step step : List.copyOf(ends.keySet())) {
            if (isEnded.test(step.action())) {
                coverage.note(step + " ends");
                ends.remove(step).run();
            }
        }
    }

    @Override
    public void close() {
        end(condition -> true);
    }
}

package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.config.NodeConfig.Release;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Everything that a seed decides. Thread scheduling decides the rest, so a seed repeats a schedule, but not an execution. */
record Plan(long seed, Layout layout, String policy, Release release, int voters, Set<Trait> traits, List<Step> steps) {

    static final long SCHEDULE_MILLIS = 5_000;

    /** A property of the group, the application, the load or the operator, and the percentage of seeds that have it. */
    enum Trait {
        SERVICE(20),
        FREEZABLE(50),
        REVERTIBLE(50),
        /** Every digest takes several milliseconds, as with a large state. */
        SLOW_DIGEST(35),
        /** The first leader's machine is much faster than the others. */
        UNEVEN_MACHINES(35),
        FREQUENT_SNAPSHOTS(60),
        SHORT_RETENTION(25),
        TRUST_EARLIEST(10),
        /** Enough bytes to pass through the log's caches and queues. */
        LARGE_INPUTS(10),
        /** The permanent faults last long enough for backoffs to grow. */
        LONG_AFTERMATH(30),
        NEW_SESSIONS(50),
        KEYS(50),
        TIMERS(50),
        QUERIES(50),
        /** Inputs that show a wrong state occur during the schedule, and not only after it. */
        PROBES(30),
        PRIVATE_EVENTS(50),
        /** The operator revokes a wrong result instead of keeping it. */
        REVOKES(50);

        final int percent;

        Trait(int percent) {
            this.percent = percent;
        }
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean has(Step.Action action) {
        return steps.stream().anyMatch(step -> step.action() == action);
    }

    List<String> founders() {
        return IntStream.rangeClosed(1, voters).mapToObj(number -> "n" + number).toList();
    }

    /** The node that a member change adds. */
    String newcomer() {
        return "n" + (voters + 1);
    }

    List<Bug> bugs() {
        return steps.stream().map(Step::bug).filter(Objects::nonNull).toList();
    }

    boolean isFaulty(String node, String variant) {
        return bugs().stream().anyMatch(bug -> bug.isHarmful() && bug.affects(node, variant));
    }

    Plan keeping(Predicate<Step> isKept) {
        return new Plan(
                seed,
                layout,
                policy,
                release,
                voters,
                traits,
                steps.stream().filter(isKept).toList());
    }

    @Override
    public String toString() {
        return "layout %d, %s, %s, %d voters, %s"
                .formatted(
                        layout.number(),
                        policy,
                        Step.name(release),
                        voters,
                        traits.stream().map(Step::name).toList());
    }
}

package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.config.NodeConfig.Release;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Everything that a seed decides. Thread scheduling decides the rest, so a seed repeats a schedule, but not an execution. */
record Plan(long seed, Layout layout, String policy, Release release, int voters, Set<Trait> traits, List<Step> steps) {

    static final long SCHEDULE_MILLIS = 5_000;

    /** A property of the group, the application, the load or the operator, and the percentage of seeds that have it. */
    enum Trait {
        /** Layout 1 with correct code, three voters and no changed setting, which is what most users run. */
        DEFAULTS(33),
        SERVICE(15),
        FREEZABLE(50),
        REVERTIBLE(50),
        /** Every digest takes several milliseconds, as with a large state. */
        SLOW_DIGEST(35),
        /** The leader's machine is much faster than the others, at the start and at the end of the schedule. */
        UNEVEN_MACHINES(25),
        /** The slow ones among uneven machines cannot keep up with the load. */
        LAGGING_FOLLOWERS(50),
        FREQUENT_SNAPSHOTS(60),
        /** The log is soon compacted behind a snapshot, but has hardly any preallocated space. */
        SMALL_SEGMENTS(70),
        SHORT_RETENTION(20),
        TRUST_EARLIEST(10),
        /** Enough bytes to pass through the log's caches and queues. */
        LARGE_INPUTS(4),
        /** Some replies and answers are large. */
        LARGE_OUTPUTS(15),
        /** The first subscribers take their time, and have the smallest window. */
        SLOW_SUBSCRIBERS(25),
        /** Sessions and idempotency keys expire within seconds. */
        EXPIRY(15),
        /** All nodes restart before the faulty ones could catch up. */
        RESTARTS_UNHEALED(30),
        /** The permanent faults last long enough for backoffs to grow. */
        LONG_AFTERMATH(50),
        /** Most faults strike while an input is in the log, but has no result yet. */
        STRIKES_MID_CALL(80),
        NEW_SESSIONS(50),
        KEYS(50),
        TIMERS(50),
        QUERIES(50),
        /** Inputs that show a wrong state occur all the time, and not only after the cold restart. */
        PROBES(50),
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

    List<Step> conditions() {
        return steps.stream().filter(step -> step.atMillis() == Step.FROM_START).toList();
    }

    /** Returns the amount of a condition, or 0 if the plan does not have it. */
    int amountOf(Step.Action condition) {
        return conditions().stream()
                .filter(step -> step.action() == condition)
                .mapToInt(Step::amount)
                .max()
                .orElse(0);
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

    /** The nodes that have the bug in any of their instances. */
    List<String> nodesOf(Bug bug) {
        return Stream.concat(founders().stream(), Stream.of(newcomer()))
                .filter(node -> layout.variantsOn(node).stream().anyMatch(variant -> bug.affects(node, variant)))
                .toList();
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

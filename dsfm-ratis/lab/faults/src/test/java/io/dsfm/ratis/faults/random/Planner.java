package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.faults.random.Bug.Symptom;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Step.Family;
import io.dsfm.ratis.faults.random.Step.Target;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Draws a {@link Plan}. A seed first enables a few kinds of step, and then uses only those, so that they meet each other often.
 *
 * <p>Source: Groce et al., "Swarm Testing" (ISSTA 2012).
 */
final class Planner {

    private static final List<Action> PERMANENT =
            List.of(Action.KILL, Action.KILL, Action.PAUSE, Action.PARTITION, Action.ONE_WAY_PARTITION);

    private final SplittableRandom random;
    private final List<Step> steps = new ArrayList<>();
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Layout layout;

    private Planner(long seed) {
        random = new SplittableRandom(seed);
        // The layouts that promise the most get the most seeds.
        layout = chance(50)
                ? pick(List.of(Layout.PAIR_AGREE, Layout.SPREAD_MAJORITY, Layout.TRIPLE_AGREE))
                : pick(List.of(Layout.values()));
    }

    static Plan draw(long seed) {
        return new Planner(seed).plan(seed);
    }

    private Plan plan(long seed) {
        Release release = chance(70) ? Release.COMMITTED : pick(List.of(Release.COVERED, Release.LOCAL));
        Stream.of(Trait.values()).filter(trait -> chance(trait.percent)).forEach(traits::add);
        List<Bug> bugs = chance(62) ? drawBugs() : List.of();
        long bugMillis = random.nextLong(Plan.SCHEDULE_MILLIS / 2);
        for (Bug bug : bugs) {
            add(bugMillis, Action.BUG, Target.ALL, 0, bug);
            bugMillis += chance(60) ? 0 : random.nextLong(Plan.SCHEDULE_MILLIS / 2);
        }

        Set<Action> enabled = EnumSet.noneOf(Action.class);
        enable(enabled, Family.MACHINE, 70);
        enable(enabled, Family.OPERATOR, 45);
        if (enable(enabled, Family.DISK, bugs.isEmpty() ? 75 : 15) && chance(50)) {
            traits.add(Trait.LARGE_INPUTS);
        }
        // Damage cannot be healed, so the group must be able to spare that node, also after a crash of the others.
        if (release != Release.COMMITTED || !Promise.of(layout, bugs).sparesNodes()) {
            enabled.remove(Action.FLIPPED_BIT);
        }
        enabled.forEach(this::schedule);
        if (chance(70)) {
            Action last = enabled.contains(Action.HUNG_DISK) ? Action.HUNG_DISK : pick(PERMANENT);
            add(Step.ON_RECOVERY, last, chance(75) ? Target.LEADER : Target.FOLLOWER, 0, null);
        }
        if (!layout.policies.contains("earliest")) {
            traits.remove(Trait.TRUST_EARLIEST); // it would waive what these layouts promise
        }
        steps.sort(Comparator.comparingLong(Step::atMillis));
        return new Plan(seed, layout, pick(layout.policies), release, chance(88) ? 3 : 5, traits, List.copyOf(steps));
    }

    private boolean enable(Set<Action> enabled, Family family, int percent) {
        List<Action> actions = Stream.of(Action.values())
                .filter(action -> action.family == family)
                .toList();
        boolean isEnabled = chance(percent);
        if (isEnabled) {
            do {
                enabled.add(pick(actions));
            } while (chance(family == Family.OPERATOR ? 65 : 35));
        }
        return isEnabled;
    }

    /** A kind of step mostly keeps its target, so that some seeds never disturb the leader, and others always do. */
    private void schedule(Action action) {
        Target usual = targetOf(action);
        int count = action == Action.RESTART_ALL ? 1 : random.nextInt(1, 4);
        for (int i = 0; i < count; i++) {
            boolean lasts = action.family != Family.OPERATOR && action != Action.FLIPPED_BIT;
            Target target = chance(85) ? usual : targetOf(action);
            boolean isBrief = target == Target.ALL || action == Action.FULL_DISK || chance(50);
            long lastsMillis = lasts ? random.nextLong(100, isBrief ? 1_200 : 6_000) : 0;
            add(random.nextLong(Plan.SCHEDULE_MILLIS), action, target, lastsMillis, null);
        }
    }

    private Target targetOf(Action action) {
        return switch (action) {
            case RESTART_ALL -> Target.ALL;
            case KILL, POWER_CUT, FULL_DISK, SNAPSHOT -> pick(List.of(Target.values()));
            default -> chance(55) ? Target.LEADER : Target.FOLLOWER;
        };
    }

    private List<Bug> drawBugs() {
        List<String> variants = Stream.of("n1", "n2", "n3")
                .flatMap(node -> layout.variantsOn(node).stream())
                .distinct()
                .toList();
        String owner = layout.hasOneVariant() && chance(50) ? "n" + random.nextInt(1, 4) : pick(variants);
        Bug first = drawBug(owner);
        boolean leavesState = first.isInInput() && first.isHarmful() && first.harm() != Bug.Harm.WRONG_STATE;
        if (variants.size() == 3 && leavesState && chance(35)) {
            // Each input still has two correct outputs, because it has at most one mark.
            String other = variants.get((variants.indexOf(owner) + 1) % variants.size());
            return List.of(first, new Bug(other, Bug.EXECUTE, first.symptom(), false));
        }
        return chance(15) ? List.of(first, drawBug(owner)) : List.of(first);
    }

    private Bug drawBug(String owner) {
        if (chance(58)) {
            return new Bug(owner, Bug.EXECUTE, pick(List.of(Symptom.values())), chance(40));
        }
        if (chance(45)) {
            String method = chance(50) ? "writeSnapshot" : pick(Bug.WITH_RESULT);
            return new Bug(owner, needing(method), Symptom.WRONG, chance(70));
        }
        String method = pick(chance(60) ? Bug.WITH_RESULT : Bug.WITHOUT_RESULT);
        return new Bug(
                owner, needing(method), pick(List.of(Symptom.THROWING, Symptom.HANGING, Symptom.SLOW)), chance(50));
    }

    /** Enables what it takes for a node to call the method. */
    private String needing(String method) {
        switch (method) {
            case "onTimer" -> traits.add(Trait.TIMERS);
            case "query" -> traits.add(Trait.QUERIES);
            case "mark", "revertTo", "forgetBefore" -> traits.add(Trait.REVERTIBLE);
            case "writeSnapshot", "restoreSnapshot" -> traits.add(Trait.FREQUENT_SNAPSHOTS);
            case "freeze", "release" -> traits.addAll(List.of(Trait.FREEZABLE, Trait.FREQUENT_SNAPSHOTS));
            case "takeOver" -> {
                traits.add(Trait.SERVICE);
                schedule(Action.DEPLOY);
            }
            case "onActiveVersion" -> schedule(Action.DEPLOY);
            default -> {}
        }
        return method;
    }

    private void add(long atMillis, Action action, Target target, long lastsMillis, @Nullable Bug bug) {
        steps.add(new Step(steps.size() + 1, atMillis, action, target, lastsMillis, random.nextLong(), bug));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}

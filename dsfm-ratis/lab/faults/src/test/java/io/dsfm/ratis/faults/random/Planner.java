package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.faults.random.Bug.Symptom;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Promise.Remedy;
import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.faults.random.Step.Family;
import io.dsfm.ratis.faults.random.Step.Target;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Draws a {@link Plan}. A seed first enables a few kinds of step, and then uses only those, so that they meet each other often.
 * Every change here gives all seeds other plans, including those of the sample in CI.
 *
 * <p>Source: Groce et al., "Swarm Testing" (ISSTA 2012).
 */
final class Planner {

    private static final List<Action> OUTAGES =
            List.of(Action.KILL, Action.KILL, Action.PAUSE, Action.PARTITION, Action.ONE_WAY_PARTITION);

    /** What damage or a full disk does depends on the file that it hits, so these need more tries. */
    private static final List<Action> DISK_FAULTS = Stream.concat(
                    Family.DISK.actions().stream(),
                    Stream.of(Action.FLIPPED_BIT, Action.FLIPPED_BIT, Action.FULL_DISK, Action.LOST_DISK))
            .toList();

    /** The traits that need other settings than the defaults. */
    private static final Set<Trait> SETTINGS = Set.of(
            Trait.FREQUENT_SNAPSHOTS, Trait.SMALL_SEGMENTS, Trait.SHORT_RETENTION, Trait.TRUST_EARLIEST, Trait.EXPIRY);

    /** The percentage of the seeds that have each condition. */
    private static final Map<Action, Integer> CONDITIONS = new EnumMap<>(Map.of(
            Action.OVERLOAD, 5,
            Action.BULK_CLIENT, 6,
            Action.SLOW_SNAPSHOTS, 8,
            Action.LEAK, 4,
            Action.SLOW_FSYNC, 18,
            Action.FSYNC_SPIKES, 10,
            Action.LITTLE_SPACE, 8,
            Action.LONG_LINKS, 20));

    /** Any operator may take these steps. The others need an occasion. */
    private static final List<Action> ROUTINE =
            List.of(Action.SNAPSHOT, Action.TRANSFER, Action.MEMBER_CHANGE, Action.DEPLOY, Action.BACKUP);

    /**
     * The part of the node that a seed stresses most, and its percentage of the seeds. A focus makes the faults and traits likely
     * that reach this part. If all were drawn independently, five of them would hardly ever meet.
     */
    private enum Focus {
        OUTPUTS(20),
        STATE(22),
        SPEED(6),
        ANY_METHOD(10),
        DISKS(20),
        MACHINES(18),
        /** No fault and no command, so nothing may happen. */
        NOTHING(4);

        final int percent;

        Focus(int percent) {
            this.percent = percent;
        }

        boolean hasBugs() {
            return this != DISKS && this != MACHINES && this != NOTHING;
        }
    }

    private final SplittableRandom random;
    private final List<Step> steps = new ArrayList<>();
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final Set<Action> enabled = EnumSet.noneOf(Action.class);
    private final boolean hasDefaults;
    private final Focus focus;
    private final Layout layout;

    private Planner(long seed) {
        random = new SplittableRandom(seed);
        hasDefaults = chance(Trait.DEFAULTS.percent);
        focus = pick(Stream.of(Focus.values())
                .filter(each -> !hasDefaults || !each.hasBugs())
                .flatMap(each -> Collections.nCopies(each.percent, each).stream())
                .toList());
        layout = hasDefaults ? Layout.SINGLE : drawLayout();
    }

    private Layout drawLayout() {
        // This layout has no instance to spare, so each result depends on the recovery of one that errs or lags.
        if ((focus == Focus.OUTPUTS || focus == Focus.SPEED) && chance(25)) {
            return Layout.PAIR_AGREE;
        }
        // In this one, every snapshot that a node sends goes to another variant.
        if (focus == Focus.STATE && chance(20)) {
            return Layout.SPREAD_MAJORITY;
        }
        // The layouts that promise the most get the most faulty variants.
        return pick(focus.hasBugs() && chance(65) ? Layout.COMPARING : List.of(Layout.values()));
    }

    static Plan draw(long seed) {
        return new Planner(seed).plan(seed);
    }

    private Plan plan(long seed) {
        Release release = hasDefaults || chance(focus == Focus.MACHINES ? 50 : 80)
                ? Release.COMMITTED
                : pick(List.of(Release.COVERED, Release.LOCAL));
        drawTraits();
        List<Bug> bugs = drawBugs();
        scheduleBugs(bugs);
        if (focus != Focus.NOTHING) {
            enableActions(Promise.of(layout, bugs), release);
        }
        enabled.forEach(this::schedule);
        boolean mayChangeLate =
                (focus == Focus.MACHINES || focus == Focus.DISKS) && !enabled.contains(Action.MEMBER_CHANGE);
        boolean changesLate = mayChangeLate && !hasDefaults && chance(45);
        if (changesLate || chance(lastFaultPercent())) {
            Action last = enabled.contains(Action.HUNG_DISK) ? Action.HUNG_DISK : pick(OUTAGES);
            add(Step.ON_RECOVERY, last, chance(80) ? Target.LEADER : Target.FOLLOWER, 0, null);
        }
        if (changesLate) {
            scheduleLateMemberChange();
        }
        drawConditions();
        steps.sort(Comparator.comparingLong(Step::atMillis));
        if (hasDefaults) {
            traits.add(Trait.DEFAULTS);
            traits.removeAll(SETTINGS);
        }
        // While one of three voters is away, the leader refuses to change the others.
        int voters = changesLate || (!hasDefaults && chance(6)) ? 5 : 3;
        return new Plan(seed, layout, pick(layout.policies), release, voters, traits, List.copyOf(steps));
    }

    private void drawConditions() {
        CONDITIONS.forEach((condition, percent) -> {
            if (chance(percent)) {
                add(Step.FROM_START, condition, targetOf(condition), 0, null);
            }
        });
    }

    /** A fault on recovery takes the place of one that would have stayed from the schedule. */
    private int lastFaultPercent() {
        return switch (focus) {
            case OUTPUTS -> 85;
            case DISKS, SPEED -> 25;
            case NOTHING -> 0;
            default -> 50;
        };
    }

    private void drawTraits() {
        Map<Trait, Integer> percents = switch (focus) {
            case OUTPUTS -> Map.of(Trait.UNEVEN_MACHINES, 75, Trait.FREEZABLE, 75);
            // A wrong state does harm if it stays hidden, and is copied.
            case STATE ->
                Map.of(Trait.FREQUENT_SNAPSHOTS, 90, Trait.SLOW_DIGEST, 85, Trait.PROBES, 10, Trait.FREEZABLE, 10);
            // Only the inputs that stay in the log are read and executed again.
            case SPEED, DISKS -> Map.of(Trait.FREQUENT_SNAPSHOTS, 25, Trait.SMALL_SEGMENTS, 25);
            case ANY_METHOD, NOTHING -> Map.of(Trait.SERVICE, 35);
            case MACHINES -> Map.of(Trait.SERVICE, 35, Trait.UNEVEN_MACHINES, 40);
        };
        for (Trait trait : Trait.values()) {
            if (trait != Trait.DEFAULTS && chance(percents.getOrDefault(trait, trait.percent))) {
                traits.add(trait);
            }
        }
        if (!layout.policies.contains("earliest")) {
            traits.remove(Trait.TRUST_EARLIEST); // it would waive what these layouts promise
        }
    }

    private List<Bug> drawBugs() {
        if (!focus.hasBugs()) {
            return List.of();
        }
        List<String> variants = Stream.of("n1", "n2", "n3")
                .flatMap(node -> layout.variantsOn(node).stream())
                .distinct()
                .toList();
        String owner = layout.hasOneVariant() && chance(50) ? "n" + random.nextInt(1, 4) : pick(variants);
        Bug first = switch (focus) {
            case OUTPUTS -> bugInOutputs(owner);
            case STATE -> bugInState(owner);
            case SPEED -> new Bug(owner, Bug.EXECUTE, Symptom.SLOW, chance(25));
            default -> bugInAnyMethod(owner);
        };
        // Each input still has two correct outputs, because it has at most one mark. But a hung instance is never
        // rebuilt.
        if (focus == Focus.OUTPUTS && variants.size() == 3 && first.symptom() != Symptom.HANGING && chance(25)) {
            String other = variants.get((variants.indexOf(owner) + 1) % variants.size());
            return List.of(first, new Bug(other, Bug.EXECUTE, first.symptom(), false));
        }
        return chance(10) ? List.of(first, bugInAnyMethod(owner)) : List.of(first);
    }

    private Bug bugInOutputs(String owner) {
        Symptom symptom = chance(35) ? Symptom.WRONG : pick(List.of(Symptom.WRONG, Symptom.THROWING, Symptom.HANGING));
        return new Bug(owner, Bug.EXECUTE, symptom, chance(50));
    }

    private Bug bugInState(String owner) {
        if (chance(55)) {
            return new Bug(owner, Bug.EXECUTE, Symptom.CORRUPTING, chance(30));
        }
        String method = chance(70) ? "writeSnapshot" : pick(List.of("restoreSnapshot", "digest"));
        return new Bug(owner, method, Symptom.WRONG, chance(80));
    }

    private Bug bugInAnyMethod(String owner) {
        String method = pick(chance(70) ? Bug.WITH_RESULT : Bug.WITHOUT_RESULT);
        boolean isWrong = Bug.WITH_RESULT.contains(method) && chance(25);
        Symptom symptom = isWrong ? Symptom.WRONG : pick(List.of(Symptom.THROWING, Symptom.HANGING, Symptom.SLOW));
        return new Bug(owner, method, symptom, chance(50));
    }

    private void scheduleBugs(List<Bug> bugs) {
        long atMillis = random.nextLong(Plan.SCHEDULE_MILLIS / 8, Plan.SCHEDULE_MILLIS * 2 / 3);
        for (Bug bug : bugs) {
            // A bug in a snapshot that only later states trigger follows some good snapshots.
            boolean isLate = bug.isInInput() || (bug.method().equals("writeSnapshot") && chance(50));
            add(isLate ? atMillis : atMillis / 4, Action.BUG, Target.ALL, 0, bug);
            provoke(bug.method());
            atMillis += chance(60) ? 0 : random.nextLong(Plan.SCHEDULE_MILLIS / 3);
        }
    }

    /** Enables what it takes for a node to call the method. */
    private void provoke(String method) {
        switch (method) {
            case "onTimer" -> traits.add(Trait.TIMERS);
            case "query" -> traits.add(Trait.QUERIES);
            case "mark", "revertTo", "forgetBefore" -> {
                traits.add(Trait.REVERTIBLE);
                enabled.add(Action.PARTITION);
            }
            case "writeSnapshot" -> traits.add(Trait.FREQUENT_SNAPSHOTS);
            case "create", "close", "restoreSnapshot" -> {
                traits.add(Trait.FREQUENT_SNAPSHOTS);
                enabled.add(Action.RESTART);
            }
            case "freeze", "release" -> traits.addAll(List.of(Trait.FREEZABLE, Trait.FREQUENT_SNAPSHOTS));
            case "state", "plan", "takeOver", "warnings" -> {
                traits.add(Trait.SERVICE);
                enabled.add(Action.DEPLOY);
            }
            case "onActiveVersion", "hasBackgroundWork" -> enabled.add(Action.DEPLOY);
            default -> {}
        }
    }

    private void enableActions(Promise promise, Release release) {
        boolean isOnMachines = focus == Focus.MACHINES;
        enable(Family.MACHINE.actions(), isOnMachines ? 100 : 45, isOnMachines ? 65 : 35);
        if (chance(isOnMachines || focus == Focus.DISKS ? 25 : 5)) {
            enabled.add(Action.POWER_CUT);
        }
        enable(ROUTINE, isOnMachines ? 80 : 35, 50);
        enable(DISK_FAULTS, focus == Focus.DISKS ? 100 : 10, 25);
        if (promise.remedy() == Remedy.SKIP && chance(50)) {
            enabled.add(Action.SKIP);
        }
        if (promise.remedy() == Remedy.DECISION && chance(30)) {
            enabled.add(Action.SETTLE);
        }
        // A repair needs the other nodes, so the group must be able to spare that node, also after a crash of the
        // others.
        if (release != Release.COMMITTED || !promise.sparesNodes()) {
            enabled.removeIf(Action::isDamage);
        }
    }

    private void enable(List<Action> actions, int firstPercent, int anotherPercent) {
        for (int percent = firstPercent; chance(percent); percent = anotherPercent) {
            enabled.add(pick(actions));
        }
    }

    private void schedule(Action action) {
        switch (action) {
            case DEPLOY -> scheduleDeploy();
            case FLIPPED_BIT -> scheduleFlippedBits();
            case LOST_DISK -> scheduleLostDisk();
            case MEMBER_CHANGE, RESTART_ALL -> schedule(action, 1);
            default -> schedule(action, random.nextInt(1, 4));
        }
    }

    /** A kind of step mostly keeps its target, so that some seeds never disturb the leader, and others always do. */
    private void schedule(Action action, int count) {
        Target usual = targetOf(action);
        for (int i = 0; i < count; i++) {
            boolean lasts = action.family != Family.OPERATOR && !action.isDamage();
            Target target = chance(85) ? usual : targetOf(action);
            boolean isBrief = (target == Target.ALL && action.family == Family.MACHINE) || chance(50);
            long lastsMillis = lasts ? random.nextLong(100, isBrief ? 1_200 : 6_000) : 0;
            add(random.nextLong(Plan.SCHEDULE_MILLIS), action, target, lastsMillis, null);
        }
    }

    private void scheduleDeploy() {
        long atMillis = random.nextLong(Plan.SCHEDULE_MILLIS * 3 / 4);
        add(atMillis, Action.DEPLOY, Target.ALL, 0, null);
        if (chance(60)) {
            add(random.nextLong(atMillis, Plan.SCHEDULE_MILLIS), Action.ROLLBACK, Target.ALL, 0, null);
        }
    }

    /** A lost disk matters if it had one of only two copies, and if the group soon needs that node's vote. */
    private void scheduleLostDisk() {
        long atMillis = random.nextLong(Plan.SCHEDULE_MILLIS / 4, Plan.SCHEDULE_MILLIS * 3 / 4);
        add(atMillis, Action.LOST_DISK, targetOf(Action.LOST_DISK), 0, null);
        if (chance(70)) {
            long awayMillis = random.nextLong(atMillis);
            add(awayMillis, pick(OUTAGES), Target.FOLLOWER, atMillis - awayMillis + random.nextLong(1_000), null);
        }
        if (chance(70)) {
            Action crash = pick(List.of(Action.KILL, Action.POWER_CUT));
            Target target = chance(50) ? Target.LEADER : Target.ALL;
            add(atMillis + random.nextLong(Plan.SCHEDULE_MILLIS / 4), crash, target, random.nextLong(100, 1_200), null);
        }
    }

    /** A node that is away during a change must learn of it later, from the log or with a snapshot. */
    private void scheduleLateMemberChange() {
        add(Step.ON_RECOVERY, Action.MEMBER_CHANGE, targetOf(Action.MEMBER_CHANGE), 0, null);
        if (chance(80)) {
            traits.addAll(List.of(Trait.FREQUENT_SNAPSHOTS, Trait.SMALL_SEGMENTS));
        }
    }

    /** Damage shows only when the file is read: at a restart, or for a follower that lags by more than the caches hold. */
    private void scheduleFlippedBits() {
        Target target = targetOf(Action.FLIPPED_BIT);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            add(random.nextLong(Plan.SCHEDULE_MILLIS / 3, Plan.SCHEDULE_MILLIS), Action.FLIPPED_BIT, target, 0, null);
        }
        if (chance(70)) {
            traits.add(Trait.LARGE_INPUTS);
            add(random.nextLong(Plan.SCHEDULE_MILLIS / 5), pick(OUTAGES), Target.FOLLOWER, Plan.SCHEDULE_MILLIS, null);
        }
    }

    private Target targetOf(Action action) {
        return switch (action) {
            case RESTART_ALL, OVERLOAD, BULK_CLIENT, SLOW_SNAPSHOTS, LONG_LINKS -> Target.ALL;
            // Replicas store the same data, so their disks tend to fill up together.
            case FULL_DISK, LITTLE_SPACE -> chance(35) ? Target.ALL : pick(List.of(Target.values()));
            case SLOW_FSYNC -> chance(35) ? Target.ALL : pick(List.of(Target.LEADER, Target.FOLLOWER, Target.LEADER));
            case KILL, POWER_CUT, SNAPSHOT, FSYNC_SPIKES -> pick(List.of(Target.values()));
            default -> chance(60) ? Target.LEADER : Target.FOLLOWER;
        };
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

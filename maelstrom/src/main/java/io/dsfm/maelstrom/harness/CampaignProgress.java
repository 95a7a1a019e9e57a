package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.harness.fault.FaultKind.Group;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the fault group for the next test of a campaign: the one furthest from its goal, counting both finished tests
 * and an estimate for running ones.
 *
 * <p>Threading: one thread.
 */
final class CampaignProgress {

    private final CampaignGoal goal;
    private final List<RunResult> results = new ArrayList<>();
    private final Map<Group, Integer> runningTests = new EnumMap<>(Group.class);
    private final Map<Group, Integer> ended = new EnumMap<>(Group.class);

    CampaignProgress(CampaignGoal goal) {
        this.goal = goal;
    }

    /**
     * Registers a new test and returns its fault group, or null if the running tests are expected to reach the goal.
     */
    @Nullable
    Group begin() {
        Group next = null;
        double least = 1;
        for (Group group : Group.values()) {
            double share = goal.of(group) == 0 ? 1 : expected(group) / goal.of(group);
            if (share < least) {
                least = share;
                next = group;
            }
        }
        if (next != null) {
            runningTests.merge(next, 1, Integer::sum);
        }
        return next;
    }

    private double expected(Group group) {
        int running = runningTests.getOrDefault(group, 0);
        int tests = ended.getOrDefault(group, 0);
        int done = done(group);
        if (running == 0) {
            return done;
        }
        return tests == 0 ? goal.of(group) : done + (double) running * done / tests;
    }

    void end(Group group, RunResult result) {
        runningTests.merge(group, -1, Integer::sum);
        ended.merge(group, 1, Integer::sum);
        results.add(result);
    }

    /** The faults injected so far. Process faults count by the processes that were killed. */
    int done(Group group) {
        if (group == Group.PROCESSES) {
            return results.stream().mapToInt(RunResult::killed).sum();
        }
        return results.stream()
                .flatMap(result -> result.faults().entrySet().stream())
                .filter(fault -> fault.getKey().group() == group)
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    String summary() {
        List<String> parts = new ArrayList<>();
        for (Group group : Group.values()) {
            String name = group == Group.PROCESSES ? "kills" : group.name().toLowerCase(Locale.ROOT);
            parts.add(name + " " + done(group) + "/" + goal.of(group));
        }
        return String.join(", ", parts);
    }

    List<RunResult> results() {
        return List.copyOf(results);
    }
}

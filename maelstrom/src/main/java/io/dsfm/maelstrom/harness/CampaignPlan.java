package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.net.NetworkOptions;
import io.dsfm.ratis.harness.fault.ShuffledCycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Generates the tests of a campaign from its seed. Each test focuses on one group of faults, and has snapshots overlap them.
 * All nodes run at release
 * level {@code committed}.
 *
 * <p>Threading: one thread at a time.
 */
final class CampaignPlan {

    /** Each list includes faults of other groups, so that no group is tested only in isolation. */
    private static final Map<FaultKind.Group, List<FaultKind>> FAULTS = Map.of(
            FaultKind.Group.PROCESSES,
            List.of(
                    FaultKind.KILL,
                    FaultKind.RESTART_ALL,
                    FaultKind.KILL,
                    FaultKind.RESTART_ALL,
                    FaultKind.PAUSE,
                    FaultKind.CLOSED_LINKS,
                    FaultKind.CLOCK),
            FaultKind.Group.LINKS,
            List.of(
                    FaultKind.PARTITION,
                    FaultKind.PARTITION,
                    FaultKind.CLOSED_LINKS,
                    FaultKind.ISOLATED_LEADER,
                    FaultKind.ISOLATED_LEADER,
                    FaultKind.SLOW_LINK,
                    FaultKind.FLAPPING_LINK,
                    FaultKind.KILL),
            FaultKind.Group.DISKS,
            List.of(
                    FaultKind.DISK_FULL,
                    FaultKind.DISK_SLOW,
                    FaultKind.DISK_ERROR,
                    FaultKind.DISK_LOST,
                    FaultKind.TORN_WRITE,
                    FaultKind.BIT_FLIP,
                    FaultKind.POWER_ALL),
            FaultKind.Group.CLOCKS,
            List.of(FaultKind.CLOCK, FaultKind.CLOCK, FaultKind.PARTITION, FaultKind.KILL),
            FaultKind.Group.MEMBERS,
            List.of(
                    FaultKind.MEMBERSHIP,
                    FaultKind.MEMBERSHIP,
                    FaultKind.MEMBERSHIP,
                    FaultKind.MEMBERSHIP,
                    FaultKind.ISOLATED_LEADER,
                    FaultKind.PARTITION,
                    FaultKind.CLOSED_LINKS,
                    FaultKind.KILL,
                    FaultKind.PAUSE));

    private static final List<String> WORKLOADS = List.of(
            "lin-kv",
            "lin-kv",
            "txn-list-append",
            "txn-list-append",
            "kafka",
            "txn-rw-register",
            "g-set",
            "pn-counter");

    private static final List<Integer> NODE_COUNTS = List.of(3, 3, 3, 5);

    private final Random seeds;
    private final ShuffledCycle<String> workloads;
    private final ShuffledCycle<Integer> nodeCounts;

    CampaignPlan(long seed) {
        Random random = new Random(seed);
        this.seeds = new Random(random.nextLong());
        this.workloads = new ShuffledCycle<>(WORKLOADS, random);
        this.nodeCounts = new ShuffledCycle<>(NODE_COUNTS, random);
    }

    RunOptions next(FaultKind.Group group, Series series) {
        int nodes = nodeCounts.draw();
        List<FaultKind> faults = new ArrayList<>(FAULTS.get(group));
        faults.add(FaultKind.SNAPSHOT);
        return series.test(workloads.draw(), nodes, NetworkOptions.PERFECT, faults, "committed", seeds);
    }
}

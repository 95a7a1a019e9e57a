package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.harness.fault.FaultKind;
import java.util.List;
import java.util.Map;

/**
 * Fault counts: either the target of a campaign or its progress so far.
 *
 * @param kills processes killed
 * @param linkFaults partitions, slow links and flapping links
 * @param diskFaults disk failures, losses and corruptions
 * @param clockJumps clock jumps
 * @param memberChanges membership changes
 */
record CampaignGoal(int kills, int linkFaults, int diskFaults, int clockJumps, int memberChanges) {

    CampaignGoal {
        for (int each : List.of(kills, linkFaults, diskFaults, clockJumps, memberChanges)) {
            if (each < 0) {
                throw new IllegalArgumentException("invalid number of faults: " + each + ", accepted: 0 or more");
            }
        }
    }

    /** The faults injected by these tests. */
    static CampaignGoal of(List<RunResult> results) {
        return new CampaignGoal(
                results.stream().mapToInt(RunResult::killed).sum(),
                count(results, FaultKind.Group.LINKS),
                count(results, FaultKind.Group.DISKS),
                count(results, FaultKind.Group.CLOCKS),
                count(results, FaultKind.Group.MEMBERS));
    }

    private static int count(List<RunResult> results, FaultKind.Group group) {
        return results.stream()
                .flatMap(result -> result.faults().entrySet().stream())
                .filter(fault -> fault.getKey().group() == group)
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    int of(FaultKind.Group group) {
        return switch (group) {
            case PROCESSES -> kills;
            case LINKS -> linkFaults;
            case DISKS -> diskFaults;
            case CLOCKS -> clockJumps;
            case MEMBERS -> memberChanges;
        };
    }
}

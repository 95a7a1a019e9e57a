package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.harness.fault.FaultKind;
import java.util.List;

/**
 * The number of faults that a campaign must inject.
 *
 * @param linkFaults partitions, slow links and flapping links
 * @param diskFaults disk failures, losses and corruptions
 */
record CampaignGoal(int kills, int linkFaults, int diskFaults, int clockJumps, int memberChanges) {

    CampaignGoal {
        for (int each : List.of(kills, linkFaults, diskFaults, clockJumps, memberChanges)) {
            if (each < 0) {
                throw new IllegalArgumentException("invalid number of faults: " + each + ", accepted: 0 or more");
            }
        }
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

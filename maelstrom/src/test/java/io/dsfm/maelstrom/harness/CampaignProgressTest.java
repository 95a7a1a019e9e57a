package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.fault.FaultKind.Group;
import io.dsfm.maelstrom.harness.net.NetworkCounts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CampaignProgressTest {

    @Test
    void eachGroupIsTriedOnceBeforeAnyIsTriedAgain() {
        CampaignProgress progress = new CampaignProgress(new CampaignGoal(10, 10, 10, 10, 10));
        assertThat(progress.begin()).isEqualTo(Group.PROCESSES);
        assertThat(progress.begin()).isEqualTo(Group.LINKS);
        assertThat(progress.begin()).isEqualTo(Group.DISKS);
        assertThat(progress.begin()).isEqualTo(Group.CLOCKS);
        assertThat(progress.begin()).isEqualTo(Group.MEMBERS);
        assertThat(progress.begin()).isNull();
    }

    @Test
    void goesOnWithWhatIsFurthestFromItsGoalAsFarAsTestsUnderWayLeaveIt() {
        CampaignProgress progress = new CampaignProgress(new CampaignGoal(0, 10, 4, 0, 0));
        progress.begin();
        progress.begin();
        progress.end(Group.LINKS, result(FaultKind.PARTITION, 5));
        progress.end(Group.DISKS, result(FaultKind.DISK_LOST, 1));
        assertThat(progress.begin()).isEqualTo(Group.DISKS);
        assertThat(progress.begin()).isEqualTo(Group.LINKS);
        assertThat(progress.begin()).isEqualTo(Group.DISKS);
        assertThat(progress.begin()).isEqualTo(Group.DISKS);
        assertThat(progress.begin()).isNull();
        progress.end(Group.LINKS, result(FaultKind.SLOW_LINK, 0));
        assertThat(progress.begin()).isEqualTo(Group.LINKS);
    }

    @Test
    void nothingIsToBeDoneWithoutAGoal() {
        assertThat(new CampaignProgress(new CampaignGoal(0, 0, 0, 0, 0)).begin())
                .isNull();
    }

    private static RunResult result(FaultKind kind, int count) {
        return new RunResult(
                TestRuns.options("lin-kv", Path.of("node"), Path.of("store"), kind),
                RunResult.Outcome.VALID,
                "",
                Path.of("run"),
                "maelstrom/run",
                Map.of(),
                1,
                Map.of(kind, count),
                Elections.UNKNOWN,
                0,
                Outage.NONE,
                new NetworkCounts(0, 0, 0, 0, 0, 0, 0),
                false);
    }
}

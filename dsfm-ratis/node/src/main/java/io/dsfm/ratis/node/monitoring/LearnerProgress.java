package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.SnapshotProtocol;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.stored.snapshot.SnapshotTransfers;
import java.util.Locale;

/**
 * Describes on the leader how a new member is catching up, for {@code dsfm member}.
 *
 * <p>Threading: any thread; nothing blocks.
 */
public record LearnerProgress(
        FollowerTracker followers, SnapshotProtocol polls, SnapshotTransfers transfers, Execution execution) {

    public CommandProgress of(String node) {
        CommandProgress.Builder progress = CommandProgress.newBuilder();
        long sentBytes = transfers.advancingBytes(node);
        if (followers.isRestoring(node)) {
            progress.setActivity("waiting for " + node + " to load the snapshot");
        } else if (sentBytes > 0) {
            progress.setActivity(
                    String.format(Locale.ROOT, "sending a snapshot to %s: %,d MB", node, sentBytes / 1_000_000));
        } else {
            long behind = Math.max(0, execution.feed().committed().index() - polls.executedIndex(node));
            progress.setActivity(
                            String.format(Locale.ROOT, "waiting for %s to catch up: %,d entries behind", node, behind))
                    .setRemaining(behind);
        }
        return progress.build();
    }
}

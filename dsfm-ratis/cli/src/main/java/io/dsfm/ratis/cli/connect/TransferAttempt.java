package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.proto.RefusalCause;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.wire.ReleasedTexts;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to transfer leadership. The leader accepts no inputs from the start of a transfer until the target has
 * caught up, so the first attempts request it only for a target that keeps up closely. A slow or distant target may never
 * do so. Later attempts therefore leave the decision to the leader, which tolerates more lag.
 *
 * @param isTooEarly whether the target is still catching up. No client was held up, so the attempt can be repeated.
 */
public record TransferAttempt(NodeAnswer<Void> answer, boolean isTooEarly) {

    /** How far the target may lag. Under load, a follower is never exactly as far as its leader. */
    private static final long LAG_MILLIS_MAX = 250;

    /** These take longer than the lag that the leader tolerates, so by then it refuses a target that is stuck. */
    private static final int STRICT_ATTEMPTS = 8;

    /** The leader alone judges a target that does not answer within this fraction of the deadline. */
    private static final int STATUS_TIMEOUT_DIVISOR = 4;

    public static TransferAttempt make(GroupOptions group, NodeAddress leader, NodeAddress target, int earlierAttempts)
            throws ConfigException, InterruptedException {
        long index = requiredIndex(status(group, leader), target.node());
        Status reached = status(group, target);
        if (isBehind(reached, index) && isStrict(group, earlierAttempts)) {
            Thread.sleep(LAG_MILLIS_MAX);
            reached = status(group, target);
        }
        if (isBehind(reached, index) && isStrict(group, earlierAttempts)) {
            String reason = target.node() + " is lagging behind the released results: appliedIndex="
                    + reached.getAppliedIndex() + ", releasedIndex=" + index;
            return new TransferAttempt(new NodeAnswer<>(leader, null, reason, ExitCode.FAILED), true);
        }

        NodeAnswer<Void> answer = NodeRequests.ask(leader, group, client -> client.transfer(target.node()));
        RefusalCause cause = ReleasedTexts.causeOfTransfer(answer.refusal());
        boolean isConnecting = cause == RefusalCause.TARGET_NOT_CONNECTED && reached != null;
        return new TransferAttempt(answer, cause == RefusalCause.TARGET_BEHIND || isConnecting);
    }

    /** Leaves half of the deadline for the transfer, and for the command's later steps. */
    private static boolean isStrict(GroupOptions group, int earlierAttempts) {
        return earlierAttempts < STRICT_ATTEMPTS
                && group.left().compareTo(group.deadline().dividedBy(2)) > 0;
    }

    /** Returns null if the node does not answer soon. */
    public static @Nullable Status status(GroupOptions group, NodeAddress node) throws ConfigException {
        return NodeRequests.ask(node, group, group.deadline().dividedBy(STATUS_TIMEOUT_DIVISOR), NodeClient::glance)
                .value();
    }

    /** Returns the index that the target must have executed, or 0 if waiting would not help. */
    private static long requiredIndex(@Nullable Status leader, String target) {
        if (leader == null) {
            return 0;
        }
        boolean lacksVote = leader.getMembersList().stream()
                .anyMatch(member -> member.getNode().equals(target) && !member.getVotes());
        return lacksVote ? 0 : Math.min(leader.getReleasedIndex(), leader.getAppliedIndex());
    }

    private static boolean isBehind(@Nullable Status target, long index) {
        if (target == null) {
            return false;
        }
        // The applied index skips entries without inputs.
        long executedIndex = Math.max(target.getAppliedIndex(), target.getExecutedAll() ? target.getLastLogIndex() : 0);
        return executedIndex < index;
    }
}

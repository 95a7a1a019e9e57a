package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.ElectionControl;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;

/**
 * Lets one founder of a new group campaign at once, since there is no leader to wait for. It is the founder with the lowest
 * directory id, so that votes do not split. If it fails, the election timeouts apply as usual.
 *
 * <p>A node with lengthened election timeouts keeps them, because they may be meant to let another node win.
 *
 * <p>Threading: the tick thread.
 */
public final class FirstElection {
    /** The other founders refuse the pre-vote until they participate too, which takes them a few ticks. */
    private static final int TICKS_MAX = 20;

    private int ticksLeft;

    /** Called when this node has bootstrapped the group. {@code founders} are directory ids. */
    public void onFounded(long directoryId, Set<Long> founders, NodeConfig.Timeouts timeouts) {
        boolean isFirst = founders.size() > 1 && Collections.min(founders) == directoryId;
        boolean isPatient = timeouts.electionMax().compareTo(NodeConfig.Timeouts.DEFAULT.electionMax()) > 0;
        ticksLeft = isFirst && !isPatient ? TICKS_MAX : 0;
    }

    /** Called on each tick on which this node may campaign. */
    public void onTick(ElectionControl elections) throws IOException {
        if (ticksLeft > 0) {
            ticksLeft--;
            elections.expireFirstTimeout();
        }
    }
}

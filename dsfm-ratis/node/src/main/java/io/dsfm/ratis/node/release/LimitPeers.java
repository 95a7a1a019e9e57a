package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.LimitVote;
import io.dsfm.ratis.core.MachineCall;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The other nodes, as the {@link LimitAgent} needs them. Any thread may call; nothing blocks. */
public interface LimitPeers {

    String self();

    List<String> voters();

    /** The voters, learners and observers. */
    List<String> members();

    /** Whether this node belongs to its group, and knows of no member that would ignore a vote. */
    boolean canVote();

    /** Returns the members to which this node, as the leader that appended the call, has never been able to send it. */
    Set<String> unreached(MachineCall call);

    CompletableFuture<LimitVote.Report> ask(String member, MachineCall call);
}

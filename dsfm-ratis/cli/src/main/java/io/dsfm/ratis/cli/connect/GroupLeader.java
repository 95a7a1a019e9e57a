package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the leader of a group.
 *
 * <p>Threading: the main thread.
 */
public final class GroupLeader {

    public static final long PAUSE_MILLIS = 100;
    /** Refusals from a node that is no longer the leader, or not ready yet. */
    private static final List<RefusalReason> TRANSIENT = List.of(RefusalReason.NOT_LEADER, RefusalReason.BUSY);

    private GroupLeader() {}

    /** Returns the node that claims leadership in the highest term. */
    public static Optional<NodeAnswer<Status>> find(List<NodeAnswer<Status>> answers) {
        return answers.stream()
                .filter(GroupLeader::isLeader)
                .max(Comparator.comparingLong(answer -> answer.value().getTerm()));
    }

    static boolean isLeader(NodeAnswer<Status> answer) {
        return answer.value() != null && answer.value().getRole().equals("LEADER");
    }

    /**
     * Polls the nodes, and the members that they report, until one of them is the leader.
     *
     * @param first the statuses already fetched
     * @return the statuses from the round that found a leader
     */
    public static List<NodeAnswer<Status>> await(GroupOptions group, List<NodeAnswer<Status>> first) throws Exception {
        List<NodeAnswer<Status>> states = first;
        while (find(states).isEmpty()) {
            NodeRequests.requireAnyAnswer(states);
            List<NodeAddress> members = states.stream().map(NodeAnswer::address).toList();
            if (isOver(group)) {
                throw CommandException.unreachable("the group has no leader: nodes=" + members);
            }
            Thread.sleep(PAUSE_MILLIS);
            states = NodeRequests.statusOfAll(members, group, group.deadline(), NodeClient::glance);
        }
        // A stale node with another group id cannot lead, and need not block the command.
        GroupIds.requireOne(states.stream().filter(GroupLeader::isLeader).toList());
        group.rememberMembers(NodeRequests.currentMembers(states));
        return states;
    }

    /** Returns the leader and its status, waiting out an election if necessary. */
    public static NodeAnswer<Status> await(GroupOptions group) throws Exception {
        return find(await(group, NodeRequests.glanceAtAll(group))).orElseThrow();
    }

    /** Returns the leader's status, waiting out an election if necessary. */
    public static Status status(GroupOptions group) throws Exception {
        return Objects.requireNonNull(await(group).value());
    }

    /** Returns the leader's status once it has executed the log that it has now, and so runs the active version. */
    public static Status awaitReady(GroupOptions group) throws Exception {
        Status leader = status(group);
        long lastIndex = leader.getLastLogIndex();
        while (!hasExecuted(leader, lastIndex)) {
            if (isOver(group)) {
                throw CommandException.unreachable("the leader is still executing its log: node=" + leader.getNode());
            }
            Thread.sleep(PAUSE_MILLIS);
            leader = status(group);
            lastIndex = Math.min(lastIndex, leader.getLastLogIndex()); // a new leader's log may be shorter
        }
        return leader;
    }

    /** A busy leader may never have executed all, and an idle one's applied index skips entries without inputs. */
    static boolean hasExecuted(Status leader, long index) {
        boolean isTooOldToTell = !leader.hasReady();
        return leader.getLeaderReady()
                && (isTooOldToTell || leader.getExecutedAll() || leader.getAppliedIndex() >= index);
    }

    public static List<NodeAddress> members(Status leader) throws CommandException {
        if (leader.getMembersCount() == 0) {
            throw CommandException.failed(
                    "the leader runs an older version that does not report its members: node=" + leader.getNode());
        }
        return leader.getMembersList().stream().map(NodeAddress::of).toList();
    }

    /** Whether a refused request should be retried after looking up the leader again. */
    public static boolean isTransient(NodeAnswer<?> answer) {
        return TRANSIENT.contains(answer.refusal().getReason());
    }

    /** Whether the deadline leaves no time for another attempt. */
    public static boolean isOver(GroupOptions group) {
        return group.left().toMillis() <= PAUSE_MILLIS;
    }
}

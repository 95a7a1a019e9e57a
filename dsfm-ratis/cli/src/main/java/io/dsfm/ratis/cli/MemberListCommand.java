package io.dsfm.ratis.cli;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code dsfm member list}: shows the members of a group. */
@Command(
        name = "list",
        description = {
            "Lists the members of a group, as known to its leader.",
            "VOTE is 'yes' for a voter, 'no' for a learner and 'never' for an observer. BEHIND is the number of results by which a node lags behind the leader."
        })
final class MemberListCommand extends GroupCommand {

    private static final String NONE = "-";

    @Override
    public Integer call() throws Exception {
        Status leader = GroupLeader.status(group);
        List<NodeAddress> nodes = GroupLeader.members(leader);
        List<NodeAnswer<Status>> answers = NodeRequests.ask(nodes, group, NodeClient::glance);
        TextTable table = new TextTable("NODE", "VOTE", "RAFT-ADDRESS", "CLIENT-ADDRESS", "ROLE", ">BEHIND");
        for (int i = 0; i < nodes.size(); i++) {
            add(table, leader.getMembers(i), answers.get(i).value(), leader.getReleasedSequence());
        }
        table.lines().forEach(this::print);
        if (leader.getVotersChanging()) {
            print("The set of voters is changing; meanwhile results are released only when committed.");
        }
        return ExitCode.OK.code();
    }

    private static void add(TextTable table, MemberStatus member, @Nullable Status status, long released) {
        table.add(
                member.getNode(),
                member.getVotes() ? "yes" : member.getObserver() ? "never" : "no",
                member.getRaftAddress(),
                member.getClientAddress(),
                status == null ? "unreachable" : status.getRole().toLowerCase(Locale.ROOT),
                status == null ? NONE : Math.max(0, released - status.getReleasedSequence()));
    }
}

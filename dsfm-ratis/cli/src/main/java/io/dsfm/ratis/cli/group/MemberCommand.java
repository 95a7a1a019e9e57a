package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "member",
        description = "Lists or changes the members of a running group, one node at a time.",
        subcommands = {
            MemberCommand.ListMembers.class,
            MemberCommand.Add.class,
            MemberCommand.Promote.class,
            MemberCommand.SetAddresses.class,
            MemberCommand.Remove.class,
            MemberCommand.Replace.class
        })
public final class MemberCommand extends DsfmCommand {

    /** Called when no subcommand was given. */
    @Override
    public Integer call() {
        throw usageError("a command is missing: accepted: "
                + String.join(", ", spec.subcommands().keySet()));
    }

    @Command(
            name = "list",
            description = {
                "Lists the members of a group, as known to its leader.",
                "VOTE is 'yes' for a voter, 'no' for a learner and 'never' for an observer. BEHIND is the number of results by which a node lags behind the leader."
            })
    static final class ListMembers extends GroupCommand {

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

        private static String vote(MemberStatus member) {
            if (member.getVotes()) {
                return "yes";
            }
            return member.getObserver() ? "never" : "no";
        }

        private static void add(TextTable table, MemberStatus member, @Nullable Status status, long released) {
            table.add(
                    member.getNode(),
                    vote(member),
                    member.getRaftAddress(),
                    member.getClientAddress(),
                    status == null ? "unreachable" : status.getRole().toLowerCase(Locale.ROOT),
                    status == null ? "-" : Math.max(0, released - status.getReleasedSequence()));
        }
    }

    abstract static class OfMember extends GroupCommand {
        @Parameters(paramLabel = "NODE", description = "The node id.")
        String node;
    }

    @Command(
            name = "add",
            description = {
                "Adds a node as a learner or observer.",
                "Start the node with 'dsfm node --join' first. The command returns once the node has replicated the log. A learner does not vote until 'dsfm member promote'.",
                "The command waits as long as the node makes progress. The change continues even if the command times out."
            })
    static final class Add extends OfMember {

        @Mixin
        private MemberAddresses addresses;

        @Option(
                names = "--observer",
                description =
                        "Add a permanent non-voting member, which serves queries and the result stream and never delays a commit.")
        private boolean isObserver;

        @Override
        public Integer call() throws Exception {
            Optional<MemberStatus> before = new MemberSteps(group).add(node, addresses, isObserver);
            boolean votes = before.map(MemberStatus::getVotes).orElse(false);
            print(node + " is " + (before.isPresent() ? "already " : "") + role(votes));
            return ExitCode.OK.code();
        }

        private String role(boolean votes) {
            if (isObserver) {
                return "an observer";
            }
            return votes ? "a voter" : "a learner; 'dsfm member promote " + node + "' makes it a voter";
        }
    }

    @Command(name = "promote", description = "Promotes a learner to voter, as soon as it has caught up.")
    static final class Promote extends OfMember {

        @Override
        public Integer call() throws Exception {
            boolean isChanged = new MemberSteps(group).promote(node);
            print(node + (isChanged ? " is now a voter" : " is already a voter"));
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "set",
            description = {
                "Changes the addresses of a member.",
                "First put the new addresses in the node's own configuration and restart it."
            })
    static final class SetAddresses extends OfMember {

        @Option(names = "--raft-address", paramLabel = "HOST:PORT", description = "The new address for other nodes.")
        private @Nullable HostPort raft;

        @Option(names = "--client-address", paramLabel = "HOST:PORT", description = "The new address for clients.")
        private @Nullable HostPort client;

        @Option(
                names = "--http-address",
                paramLabel = "HOST:PORT",
                description = "The new address for the live page and monitoring.")
        private @Nullable HostPort http;

        @Override
        public Integer call() throws Exception {
            if (raft == null && client == null && http == null) {
                throw usageError(
                        "nothing to change: give at least one of --raft-address, --client-address and --http-address");
            }
            boolean isChanged = new MemberSteps(group).set(node, raft, client, http);
            print("the addresses of " + node + (isChanged ? " are updated" : " are already up to date"));
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a node from the group, whether or not it is running.",
                "If the node is the leader, leadership is transferred first. Its data is left in place; delete the data before adding the node again.",
                "Repeating a removal succeeds. An id that the leader does not remember as a member is an error."
            })
    static final class Remove extends OfMember {

        @Override
        public Integer call() throws Exception {
            MemberSteps steps = new MemberSteps(group);
            if (steps.remove(node)) {
                print(node + " is no longer a member");
            } else if (GroupLeader.status(group).getFormerMembersList().contains(node)) {
                print("nothing to do: " + node + " is not a member; the members are "
                        + MemberSteps.names(steps.members()));
            } else { // a script with a mistyped id must not go on to stop a node that is still a member
                throw CommandException.failed("no such member (already removed, or never added): node=" + node
                        + ", accepted: " + MemberSteps.names(steps.members()));
            }
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replaces a member with a new node.",
                "Start the new node with 'dsfm node --join' first. The command adds it, promotes it and removes the old node. If the old node is unreachable, it is removed before the promotion, or first of all if the new node has its address.",
                "If the command is interrupted, run it again to resume."
            })
    static final class Replace extends GroupCommand {

        @Parameters(index = "0", paramLabel = "OLD", description = "The id of the node to remove, running or not.")
        private String old;

        @Parameters(index = "1", paramLabel = "NEW", description = "The id of the new node.")
        private String node;

        @Mixin
        private MemberAddresses addresses;

        @Override
        public Integer call() throws Exception {
            boolean isChanged = new MemberSteps(group).replace(old, node, addresses);
            print(
                    isChanged
                            ? node + " has replaced " + old
                            : "nothing to do: " + old + " is not a member, and " + node + " already is");
            return ExitCode.OK.code();
        }
    }
}

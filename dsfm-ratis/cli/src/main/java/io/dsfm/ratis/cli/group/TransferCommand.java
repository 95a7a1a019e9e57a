package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupWait;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.connect.TransferAttempt;
import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.wire.ReleasedTexts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "transfer", description = "Transfers leadership to a node, and waits until that node leads.")
public final class TransferCommand extends GroupCommand {

    @Parameters(paramLabel = "NODE", description = "The id of the new leader.")
    private String node;

    @Override
    public Integer call() throws Exception {
        List<NodeAnswer<Status>> states = NodeRequests.glanceAtAll(group);
        NodeAddress target = NodeRequests.member(NodeRequests.currentMembers(states), node);
        NodeAddress leader = awaitLeader(states);
        if (leader.node().equals(target.node())) {
            print(node + " is already the leader");
            return finish(target, states);
        }
        GroupWait wait = new GroupWait(group, err());
        for (int attempts = 0; ; attempts++) {
            TransferAttempt attempt = TransferAttempt.make(group, leader, target, attempts);
            NodeAnswer<Void> answer = attempt.answer();
            if (attempt.isTooEarly()) {
                if (wait.pause(answer.reason())) {
                    continue;
                }
                throw failure(leader, target, answer, "; to wait longer for it, raise --deadline");
            }
            if (!answer.isOk()) {
                states = NodeRequests.glanceAtAll(group);
            }
            if (answer.isOk() || isLeading(target, states)) {
                print(node + " is now the leader, replacing " + leader.node());
                return finish(target, states);
            }
            if (GroupLeader.isOver(group) || isLeading(leader, states)) {
                throw failure(leader, target, answer, unreachableHint(target, states));
            }
            // Another election intervened.
            leader = awaitLeader(states);
            if (leader.node().equals(target.node())) {
                print(node + " is now the leader");
                return finish(target, states);
            }
        }
    }

    /** Warns if the new leader cannot serve. It may not have ruled yet on a dispute that the nodes have reported before. */
    private int finish(NodeAddress leader, List<NodeAnswer<Status>> before) throws Exception {
        Status now = TransferAttempt.status(group, leader);
        if (now != null) {
            Stream<Status> predecessor = NodeAnswer.values(before)
                    .filter(status ->
                            status.getLeaderReady() && status.getReleasedSequence() >= now.getReleasedSequence())
                    .filter(TransferCommand::holdsResults);
            Optional<Status> waiting =
                    now.getCaretaker() || holdsResults(now) ? Optional.of(now) : predecessor.findAny();
            waiting.ifPresent(status -> printError("warning: the group does not serve yet; " + status.getNode()
                    + " reports: " + status.getReadyReason()));
        }
        return ExitCode.OK.code();
    }

    private static boolean holdsResults(Status status) {
        return WaitReason.of(ReleasedTexts.waitReason(status)).mayNeedDecision();
    }

    private static CommandException failure(
            NodeAddress leader, NodeAddress target, NodeAnswer<Void> answer, String hint) {
        return new CommandException(
                answer.exitCode(),
                "leadership transfer failed: from=" + leader + ", to=" + target + ", reason=" + answer.reason() + hint);
    }

    private static boolean isLeading(NodeAddress leader, List<NodeAnswer<Status>> states) {
        return GroupLeader.find(states)
                .map(found -> found.address().node().equals(leader.node()))
                .orElse(false);
    }

    private NodeAddress awaitLeader(List<NodeAnswer<Status>> first) throws Exception {
        return GroupLeader.find(GroupLeader.await(group, first)).orElseThrow().address();
    }

    /** Returns a hint if the target is also unreachable for this command, which is the likely cause. */
    private static String unreachableHint(NodeAddress target, List<NodeAnswer<Status>> states) {
        return states.stream()
                .filter(state -> state.value() == null && state.address().equals(target))
                .map(state -> "; " + target.node() + " does not answer: " + state.reason())
                .findFirst()
                .orElse("");
    }
}

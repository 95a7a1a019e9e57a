package io.dsfm.ratis.cli;

import io.dsfm.ratis.proto.MemberStatus;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dsfm member add}: adds a learner or observer. */
@Command(
        name = "add",
        description = {
            "Adds a node as a learner or observer.",
            "Start the node with 'dsfm node --join' first. The command returns once the node has replicated the log. A learner does not vote until 'dsfm member promote'.",
            "The command waits as long as the node makes progress. The change continues even if the command times out."
        })
final class MemberAddCommand extends GroupCommand {

    @Parameters(paramLabel = "NODE", description = "The node id.")
    private String node;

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
        print(node + " is " + (before.isPresent() ? "already " : "")
                + (isObserver
                        ? "an observer"
                        : votes ? "a voter" : "a learner; 'dsfm member promote " + node + "' makes it a voter"));
        return ExitCode.OK.code();
    }
}

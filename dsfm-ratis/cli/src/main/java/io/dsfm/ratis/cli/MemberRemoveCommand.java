package io.dsfm.ratis.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dsfm member remove}: removes a member. */
@Command(
        name = "remove",
        description = {
            "Removes a node from the group, whether or not it is running.",
            "If the node is the leader, leadership is transferred first. Its data is left in place; delete the data before adding the node again.",
            "Succeeds, and changes nothing, if the node is not a member."
        })
final class MemberRemoveCommand extends GroupCommand {

    @Parameters(paramLabel = "NODE", description = "The node id.")
    private String node;

    @Override
    public Integer call() throws Exception {
        MemberSteps steps = new MemberSteps(group);
        // The group does not remember former members. Listing the current ones makes a mistyped id visible.
        print(
                steps.remove(node)
                        ? node + " is no longer a member"
                        : "nothing to do: " + node + " is not a member; the members are "
                                + MemberSteps.names(steps.members()));
        return ExitCode.OK.code();
    }
}

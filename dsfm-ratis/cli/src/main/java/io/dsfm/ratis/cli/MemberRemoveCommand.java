package io.dsfm.ratis.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code dsfm member remove}: removes a member. */
@Command(
        name = "remove",
        description = {
            "Removes a node from the group, whether or not it is running.",
            "If the node is the leader, leadership is transferred first. Its data is left in place; delete the data before adding the node again.",
            "Repeating a removal succeeds. An id that the leader does not remember as a member is an error."
        })
final class MemberRemoveCommand extends GroupCommand {

    @Parameters(paramLabel = "NODE", description = "The node id.")
    private String node;

    @Override
    public Integer call() throws Exception {
        MemberSteps steps = new MemberSteps(group);
        if (steps.remove(node)) {
            print(node + " is no longer a member");
        } else if (GroupLeader.status(group).getFormerMembersList().contains(node)) {
            print("nothing to do: " + node + " is not a member; the members are " + MemberSteps.names(steps.members()));
        } else { // a script with a mistyped id must not go on to stop a node that is still a member
            throw new CommandException(
                    ExitCode.FAILED,
                    "no such member (already removed, or never added): node=" + node + ", accepted: "
                            + MemberSteps.names(steps.members()));
        }
        return ExitCode.OK.code();
    }
}

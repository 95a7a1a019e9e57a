package io.dsfm.ratis.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dsfm member replace}: replaces a member with a new node. */
@Command(
        name = "replace",
        description = {
            "Replaces a member with a new node.",
            "Start the new node with 'dsfm node --join' first. The command adds it, promotes it and removes the old node. If the old node is unreachable, it is removed before the promotion, or first of all if the new node has its address.",
            "If the command is interrupted, run it again to resume."
        })
final class MemberReplaceCommand extends GroupCommand {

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

package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupIds;
import io.dsfm.ratis.cli.connect.GroupWait;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.wire.ReleasedTexts;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code dsfm bootstrap}: starts a new group whose nodes must not do so automatically. The nodes check that all are empty. */
@Command(
        name = "bootstrap",
        defaultValueProvider = GroupWait.LongDeadline.class,
        description = {
            "Starts a new group whose nodes have 'bootstrap: never', and waits until it has a leader.",
            "All voters must be running and empty. If the group already exists, the command changes nothing, and succeeds once the group has a leader."
        })
public final class BootstrapCommand extends GroupCommand {

    @Override
    public Integer call() throws Exception {
        GroupWait wait = new GroupWait(group, err());
        boolean isPermitted = false;
        while (true) {
            List<NodeAnswer<Status>> answers = wait.poll();
            GroupIds.requireOne(answers);
            List<String> waiting = new ArrayList<>();
            boolean exists = false;
            for (NodeAnswer<Status> answer : answers) {
                Status status = answer.value();
                if (status == null) {
                    waiting.add(answer.address() + " does not answer");
                } else if (status.getLeaderReady()
                        && (!status.getGroupIdentity().isEmpty() || !status.hasReady())) {
                    print("group " + status.getGroup() + (isPermitted ? " has started" : " already exists")
                            + ": groupId=" + status.getGroupIdentity() + ", leader=" + status.getNode());
                    return ExitCode.OK.code();
                } else {
                    exists |= !status.getGroupIdentity().isEmpty();
                    waiting.addAll(ReleasedTexts.rejections(status));
                }
            }
            if (!exists) {
                isPermitted |= permit(answers, wait);
            }
            String reason = (exists ? "the group exists but has no leader" : "the group has not started")
                    + (waiting.isEmpty() ? "" : ": " + String.join("; ", waiting));
            if (!wait.pause(reason)) {
                throw CommandException.unreachable(reason + "; see 'dsfm status'");
            }
        }
    }

    /** Returns whether any node has received the permission. Older nodes need none. */
    private static boolean permit(List<NodeAnswer<Status>> answers, GroupWait wait) throws Exception {
        boolean isPermitted = false;
        for (NodeAnswer<Status> answer : answers) {
            if (answer.value() != null && answer.value().hasReady()) {
                isPermitted |=
                        wait.ask(answer.address(), NodeClient::permitBootstrap).isOk();
            }
        }
        return isPermitted;
    }
}

package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.RefusalCause;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.wire.ReleasedTexts;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Retries a membership change until the leader reports the desired membership. A response can be lost while the change
 * continues, and an earlier run of the command may have started the change. Success is therefore judged by the
 * membership that the leader reports, not by the response to a request.
 *
 * <p>Threading: the main thread.
 */
final class MemberChange {

    private final GroupOptions group;
    private final MemberRequest request;
    private final Predicate<@Nullable MemberStatus> isDone;
    private RefusalCause lastCause = RefusalCause.REFUSAL_CAUSE_UNSPECIFIED;
    private boolean isCertain = true;

    /** {@code isDone} tests the leader's entry for the node, which is null if it is not a member. */
    MemberChange(GroupOptions group, MemberRequest request, Predicate<@Nullable MemberStatus> isDone) {
        this.group = group;
        this.request = request;
        this.isDone = isDone;
    }

    /** Why the leader has refused the last request. */
    RefusalCause lastCause() {
        return lastCause;
    }

    /** Blocks until the membership is as desired. Returns false if it already was. */
    boolean make() throws Exception {
        while (true) {
            NodeAnswer<Status> leader = leader();
            Status status = Objects.requireNonNull(leader.value());
            MemberStatus member =
                    MemberSteps.find(status.getMembersList(), request.getNode()).orElse(null);
            boolean isAsDesired = status.getMembersCount() > 0 && isDone.test(member);
            if (isAsDesired && !status.getVotersChanging()) {
                return !isCertain;
            }
            followCatchUp(status, member);
            if (!isAsDesired && request(leader.address())) {
                return true;
            }
            if (GroupLeader.isOver(group)) {
                throw failure(ExitCode.UNREACHABLE, "the change is still in progress: leader=" + leader.address());
            }
            Thread.sleep(GroupLeader.PAUSE_MILLIS);
        }
    }

    /** Counts it as progress while the node catches up, be it for a promotion or for an addition that began earlier. */
    private void followCatchUp(Status leader, @Nullable MemberStatus member) {
        if (request.getAction() == MemberAction.ADD_MEMBER && leader.hasAdding()) {
            group.progress().onReport(leader.getNode(), leader.getAdding());
        } else if (request.getAction() == MemberAction.PROMOTE_MEMBER && member != null && member.hasCatchUp()) {
            group.progress().onReport(member.getNode(), member.getCatchUp());
        }
    }

    private NodeAnswer<Status> leader() throws Exception {
        try {
            return GroupLeader.await(group);
        } catch (CommandException e) {
            throw isCertain ? e : failure(e.exitCode(), String.valueOf(e.getMessage()));
        }
    }

    /**
     * Sends the request. Returns false to retry, because the leader may have changed or the change may already be done.
     */
    private boolean request(NodeAddress leader) throws Exception {
        NodeAnswer<Void> answer = NodeRequests.ask(
                leader, group, client -> group.progress().follow(client).changeMember(request));
        if (answer.isOk()) {
            return true;
        }
        String reason = answer.reason();
        lastCause = ReleasedTexts.causeOfChange(answer.refusal(), request);
        boolean isInProgress = lastCause == RefusalCause.SAME_CHANGE_IN_PROGRESS;
        if (answer.exitCode() == ExitCode.UNREACHABLE || lastCause == RefusalCause.CHANGE_UNCERTAIN || isInProgress) {
            isCertain = false;
        } else if (!GroupLeader.isTransient(answer) && lastCause != RefusalCause.INHERITED_CHANGE_IN_PROGRESS) {
            isCertain = true;
            throw failure(answer.exitCode(), "leader=" + leader + ", reason=" + reason);
        }
        if (GroupLeader.isOver(group)) {
            String step = isCertain ? null : group.progress().lastActivity();
            throw failure(
                    isInProgress ? ExitCode.UNREACHABLE : answer.exitCode(),
                    (step == null ? "" : "no progress while " + step + ", ") + "leader=" + leader + ", reason="
                            + reason);
        }
        return false;
    }

    private CommandException failure(ExitCode exitCode, String why) {
        return new CommandException(
                exitCode,
                isCertain
                        ? "the membership is unchanged: " + why
                        : "the membership may or may not have changed: " + why + "; run the command again to resume");
    }
}

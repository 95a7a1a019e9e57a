package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides from successive polls of all nodes whether one of them can be stopped without interrupting the group. That
 * is so if the other voters include a quorum of nodes that are ready, are not about to be stopped themselves, and have
 * stored and executed everything that the leader had in an earlier poll. Each of those nodes can win an election. The
 * rule needs only what nodes of every version report, because its main use is a rolling upgrade. It also refuses while
 * the nodes report that no variant restores the snapshots.
 *
 * <p>Threading: one thread.
 */
final class StopRule {

    /** The leader's status serves as the baseline for this many further polls. It bounds the lag that is accepted. */
    private static final int BASELINE_POLLS = 4;

    enum Outcome {
        SAFE,
        /** Poll again. */
        NOT_YET,
        /** Waiting cannot help. */
        NEVER,
        NOT_A_MEMBER
    }

    record Verdict(Outcome outcome, String reason) {}

    private final String node;
    private final boolean ignoresSnapshots;
    private @Nullable Status baseline;
    private int baselineAge;

    StopRule(String node, boolean ignoresSnapshots) {
        this.node = node;
        this.ignoresSnapshots = ignoresSnapshots;
    }

    /** Judges a poll in which at least one node has answered. */
    Verdict judge(List<NodeAnswer<Status>> answers) {
        Verdict verdict = judgeAgain(answers);
        Status view = view(answers);
        Status before = baseline;
        boolean isOutdated = before == null || before.getTerm() != view.getTerm() || ++baselineAge >= BASELINE_POLLS;
        if (view.getLeaderReady() && isOutdated && verdict.outcome() != Outcome.SAFE) {
            baseline = view;
            baselineAge = 0;
        }
        return verdict;
    }

    /** Returns the leader's status or, without a leader, the most recent one. */
    private static Status view(List<NodeAnswer<Status>> answers) {
        return NodeAnswer.values(answers)
                .max(Comparator.comparing(Status::getLeaderReady)
                        .thenComparingLong(Status::getTerm)
                        .thenComparingLong(Status::getCommitIndex))
                .orElseThrow();
    }

    /** Like {@link #judge}, but keeps the baseline. */
    Verdict judgeAgain(List<NodeAnswer<Status>> answers) {
        Map<String, Status> statuses = NodeAnswer.values(answers)
                .collect(Collectors.toMap(Status::getNode, status -> status, (one, other) -> one));
        Status view = view(answers);
        List<MemberStatus> members = view.getMembersCount() > 0 ? view.getMembersList() : allAsVoters(answers);
        List<String> voters = members.stream()
                .filter(MemberStatus::getVotes)
                .map(MemberStatus::getNode)
                .toList();
        if (view.getVotersChanging()) {
            return new Verdict(Outcome.NOT_YET, "the voters are changing");
        }
        if (MemberSteps.find(members, node).isEmpty()) {
            return new Verdict(Outcome.NOT_A_MEMBER, "the members are " + MemberSteps.names(members));
        }
        if (!ignoresSnapshots && wouldLoseState(statuses)) {
            return new Verdict(
                    Outcome.NEVER,
                    "no variant can restore the snapshots, so the node may not get its state back; to roll out a fix, follow"
                            + " the runbook for DsfmSnapshotsDoNotRestore, and pass --ignore-snapshots");
        }
        if (!voters.contains(node)) {
            return new Verdict(Outcome.SAFE, "it is not a voter");
        }
        int quorum = voters.size() / 2 + 1;
        if (voters.size() - 1 < quorum) {
            return new Verdict(
                    Outcome.NEVER,
                    "the quorum needs every voter of " + voters + "; a group needs three voters to keep serving");
        }
        if (!view.getLeaderReady()) {
            return new Verdict(Outcome.NOT_YET, "the group has no leader");
        }
        Status before = baseline;
        boolean isComparable = before != null && before.getTerm() == view.getTerm();

        return isComparable
                ? count(members, statuses, before, quorum)
                : new Verdict(Outcome.NOT_YET, "measuring replication");
    }

    /** Whether the node has a state, and every variant has failed to restore a snapshot. One node's word is enough. */
    private boolean wouldLoseState(Map<String, Status> statuses) {
        Status own = statuses.get(node);
        Set<String> failing = statuses.values().stream()
                .flatMap(status -> status.getUnrestoringVariantsList().stream())
                .collect(Collectors.toSet());
        return own != null
                && StatusCommand.hasHealthyInstance(own)
                && statuses.values().stream()
                        .flatMap(status -> status.getInstancesList().stream())
                        .allMatch(instance -> instance.hasCandidate() || failing.contains(instance.getVariant()));
    }

    private Verdict count(List<MemberStatus> members, Map<String, Status> statuses, Status before, int quorum) {
        List<String> reliable = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (MemberStatus member : members) {
            if (member.getVotes() && !member.getNode().equals(node)) {
                String problem = problem(member, statuses.get(member.getNode()), before);
                if (problem == null) {
                    reliable.add(member.getNode());
                } else {
                    problems.add(member.getNode() + " " + problem);
                }
            }
        }
        return reliable.size() >= quorum
                ? new Verdict(Outcome.SAFE, String.join(", ", reliable) + " are caught up and form a quorum")
                : new Verdict(
                        Outcome.NOT_YET,
                        "the quorum needs " + quorum + " other voters, but " + String.join("; ", problems));
    }

    private static @Nullable String problem(MemberStatus member, @Nullable Status status, Status leader) {
        if (status == null) {
            return "does not answer";
        }
        if (!status.getGroupIdentity().isEmpty()
                && !leader.getGroupIdentity().isEmpty()
                && !status.getGroupIdentity().equals(leader.getGroupIdentity())) {
            return "has another group id";
        }
        if (status.getStopAnnounced()) {
            return "is about to be stopped";
        }
        if (status.hasReady() && !status.getReady()) {
            return "is not ready (" + status.getReadyReason() + ")";
        }
        if (status.getHalted() || !StatusCommand.hasHealthyInstance(status)) {
            return "has no healthy instance";
        }
        if (status.getTerm() != leader.getTerm()
                || !status.getLeader().getNode().equals(leader.getNode())) {
            return "does not follow leader " + leader.getNode();
        }
        // A follower's commit index never exceeds what it has fsynced.
        boolean isBehind = status.getCommitIndex() < leader.getLastLogIndex()
                || status.getAppliedIndex() < leader.getAppliedIndex();
        return isBehind || member.getAway() ? "has not caught up" : null;
    }

    /** The members of a group whose nodes are too old to list them. */
    private static List<MemberStatus> allAsVoters(List<NodeAnswer<Status>> answers) {
        return answers.stream()
                .map(answer -> MemberStatus.newBuilder()
                        .setNode(answer.address().node())
                        .setVotes(true)
                        .build())
                .distinct()
                .toList();
    }
}

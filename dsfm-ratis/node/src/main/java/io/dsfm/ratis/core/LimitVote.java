package io.dsfm.ratis.core;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The rules by which the voters decide, without a leader, whether a call that is slow or cannot finish is kept or failed.
 *
 * <p>A node that has no trace of a result for the call first promises, durably, to withhold its outcome. Only then does it
 * send a {@link Report}. Each voter votes once, durably, and a majority decides. The one result that a vote cannot rule out
 * is that of a node which finished the call quickly, and so never promised anything. A voter is therefore the first to vote
 * for failure in two cases only:
 *
 * <ul>
 *   <li>The call is over its limit on a quorum, and every member is known never to have finished it.
 *   <li>The call is far over its limit on a quorum. A member that is absent, or has lost its memory in a power cut, is then
 *       assumed not to have finished it quickly.
 * </ul>
 *
 * <p>Threading: immutable.
 *
 * @param voters the members whose votes count
 * @param members all members, since any of them may have streamed a result
 * @param reports the latest report of each member that has sent one, including this node
 */
public record LimitVote(String self, List<String> voters, List<String> members, Map<String, Report> reports) {

    /** How far a node has come with the call. An instance only ever moves down this list. */
    public enum Standing {
        /** An instance is within the limit, or has yet to reach the call. */
        RUNNING,
        /** The node's log lacks the entry. */
        WITHOUT_ENTRY,
        /** All instances are over a limit. */
        OVER,
        /** All instances are far over a limit, or have crashed in the call. */
        FAR_OVER,
        /** An instance has finished the call, and withholds its outcome. */
        FINISHED,
        /** The call may have a result, so it must never fail. */
        KEPT,
        /** The node has a final skip for the call, which it passes on to the others. */
        SKIPPED
    }

    public enum Vote {
        NONE,
        KEEP,
        FAIL
    }

    /**
     * What one node knows about the call.
     *
     * @param unfinished the members of which the node is sure that they had not finished the call before its promise
     */
    public record Report(Standing standing, Vote vote, Set<String> unfinished) {}

    /** Returns the group's decision, or {@link Vote#NONE} if there is none yet. */
    public Vote decision() {
        if (hasAny(members, report -> report.standing == Standing.SKIPPED)) {
            return Vote.NONE; // the skip is about to arrive
        }
        if (isQuorum(report -> report.vote == Vote.FAIL)) {
            return Vote.FAIL;
        }
        boolean isKept = hasAny(members, report -> report.standing == Standing.KEPT)
                || isQuorum(report -> report.vote == Vote.KEEP);
        return isKept ? Vote.KEEP : Vote.NONE;
    }

    /**
     * Returns the vote for a node that has not voted, or {@link Vote#NONE} if it must wait.
     *
     * @param hasWaited whether slower and absent members have had time to object
     */
    public Vote choice(boolean hasWaited) {
        // Following the votes of a quorum avoids a split vote, which would have to wait for the absent voters.
        if (!voters.contains(self) || !isQuorum(report -> true)) {
            return Vote.NONE;
        }
        if (hasAny(members, report -> report.standing == Standing.KEPT || report.standing == Standing.SKIPPED)) {
            return Vote.NONE;
        }
        if (hasAny(voters, report -> report.vote == Vote.FAIL)) {
            return Vote.FAIL;
        }
        // Another voter may be voting to fail on this node's previous report. So a node that has finished waits for the
        // others to vote, and follows them. Otherwise, two voters could split the vote while the third is down.
        List<String> witnesses = voters.size() == 1
                ? voters
                : voters.stream().filter(voter -> !voter.equals(self)).toList();
        if (hasAny(witnesses, report -> report.vote == Vote.KEEP || report.standing == Standing.FINISHED)) {
            return Vote.KEEP;
        }
        if (hasAny(List.of(self), report -> report.standing == Standing.FINISHED)) {
            return Vote.NONE;
        }
        boolean mayYetFinish = !hasWaited && hasAny(voters, report -> report.standing == Standing.RUNNING);
        boolean isSure = isStuckOnQuorum(Set.of(Standing.OVER, Standing.FAR_OVER)) && isUnfinishedEverywhere();
        boolean hasMargin = isStuckOnQuorum(Set.of(Standing.FAR_OVER));
        // The two cases of the class comment.
        boolean failsAtLimit = isSure && !mayYetFinish;
        boolean failsWithMargin = hasMargin && hasWaited;
        return failsAtLimit || failsWithMargin ? Vote.FAIL : Vote.NONE;
    }

    /** A voter that lacks the entry counts, because it may never get it: no node with the entry can be elected. */
    private boolean isStuckOnQuorum(Set<Standing> stuck) {
        return hasAny(voters, report -> stuck.contains(report.standing))
                && isQuorum(report -> stuck.contains(report.standing) || report.standing == Standing.WITHOUT_ENTRY);
    }

    private boolean isUnfinishedEverywhere() {
        return members.stream().allMatch(member -> hasAny(members, report -> report.unfinished.contains(member)));
    }

    private boolean isQuorum(Predicate<Report> condition) {
        return count(voters, condition) * 2 > voters.size();
    }

    private boolean hasAny(List<String> nodes, Predicate<Report> condition) {
        return count(nodes, condition) > 0;
    }

    private long count(List<String> nodes, Predicate<Report> condition) {
        return nodes.stream()
                .map(reports::get)
                .filter(report -> report != null && condition.test(report))
                .count();
    }
}

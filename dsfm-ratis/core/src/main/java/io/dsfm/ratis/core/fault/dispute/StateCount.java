package io.dsfm.ratis.core.fault.dispute;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * The count of the voters' instances at one {@code StatePoint}.
 *
 * @param digest the most common state, or the first of several such
 * @param missing the instances that have a say, but have not voted
 */
public record StateCount(long digest, int agreeing, int dissenting, int missing) {
    /** Counts the votes. A voter that has not reported is assumed to run as many instances as the largest other. */
    public static StateCount of(Collection<List<StateVote>> reported, int voters) {
        int largest = Math.max(1, reported.stream().mapToInt(List::size).max().orElse(0));
        List<StateVote> votes = reported.stream()
                .flatMap(List::stream)
                .filter(vote -> !vote.equals(StateVote.NO_SAY))
                .toList();
        List<StateVote> cast = votes.stream().filter(StateVote::isCast).toList();
        StateVote common = cast.stream()
                .max(Comparator.comparingInt(vote -> Collections.frequency(cast, vote)))
                .orElse(StateVote.MISSING);
        int agreeing = Collections.frequency(cast, common);
        int missing = votes.size() - cast.size() + (voters - reported.size()) * largest;
        return new StateCount(common.digest(), agreeing, cast.size() - agreeing, missing);
    }

    /**
     * Returns the state that may be stored and copied, if there is one.
     *
     * @param ignoresAbsent whether the reports of a quorum suffice, because an operator has decided without the other voters
     */
    public static OptionalLong confirmed(Collection<List<StateVote>> reported, int voters, boolean ignoresAbsent) {
        StateCount count = of(reported, ignoresAbsent && 2 * reported.size() > voters ? reported.size() : voters);
        return count.hasMajority() || count.winsMostVoters(reported, voters)
                ? OptionalLong.of(count.digest)
                : OptionalLong.empty();
    }

    /** Whether a state would be {@link #confirmed} if all pending votes agreed with the others. */
    public static boolean couldConfirm(Collection<List<StateVote>> reported, int voters, boolean ignoresAbsent) {
        List<List<StateVote>> agreeing = reported.stream()
                .map(node -> node.stream()
                        .map(vote -> vote.isCast() || vote.equals(StateVote.PENDING) ? StateVote.of(0) : vote)
                        .toList())
                .toList();
        return confirmed(agreeing, voters, ignoresAbsent).isPresent();
    }

    /** Whether {@link #digest} has a majority, whatever the missing instances say. */
    public boolean hasMajority() {
        return agreeing > dissenting + missing;
    }

    /** Whether {@link #digest} has a majority on each of a majority of the voters. It then need not wait for the others. */
    public boolean winsMostVoters(Collection<List<StateVote>> reported, int voters) {
        long won = reported.stream()
                .map(node -> of(List.of(node), 1))
                .filter(node -> node.hasMajority() && node.digest == digest)
                .count();
        return 2 * won > voters;
    }

    /** Whether no state can get a majority, whatever the missing instances say. */
    public boolean isTie() {
        return dissenting > 0 && dissenting >= agreeing + missing;
    }
}

package io.dsfm.ratis.core.fault.dispute;

import java.util.List;

/**
 * The leader's count of the instances for and against a released output. An instance that threw or is being rebuilt has no say.
 *
 * @param agreeing the living instances that have computed the output
 * @param missing the instances that are behind, or whose node has not reported
 * @param isAuthorMissing whether one of those is known to agree, because it supplied the output
 */
public record DisputeCount(int agreeing, int dissenting, int missing, boolean isAuthorMissing) {

    public enum Verdict {
        /** The output stands, and the dissenters are rebuilt. */
        UPHELD,
        /** The output is outvoted or tied. */
        HALT,
        /** The missing instances decide. */
        OPEN,
        /** No living instance has computed the output, so there is no state to continue from. */
        IRREPRODUCIBLE
    }

    /**
     * Counts the voters' instances. A voter that has not reported is assumed to run as many as the largest other.
     *
     * @param reported the stances of each voter that has reported
     * @param mayHaveAuthor whether one of those may be the leader that chose the output
     */
    public static DisputeCount of(long sequence, List<List<Stance>> reported, int voters, boolean mayHaveAuthor) {
        int absent = voters - reported.size();
        int agreeing = 0;
        int dissenting = 0;
        int missing = absent
                * Math.max(1, reported.stream().mapToInt(List::size).max().orElse(0));
        for (List<Stance> node : reported) {
            for (Stance stance : node) {
                boolean isAlive = stance.isRunning() || stance.dissent() != null;
                if (isAlive && stance.agreedSequence() >= sequence) {
                    agreeing++;
                } else if (stance.dissent() != null) {
                    dissenting++;
                } else if (isAlive) {
                    missing++;
                }
            }
        }
        return new DisputeCount(agreeing, dissenting, missing, absent > 0 && !mayHaveAuthor);
    }

    /** Whether the output has a majority on each of a majority of the voters. It then need not wait for the others. */
    public static boolean winsMostVoters(long sequence, List<List<Stance>> reported, int voters) {
        long won = reported.stream()
                .filter(node -> of(sequence, List.of(node), 1, true).verdict(false) == Verdict.UPHELD)
                .count();
        return 2 * won > voters;
    }

    /** Judges the output, which needs no majority if it {@code isTrusted} by policy or by an operator. */
    public Verdict verdict(boolean isTrusted) {
        if (agreeing == 0) {
            return dissenting >= missing ? Verdict.IRREPRODUCIBLE : Verdict.OPEN;
        }
        int author = isAuthorMissing ? 1 : 0;
        if (isTrusted || agreeing + author > dissenting + missing - author) {
            return Verdict.UPHELD;
        }
        return dissenting >= agreeing + missing ? Verdict.HALT : Verdict.OPEN;
    }
}

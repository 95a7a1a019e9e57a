package io.dsfm.ratis.core.base.outcome;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.statemachine.Digest64;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;

/** Outcomes made by hand. */
public final class Outcomes {

    private Outcomes() {}

    public static List<Outcome> each(OutcomeRun run) {
        return LongStream.rangeClosed(run.firstPosition(), run.lastPosition())
                .mapToObj(run::at)
                .toList();
    }

    /** The outcome at a position that is also its index and, if it has an answer, its sequence. */
    public static Outcome of(OutcomeKind kind, long position, byte[] output, long stateDigest) {
        boolean isAnswered = kind == OutcomeKind.EXECUTED || kind == OutcomeKind.TIMER_FIRED;
        Response answer =
                isAnswered ? new Response(position, position, position, 0, 0, Digest64.of(output), output) : null;
        return new Outcome(
                kind,
                position,
                1,
                position,
                1,
                1,
                position,
                0,
                0,
                answer,
                0,
                stateDigest,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                false);
    }

    /** A client input's outcome in the entry of this term whose index is the position. */
    public static Outcome inTerm(long term, long position, String output, boolean isFallback) {
        byte[] bytes = output.getBytes(StandardCharsets.UTF_8);
        Response answer = new Response(position, position, position, 0, 0, Digest64.of(bytes), bytes);
        return new Outcome(
                OutcomeKind.EXECUTED,
                position,
                term,
                position,
                1,
                1,
                position,
                0,
                0,
                answer,
                0,
                0,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                isFallback);
    }

    /** A resent request's outcome: what was executed at an earlier sequence. */
    public static Outcome repeated(long position, long sequence, byte[] output) {
        Response answer = new Response(1, 1, sequence, 0, 0, Digest64.of(output), output);
        return new Outcome(
                OutcomeKind.REPEATED,
                position,
                1,
                position,
                1,
                1,
                1,
                0,
                0,
                answer,
                0,
                0,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                false);
    }

    /** A result with its sequence, in the entry at {@code index}. */
    public static Outcome executed(long position, long index, long sequence) {
        Response answer = new Response(sequence, index, sequence, 0, 0, 0, new byte[0]);
        return new Outcome(
                OutcomeKind.EXECUTED,
                position,
                1,
                index,
                1,
                1,
                sequence,
                0,
                0,
                answer,
                0,
                0,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                false);
    }

    /** A result whose position and index are its sequence, and whose output is its chain digest. */
    public static Outcome chained(long sequence, long chainDigest) {
        byte[] output = {(byte) chainDigest};
        Response answer = new Response(sequence, sequence, sequence, 0, 0, Digest64.of(output), output);
        return new Outcome(
                OutcomeKind.EXECUTED,
                sequence,
                1,
                sequence,
                1,
                1,
                sequence,
                0,
                0,
                answer,
                chainDigest,
                0,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                false);
    }

    /** A checkpoint in an entry of term 1. */
    public static CheckpointAt checkpoint(long index, long sequence, long chainDigest) {
        return new CheckpointAt(new EntryId(1, index), sequence, chainDigest);
    }

    /** An outcome without a result, in the entry at {@code index}. */
    public static Outcome refused(long position, long index) {
        return new Outcome(
                OutcomeKind.OUT_OF_ORDER,
                position,
                1,
                index,
                1,
                1,
                9,
                1,
                0,
                null,
                0,
                0,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                false);
    }
}

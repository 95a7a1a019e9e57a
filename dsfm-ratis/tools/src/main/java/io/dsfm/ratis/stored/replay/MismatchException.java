package io.dsfm.ratis.stored.replay;

import org.jspecify.annotations.Nullable;

/** A replay's outputs differ from the results that the group released. Each command words this in its own way. */
public final class MismatchException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final long sequence;
    private final boolean isOfState;
    private final @Nullable String suspect;

    public MismatchException(long sequence, @Nullable String suspect) {
        this(sequence, suspect, false);
    }

    MismatchException(long sequence, @Nullable String suspect, boolean isOfState) {
        super("the replay does not reproduce the released results: sequence=" + sequence);
        this.sequence = sequence;
        this.isOfState = isOfState;
        this.suspect = suspect;
    }

    /** Whether the outputs match, and only the state differs. */
    public boolean isOfState() {
        return isOfState;
    }

    /** Returns the sequence of the checkpoint. The difference is at or before it. */
    public long sequence() {
        return sequence;
    }

    /** Describes the limit that probably caused the difference, or returns the remedy if there is none. */
    public String suspectOr(String remedy) {
        return suspect == null ? remedy : suspect;
    }
}

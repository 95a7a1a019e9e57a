package io.dsfm.ratis.core.base.outcome;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;

/** A checkpoint, and the entry that holds it or that produced its last result. */
public record CheckpointAt(EntryId entry, long sequence, long chainDigest) {

    public static final CheckpointAt NONE = new CheckpointAt(EntryId.NONE, Input.Checkpoint.NONE);

    public CheckpointAt(EntryId entry, Input.Checkpoint checkpoint) {
        this(entry, checkpoint.sequence(), checkpoint.chainDigest());
    }

    /** Describes a new result. */
    public static CheckpointAt of(OutcomeRun run, long position) {
        return new CheckpointAt(
                new EntryId(run.term(), run.logIndex()), run.sequenceAt(position), run.chainDigestAt(position));
    }

    public Input.Checkpoint checkpoint() {
        return new Input.Checkpoint(sequence, chainDigest);
    }
}

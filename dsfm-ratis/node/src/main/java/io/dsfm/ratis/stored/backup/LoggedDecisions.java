package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.OpenSegments;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The decisions in a stored log. A reader needs them first, because they change the entries that precede them. */
public record LoggedDecisions(Decisions decisions, Skips skips) {

    private static final LoggedDecisions NONE = new LoggedDecisions(Decisions.NONE, Skips.NONE);

    /** Reads an inclusive range of entries, up to any damage. */
    public static LoggedDecisions in(OpenSegments log, long fromIndex, long throughIndex) throws IOException {
        LoggedDecisions[] found = {NONE};
        try {
            log.read(fromIndex, entry -> {
                if (entry.hasInputs() && entry.index() <= throughIndex) {
                    found[0] = found[0].with(entry.index(), InputBatchCodec.decision(entry.inputs()));
                }
                return entry.index() < throughIndex;
            });
        } catch (DamagedSegmentException | DamagedDataException | IllegalArgumentException e) {
            // The caller reports the damage if it needs that entry.
        }
        return found[0];
    }

    /** Adds the decision of the entry at {@code index}, if it has one. */
    private LoggedDecisions with(long index, Input.@Nullable Decision decision) {
        if (decision == null) {
            return this;
        }
        Skips.Skip skip = decision.skip();
        return new LoggedDecisions(decisions.with(index, decision), skip == null ? skips : skips.with(skip));
    }

    /** Adds the skips in a node's file, which has those of 1.0, but may lack the last one in the log. */
    public LoggedDecisions with(Skips stored) {
        return new LoggedDecisions(decisions, stored.withAll(skips));
    }

    public InputBatch apply(InputBatch batch) {
        return skips.apply(decisions.apply(batch));
    }

    public byte[] apply(long term, long index, byte[] entry) {
        return skips.apply(term, index, decisions.apply(term, index, entry));
    }

    /** Whether a snapshot holds revoked results. One that precedes a choice and cannot be read counts as revoked. */
    public boolean revoke(SnapshotName snapshot, DataIdentity owner) {
        if (snapshot.index() >= decisions.lastChoiceIndex()) {
            return false;
        }
        long[] sequence = {0};
        try {
            SnapshotFile.read(
                    snapshot.file(),
                    SnapshotFile.Identity.of(owner),
                    (version, in) -> sequence[0] = SnapshotHeader.readFrom(in).sequence());
        } catch (IOException e) {
            return true;
        }
        return decisions.isRevoked(snapshot.index(), sequence[0]);
    }
}

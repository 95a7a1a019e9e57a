package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.Decisions;
import io.dsfm.ratis.core.SnapshotHeader;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.OpenSegments;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;

/** Finds the decisions in a stored log. A reader needs them first, because a choice revokes what precedes it. */
public final class LoggedDecisions {

    private LoggedDecisions() {}

    /** Reads an inclusive range of entries, up to any damage. */
    public static Decisions in(OpenSegments log, long fromIndex, long throughIndex) throws IOException {
        Decisions[] found = {Decisions.NONE};
        try {
            log.read(fromIndex, entry -> {
                if (entry.hasInputs() && entry.index() <= throughIndex) {
                    found[0] = found[0].after(entry.index(), entry.inputs());
                }
                return entry.index() < throughIndex;
            });
        } catch (DamagedSegmentException | DamagedDataException | IllegalArgumentException e) {
            // The caller reports the damage if it needs that entry.
        }
        return found[0];
    }

    /** Whether a snapshot holds revoked results. One that precedes a choice and cannot be read counts as revoked. */
    public static boolean revoke(Decisions decisions, SnapshotName snapshot, DataIdentity owner) {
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

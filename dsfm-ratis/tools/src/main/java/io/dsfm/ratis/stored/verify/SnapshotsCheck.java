package io.dsfm.ratis.stored.verify;

import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of verifying a node's snapshots. {@code newest} is the newest intact one, or null. */
record SnapshotsCheck(int intact, @Nullable SnapshotHeader newest, List<String> damaged) {

    /** Verifies every snapshot. One that belongs to another group or application counts as damaged. */
    static SnapshotsCheck of(DataIdentity owner, List<Path> directories) throws IOException {
        SnapshotFile.Identity identity = SnapshotFile.Identity.of(owner);
        List<String> damaged = new ArrayList<>();
        SnapshotHeader newest = null;
        int intact = 0;
        for (Path directory : directories) {
            for (SnapshotName stored : SnapshotName.in(directory)) {
                try {
                    SnapshotHeader head = head(stored.file(), identity);
                    newest = newest == null || head.index() > newest.index() ? head : newest;
                    intact++;
                } catch (FileSystemException e) {
                    throw e; // a file that cannot be opened is not necessarily damaged
                } catch (IOException e) {
                    damaged.add(stored.file() + " (" + e.getMessage() + ")");
                }
            }
        }
        return new SnapshotsCheck(intact, newest, damaged);
    }

    private static SnapshotHeader head(Path file, SnapshotFile.Identity identity) throws IOException {
        SnapshotHeader[] head = new SnapshotHeader[1];
        SnapshotFile.read(file, identity, (version, content) -> head[0] = SnapshotHeader.readFrom(content));
        return head[0];
    }

    /** Returns the last index in the newest intact snapshot, or -1. */
    long newestIndex() {
        return newest == null ? -1 : newest.index();
    }

    String describe() {
        return newest == null ? "none" : intact + ", the newest " + extent(newest);
    }

    static String extent(SnapshotHeader head) {
        return "through sequence " + head.sequence() + ", entry " + head.index() + at(head.timestampNanos());
    }

    static String at(long timestampNanos) {
        return ", at " + Instant.ofEpochSecond(0, timestampNanos).truncatedTo(ChronoUnit.SECONDS);
    }
}

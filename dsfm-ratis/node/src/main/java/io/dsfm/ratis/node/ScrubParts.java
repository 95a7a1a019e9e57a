package io.dsfm.ratis.node;

import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.Deployment;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.support.disk.Scrubber;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The scrubber, with the owners of all files in the data directory.
 *
 * <p>Threading: {@link #run} on the tick thread.
 */
final class ScrubParts {

    private static final int LOG_STEP_BYTES = 256 << 10;

    private final Scrubber scrubber;
    private final LogReader log;
    private final SnapshotProblems problems;
    private long seenFailures;

    ScrubParts(
            StorageParts storage, Execution execution, Snapshots snapshots, Deployment deployment, SmallFiles small) {
        log = storage.log().reader();
        problems = storage.snapshotProblems();
        scrubber = new Scrubber(List.of(
                onRead -> small.repair(),
                snapshots::scrub,
                deployment::scrub,
                this::scrubLog,
                execution.stream()::scrub));
    }

    Scrubber scrubber() {
        return scrubber;
    }

    /** A follower rejects a damaged snapshot, which the leader sees only as a failed transfer. */
    void run() {
        long failures = problems.failures();
        if (failures != seenFailures) {
            seenFailures = failures;
            scrubber.hurry();
        }
    }

    /** The log reports its damage itself. Entries that are appended meanwhile wait for the next pass. */
    private int scrubLog(LongConsumer onRead) throws IOException {
        long lastIndex = log.lastIndex();
        for (long next = 0; next >= 0 && next <= lastIndex; next = log.verify(next, LOG_STEP_BYTES)) {
            onRead.accept(LOG_STEP_BYTES);
        }
        return 0;
    }
}

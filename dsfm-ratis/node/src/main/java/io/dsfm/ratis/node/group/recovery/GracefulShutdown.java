package io.dsfm.ratis.node.group.recovery;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.StoredLogEnd;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the {@link CleanShutdownFile} at shutdown, but only if every acknowledged entry is on disk.
 *
 * <p>Ratis drops unwritten entries when it closes. A node that had acknowledged such an entry and still claimed a clean
 * shutdown could later help elect a leader that lacks a released result.
 *
 * <p>Threading: the thread that closes the node.
 *
 * @param directory the node's data directory
 */
public record GracefulShutdown(RecoveryState recovery, Path directory, RaftDirectory storage) {

    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);

    /**
     * Writes the marker if every acknowledged entry is on disk. Call it after everything is closed.
     *
     * @param released this node's watermark
     * @param snapshot the last entry in the newest snapshot
     */
    public void recordIfClean(Watermark released, EntryId snapshot) {
        if (recovery.isRecovering()) {
            return; // still recovering from an earlier unclean shutdown
        }
        try {
            EntryId acknowledged = recovery.acknowledged();
            EntryId stored = snapshot.compareTo(acknowledged) >= 0
                    ? snapshot
                    : EntryId.newest(snapshot, StoredLogEnd.of(storage));
            if (stored.compareTo(acknowledged) < 0) {
                LOG.warn(
                        "unclean shutdown: the acknowledged entry is ahead of the flushed log, so the node will recover"
                                + " from its peers at the next start: acknowledged={}, stored={}",
                        acknowledged,
                        stored);
                return;
            }
            recovery.learn(released);
            CleanShutdownFile.write(directory, recovery.watermark());
        } catch (IOException | RuntimeException e) {
            LOG.warn("could not record the clean shutdown, the next start will treat it as unclean: {}", e.toString());
        }
    }
}

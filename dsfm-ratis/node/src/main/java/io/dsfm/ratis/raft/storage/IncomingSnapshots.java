package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The snapshots that Ratis is receiving, each in a temporary directory that is named after its transfer. */
public record IncomingSnapshots(RaftDirectory directory) {

    private static final String PREFIX = "snapshot-";

    /**
     * Fsyncs them. A snapshot must be durable before Ratis renames it into place, acknowledges it to the leader, and
     * discards the log and the previous snapshot.
     */
    public void force() throws IOException {
        for (Path transfer : FileTree.list(directory.temporary(), PREFIX + "*")) {
            try (Stream<Path> all = Files.walk(transfer)) {
                for (Path each : (Iterable<Path>) all::iterator) {
                    DurableFile.force(each);
                }
            }
        }
    }

    public void deleteExcept(String transferId) throws IOException {
        delete(PREFIX + "*", PREFIX + transferId);
    }

    /** Deletes every incomplete snapshot, including those that the node wrote itself. */
    public void deleteAll() throws IOException {
        delete("snapshot*", "");
    }

    private void delete(String glob, String kept) throws IOException {
        for (Path leftover : FileTree.list(directory.temporary(), glob)) {
            if (!kept.equals(String.valueOf(leftover.getFileName()))) {
                FileTree.delete(leftover);
            }
        }
    }
}

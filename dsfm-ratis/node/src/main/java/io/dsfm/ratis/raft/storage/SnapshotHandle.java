package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.support.disk.Reread;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/** A snapshot as Ratis sends it to a follower, which verifies it against a checksum. */
public record SnapshotHandle(SnapshotName name, SingleFileSnapshotInfo info) {

    /** Reads {@code content} to compute the checksum. If it lacks that name yet, {@link #renamed} must follow. */
    public static SnapshotHandle of(SnapshotName name, Path content) throws IOException {
        return new SnapshotHandle(
                name, info(name, Reread.retrying(() -> MD5FileUtil.computeMd5ForFile(content.toFile()))));
    }

    /** Reads nothing. The checksum is computed while the snapshot is sent. */
    public static SnapshotHandle unread(SnapshotName name) {
        return new SnapshotHandle(name, info(name, null));
    }

    /**
     * Reads only the checksum that was saved with the snapshot, so that a follower rejects a file that has been damaged
     * since. Without one, this is the same as {@link #unread}.
     */
    public static SnapshotHandle withSavedChecksum(SnapshotName name) {
        try {
            return new SnapshotHandle(
                    name,
                    info(name, MD5FileUtil.readStoredMd5ForFile(name.file().toFile())));
        } catch (IOException | IllegalArgumentException e) {
            return unread(name);
        }
    }

    /** Returns the handle to use once the file has its name. Ratis reads the size when a handle is created. */
    public SnapshotHandle renamed() {
        return new SnapshotHandle(name, info(name, info.getFile().getFileDigest()));
    }

    public long sizeBytes() {
        return info.getFile().getFileSize();
    }

    public void saveChecksum() throws IOException {
        MD5FileUtil.saveMD5File(name.file().toFile(), info.getFile().getFileDigest());
    }

    private static SingleFileSnapshotInfo info(SnapshotName name, @Nullable MD5Hash md5) {
        return new SingleFileSnapshotInfo(new FileInfo(name.file(), md5), TermIndex.valueOf(name.term(), name.index()));
    }
}

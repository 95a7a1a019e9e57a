package io.dsfm.ratis.node.group.join;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.storage.StorageContents;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Loads the {@link JoinState} at startup. Rejects a single node's data directory if Raft's log and vote are missing from it,
 * because the node would then act as if it had never had them.
 */
public final class JoinStateLoader {

    private JoinStateLoader() {}

    /**
     * Loads the state, and creates the file first if there is none. Call {@link #findDamage} first.
     *
     * @param directory the node's data directory
     * @param storage Ratis's storage directory inside it
     * @param isAlone whether there is no other node from which to recover a lost log
     */
    public static JoinState open(Path directory, Path storage, boolean isAlone)
            throws IOException, DamagedDataException {
        JoinState stored = JoinStateFile.find(directory).orElse(null);
        JoinState state = stored != null ? stored : ofFirstFormat(directory, storage);
        if (isAlone && state.status() != JoinStatus.NEW && !StorageContents.hasVote(storage)) {
            throw missing(directory, storage, "the node has voted in its group");
        }

        JoinStateFile.write(directory, state);
        return state;
    }

    /** Describes what is wrong with the file, or returns null. Only the first format had directories without it. */
    public static @Nullable String findDamage(Path directory, Path storage) throws IOException, DamagedDataException {
        try {
            boolean isMissing = JoinStateFile.find(directory).isEmpty()
                    && (DataIdentity.read(directory).allowsBlocks()
                            || Files.exists(directory.resolve(DataDirectory.MEMBERS_FILE)))
                    && StorageContents.hasVote(storage);
            return isMissing ? "the file is missing" : null;
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Infers the state of a directory without the file: a node with an entry or a snapshot is a founding member. */
    private static JoinState ofFirstFormat(Path directory, Path storage) throws IOException, DamagedDataException {
        JoinState empty = JoinState.empty(JoinStateFile.newDirectoryId());
        if (StorageContents.hasVote(storage)) {
            boolean hasData = StorageContents.hasSnapshot(storage) || StorageContents.hasLog(storage);
            return hasData ? empty.withStatus(JoinStatus.FULL).withIdentity(JoinState.FIRST_FORMAT) : empty;
        }
        if (hasFiles(directory.resolve("stream")) || CleanShutdownFile.exists(directory)) {
            throw missing(directory, storage, "the directory holds results from an earlier run");
        }
        return empty;
    }

    private static DamagedDataException missing(Path directory, Path storage, String why) {
        return new DamagedDataException(
                storage,
                "no file " + StoredVote.FILE + " in it, although " + why,
                "this node's log and vote are missing: restore the directory '" + storage.getFileName()
                        + "' or mount its disk; the rest of the data is in " + directory);
    }

    private static boolean hasFiles(Path directory) throws IOException {
        return Files.isDirectory(directory) && !FileTree.list(directory, "*").isEmpty();
    }
}

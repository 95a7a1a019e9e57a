package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.CloseHelper;

/**
 * Rebuilds a damaged or missing {@link DataIdentity} from the configuration. The name of Ratis's directory proves the group, and
 * the other nodes check the application. Nothing else proves the node, so it rejoins unless the file still names it.
 *
 * <p>Threading: the starting thread.
 */
public final class IdentityRepair {

    private IdentityRepair() {}

    /** Whether the file is damaged or missing, in a directory of this group, which has other voters. */
    public static boolean isNeeded(NodeConfig config) {
        Path directory = config.dataDirectory();
        boolean isRepairable = DataDirectory.voters(config).stream().anyMatch(voter -> !voter.equals(config.node()))
                && !RestoredDirectory.isUnfinished(directory);
        try {
            return isRepairable && mayBeOfGroup(directory, config.group()) && isDamaged(directory);
        } catch (IOException e) {
            return false; // opening the directory reports it
        }
    }

    /** A node that has not joined yet has the file, but no log that could belong to another group. */
    private static boolean mayBeOfGroup(Path directory, String group) throws IOException {
        RaftDirectory raft = RaftDirectory.of(directory, group);
        if (Files.isDirectory(raft.path())) {
            return true;
        }
        return Files.exists(directory.resolve(DataIdentity.FILE))
                && FileTree.files(raft.storage()).isEmpty();
    }

    private static boolean isDamaged(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(DataIdentity.FILE))) {
            return true;
        }

        try {
            DataIdentity.read(directory);
            return false;
        } catch (DamagedDataException e) {
            return !SmallFile.IDENTITY.isIntact(directory); // a later version may have other keys
        }
    }

    /** Replaces the file. {@code specificationVersion} is that of the stored data. */
    public static void run(NodeConfig config, int specificationVersion) throws ConfigException, DamagedDataException {
        Path directory = config.dataDirectory();
        CloseHelper.quietClose(DataDirectory.lock(config, () -> {
            AbandonedData.requireNone(directory);
            if (text(directory).lines().noneMatch(("node=" + config.node())::equals)) {
                markAsLost(directory);
            }

            new DamagedFiles(directory).keepCopy(directory.resolve(DataIdentity.FILE));
            DataDirectory.identity(config, specificationVersion)
                    .inNewestFormat()
                    .write(directory);
        }));
    }

    private static void markAsLost(Path directory) throws IOException {
        JoinState state;
        try {
            state = JoinStateFile.find(directory).orElse(null);
        } catch (IllegalArgumentException e) {
            return; // a node without a usable join state rejoins anyway
        }

        if (state != null && state.status() == JoinStatus.FULL) {
            new DamagedFiles(directory).keepCopy(directory.resolve(JoinStateFile.NAME)); // in case no majority is left
            JoinStateFile.write(directory, state.withStatus(JoinStatus.JOINING));
        }
    }

    private static String text(Path directory) throws IOException {
        byte[] stored = SmallFile.IDENTITY.readUnchecked(directory);
        return stored == null ? "" : new String(stored, StandardCharsets.UTF_8);
    }
}

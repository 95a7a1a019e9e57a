package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file with a node's {@link Skips}, in Ratis's directory for the group. */
public final class SkipFile {

    private static final String HOLD = "hold ";

    private SkipFile() {}

    public static Path in(Path group) {
        return SmallFile.SKIPS.in(group);
    }

    /** Reads the file, which exists only after a skip. */
    public static Skips read(Path group) throws IOException, DamagedDataException {
        return Skips.parse(lines(group).filter(line -> !line.startsWith(HOLD)).collect(Collectors.joining("\n")));
    }

    /** Sets a damaged file aside. The node then learns the skips from its peers, like one that was away when they were decided. */
    public static void setAsideIfDamaged(RaftDirectory group) throws IOException {
        try {
            read(group.path());
        } catch (DamagedDataException e) {
            group.damagedFiles().setAside(e.file());
        }
    }

    /** Reads the inputs that 1.0 was about to skip. */
    static Skips readHolds(Path group) throws IOException, DamagedDataException {
        return Skips.parse(lines(group)
                .filter(line -> line.startsWith(HOLD))
                .map(line -> line.replace(HOLD, "skip "))
                .collect(Collectors.joining("\n")));
    }

    private static Stream<String> lines(Path group) throws IOException, DamagedDataException {
        return SmallFile.SKIPS
                .read(group, "copy this file from another node of the group")
                .lines();
    }

    public static void write(Path group, Skips skips) throws IOException {
        SmallFile.SKIPS.write(group, skips.toString());
    }
}

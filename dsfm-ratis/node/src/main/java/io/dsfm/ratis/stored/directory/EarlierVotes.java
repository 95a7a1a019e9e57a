package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * What this node promised under version 1.0, which decided about calls outside the log. The calls that were failed or
 * skipped then are in the {@link SkipFile}.
 *
 * <p>Threading: immutable.
 *
 * @param kept the calls that the group may have decided to keep
 * @param blocked the calls that the group may have failed or skipped, without telling this node
 */
public record EarlierVotes(Skips kept, Skips blocked) {

    public static final EarlierVotes NONE = new EarlierVotes(Skips.NONE, Skips.NONE);

    /** Reads the files in Ratis's directory for the group, if there are any. */
    public static EarlierVotes read(Path group) throws IOException, DamagedDataException {
        Skips kept = Skips.NONE;
        Skips blocked = SkipFile.readHolds(group);
        for (String line : text(group).lines().toList()) {
            String[] fields = line.split(" ", -1);
            Skips.Skip call = new Skips.Skip(
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]),
                    Long.parseLong(fields[5]),
                    SkipKind.FAIL);
            switch (fields[0]) {
                case "kept", "voted_keep" -> kept = kept.with(call);
                case "voted_fail" -> blocked = blocked.with(call);
                default -> {} // the node had not voted
            }
        }
        return new EarlierVotes(kept, blocked);
    }

    /**
     * Sets a damaged file aside, and returns whether it was damaged. The node then knows as little about these calls as one with a
     * new disk, and relies on the other voters.
     */
    public static boolean setAsideIfDamaged(RaftDirectory group) throws IOException {
        try {
            text(group.path());
            return false;
        } catch (DamagedDataException e) {
            group.damagedFiles().setAside(e.file());
            return true;
        }
    }

    /** A line has a stage, the kind of call, and its term, index, position and sequence. */
    private static String text(Path group) throws IOException, DamagedDataException {
        return SmallFile.EARLIER_VOTES.read(
                group, "restore a good copy; a node with peers sets the file aside by itself");
    }

    public boolean isKept(MachineCall call) {
        return kept.kindOf(call.term(), call.index(), call.position()) != null;
    }

    public boolean isBlocked(MachineCall call) {
        return blocked.kindOf(call.term(), call.index(), call.position()) != null;
    }
}

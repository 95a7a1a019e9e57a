package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.storage.ConfigurationFile;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Persists the group's members in the data directory, so that the next start does not depend on the configuration. The
 * file may lag behind the log, which the node reads later.
 */
public final class MemberListFile {

    private static final String NONE = "-";
    private static final long NO_INDEX = -1;
    private static final String VOTER = "voter";
    /** A learner. */
    private static final String JOINING = "joining";

    private static final String OBSERVER = "observer";

    private static final String REMEDY =
            "it lists the group's members: list them in the configuration as 'dsfm member list' shows them,"
                    + " or copy the file from another node";

    private MemberListFile() {}

    /** Reads the file, or returns null if there is none. Older versions did not write it. */
    public static @Nullable MemberList read(Path directory) throws IOException, DamagedDataException {
        if (!SmallFile.MEMBERS.exists(directory)) {
            return null;
        }
        try {
            return parse(SmallFile.MEMBERS.read(directory, REMEDY).lines().toList());
        } catch (IllegalArgumentException e) {
            throw damaged(directory, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Like {@link #read}, but replaces a damaged or lost file. The identity file has the ids of the voters, and Ratis's copy of the
     * members or the configuration must agree with them.
     */
    public static @Nullable MemberList readOrRepair(Path directory, List<Member> configured)
            throws IOException, DamagedDataException {
        DataIdentity identity = DataIdentity.read(directory);
        MemberList members;
        try {
            members = read(directory);
        } catch (DamagedDataException e) {
            return replace(directory, identity, configured, e);
        }

        boolean isLost = members == null && identity.hasChangedMembers() && hasBeenMember(directory);
        return isLost ? replace(directory, identity, configured, damaged(directory, "the file is missing")) : members;
    }

    /** A node that is still being added has no file yet. */
    private static boolean hasBeenMember(Path directory) throws IOException {
        try {
            return JoinStateFile.find(directory)
                    .filter(state -> state.status() == JoinStatus.FULL && state.admittedAt() == null)
                    .isPresent();
        } catch (IllegalArgumentException e) {
            return false; // the node rejoins, which checks the voters
        }
    }

    /** Returns null if the configuration takes the file's place. */
    private static @Nullable MemberList replace(
            Path directory, DataIdentity identity, List<Member> configured, DamagedDataException damage)
            throws IOException, DamagedDataException {
        RaftDirectory raft = RaftDirectory.of(directory, identity.group());
        ConfigurationFile copy = ConfigurationFile.read(raft);
        MemberList members = copy == null ? null : new MemberList(copy.membersIndex(), copy.voters(), copy.observers());
        if (members != null && identity.hasVoters(members.voterIds())) {
            new DamagedFiles(directory).keepCopy(damage.file());
            write(directory, members);
            return members;
        }

        // A healthy node has no file if it stopped just after it was added, or during its first membership change.
        boolean isKnownToRatis =
                ConfigurationFile.exists(raft) || raft.newestSnapshot().index() < 0;
        if (!Files.exists(damage.file()) && isKnownToRatis) {
            return null;
        }

        if (!identity.hasVoters(MemberList.ofConfiguration(configured).voterIds())) {
            throw damage;
        }
        if (Files.exists(damage.file())) {
            new DamagedFiles(directory).setAside(damage.file());
        }
        return null;
    }

    private static DamagedDataException damaged(Path directory, String found) {
        return new DamagedDataException(SmallFile.MEMBERS.in(directory), found, REMEDY);
    }

    private static MemberList parse(List<String> lines) {
        long index = NO_INDEX;
        List<Member> voters = new ArrayList<>();
        List<Member> observers = new ArrayList<>();
        for (String line : lines) {
            String[] fields = line.split(" ", -1);
            if (line.startsWith("#")) {
                continue;
            }
            switch (fields[0]) {
                case "index" -> index = Long.parseLong(field(fields, 1, line));
                case VOTER -> voters.add(member(fields, line, Role.VOTER));
                case JOINING -> observers.add(member(fields, line, Role.VOTER));
                case OBSERVER -> observers.add(member(fields, line, Role.OBSERVER));
                default ->
                    throw new IllegalArgumentException(
                            "found '" + line + "', accepted: index, " + VOTER + ", " + JOINING + " or " + OBSERVER);
            }
        }
        if (index < 0 || voters.isEmpty()) {
            throw new IllegalArgumentException("found no index or no voter");
        }
        return new MemberList(index, voters, observers);
    }

    private static Member member(String[] fields, String line, Role role) {
        String http = field(fields, 4, line);
        return new Member(
                field(fields, 1, line),
                HostPort.parse(field(fields, 2, line)),
                HostPort.parse(field(fields, 3, line)),
                http.equals(NONE) ? null : HostPort.parse(http),
                role);
    }

    private static String field(String[] fields, int index, String line) {
        if (index >= fields.length) {
            throw new IllegalArgumentException("found '" + line + "', which has too few fields");
        }
        return fields[index];
    }

    static void write(Path directory, MemberList members) throws IOException, DamagedDataException {
        if (members.isChanged()) {
            DataIdentity.onMembersChanged(directory, members.voterIds());
        }
        StringBuilder text =
                new StringBuilder("# The group's members, which override the configuration. Written by the node.\n");
        text.append("index ").append(members.index()).append('\n');
        members.voters().forEach(member -> append(text, VOTER, member));
        members.observers()
                .forEach(member -> append(text, member.role() == Role.OBSERVER ? OBSERVER : JOINING, member));
        SmallFile.MEMBERS.write(directory, text.toString());
    }

    private static void append(StringBuilder text, String kind, Member member) {
        String http = Objects.toString(member.httpAddress(), NONE);
        text.append(kind + " " + member.node() + " " + member.raftAddress() + " " + member.clientAddress() + " " + http
                + "\n");
    }
}

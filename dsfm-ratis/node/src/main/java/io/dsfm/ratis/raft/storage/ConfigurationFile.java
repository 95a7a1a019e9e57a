package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.DiskFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Ratis's copy of the last committed configuration entry. It has no checksum, so it is compared with the log or the stored members.
 *
 * <p>Without the file and the entry, Ratis starts from the stored voters, in a form that says that the members have never changed. As
 * leader, it would replicate that. After a membership change, the file is therefore rebuilt.
 *
 * @param membersIndex the index of the members' entry; 0 if they have never changed
 * @param observers the learners and observers
 */
public record ConfigurationFile(RaftDirectory group, long membersIndex, List<Member> voters, List<Member> observers) {
    private static final String FILE = "raft-meta.conf";
    private static final String BOOTSTRAP_FILE = "raft-meta.bootstrap";

    public static boolean exists(RaftDirectory group) {
        return Files.exists(group.segments().resolve(FILE));
    }

    /**
     * Deletes the members that Ratis stored at the last start. Ratis would refuse to start with others, although they change
     * while a node joins.
     */
    public static void deleteBootstrapMembers(RaftDirectory group) throws IOException {
        Files.deleteIfExists(group.segments().resolve(BOOTSTRAP_FILE));
    }

    /** Returns the members in the file, unverified. Returns null unless it holds a completed membership change. */
    public static @Nullable ConfigurationFile read(RaftDirectory group) throws IOException {
        LogEntryProto entry = readEntry(group);
        if (entry == null || entry.getConfigurationEntry().getOldPeersCount() > 0) {
            return null;
        }

        RaftConfigurationProto configuration = entry.getConfigurationEntry();
        try {
            return new ConfigurationFile(
                    group,
                    entry.getIndex(),
                    members(configuration.getPeersList()),
                    members(configuration.getListenersList()));
        } catch (IllegalArgumentException | IllegalStateException e) {
            return null; // it has no client addresses, or a damaged address or id
        }
    }

    /**
     * Replaces a damaged or missing file, given the stored members.
     *
     * @param isLogDamaged whether the log may have lost the file's entry
     */
    public void repair(boolean isLogDamaged) throws IOException {
        Path file = group.segments().resolve(FILE);
        LogEntryProto entry = readEntry(group);
        if (entry != null && isPlausible(entry, isLogDamaged)) {
            return;
        }

        if (isMembersEntryInSnapshot()) { // Ratis will not apply it again
            group.damagedFiles().keepCopy(file);
            LogEntryProto rebuilt = LogEntryProto.newBuilder()
                    .setIndex(membersIndex)
                    .setConfigurationEntry(ofMembers(0))
                    .build();
            DurableFile.write(group.segments(), FILE, rebuilt.toByteArray());
        } else if (Files.exists(file)) {
            group.damagedFiles().setAside(file);
        }
    }

    /** Returns null if the file is missing or malformed. */
    private static @Nullable LogEntryProto readEntry(RaftDirectory group) throws IOException {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(
                    DamagedFiles.readOrEmpty(group.segments().resolve(FILE)));
            // With a damaged length, the last peers parse as unknown fields.
            boolean isWhole = entry.getConfigurationEntry().getPeersCount() > 0
                    && entry.getUnknownFields().asMap().isEmpty();
            return isWhole ? entry : null;
        } catch (NoSuchFileException | InvalidProtocolBufferException e) {
            return null;
        }
    }

    private boolean isPlausible(LogEntryProto entry, boolean isLogDamaged) throws IOException {
        LogEntryProto original = findInLog(entry.getIndex());
        if (original != null && original.getTerm() == entry.getTerm()) {
            return isSame(original.getConfigurationEntry(), entry.getConfigurationEntry());
        }
        boolean isOfTransfer = entry.getTerm() == 0; // it arrives with a snapshot's first chunk, or was rebuilt
        return (isOfTransfer
                        || isLogDamaged
                        || entry.getIndex() <= group.newestSnapshot().index())
                && matchesMembers(entry.getIndex(), entry.getConfigurationEntry());
    }

    private boolean isMembersEntryInSnapshot() throws IOException {
        return membersIndex != 0
                && membersIndex <= group.newestSnapshot().index()
                && Files.isDirectory(group.segments());
    }

    private boolean isMembersEntryCompacted() throws IOException {
        return isMembersEntryInSnapshot() && findInLog(membersIndex) == null;
    }

    private @Nullable LogEntryProto findInLog(long index) throws IOException {
        @Nullable LogEntryProto[] found = {null};
        for (SegmentName segment : SegmentName.in(group.segments())) {
            if (index < segment.firstIndex() || segment.endIndex() < index) {
                continue;
            }

            try (SegmentFile file = new SegmentFile(segment)) {
                file.read(entry -> {
                    found[0] = entry.index() == index ? entry.parse() : null;
                    return entry.index() < index;
                });
            } catch (DamagedDataException | DamagedSegmentException e) {
                return null; // log recovery has reported it
            } catch (IOException e) {
                if (DiskFault.isEnvironmental(e)) {
                    throw e;
                }
                return null;
            }
        }
        return found[0];
    }

    /** Only a membership change writes client addresses. The stored members may lag behind a later change. */
    private boolean matchesMembers(long index, RaftConfigurationProto configuration) throws IOException {
        Set<RaftPeerProto> peers = peers(configuration);
        boolean hasDistinctIds =
                peers.stream().map(RaftPeerProto::getId).distinct().count()
                        == configuration.getPeersCount() + configuration.getListenersCount();
        if (!hasDistinctIds || !configuration.getUnknownFields().asMap().isEmpty()) {
            return false;
        }

        boolean isChanged =
                peers.stream().anyMatch(peer -> !peer.getClientAddress().isEmpty());
        if (isChanged && !areWellFormed(peers)) {
            return false;
        }
        if (membersIndex == 0) {
            return isChanged
                    || (configuration.getOldPeersCount() == 0
                            && areAmong(configuration.getPeersList(), voters)
                            && areAmong(configuration.getListenersList(), observers));
        }
        if (index == membersIndex) {
            return isSame(configuration, ofMembers(configuration.getPeers(0).getPriority()));
        }
        return index > membersIndex || !isMembersEntryCompacted();
    }

    private static boolean areWellFormed(Set<RaftPeerProto> peers) {
        try {
            return !members(peers.stream()
                            .filter(peer -> !peer.getClientAddress().isEmpty())
                            .toList())
                    .isEmpty();
        } catch (IllegalArgumentException | IllegalStateException e) {
            return false;
        }
    }

    /** Only a membership change sets a priority. */
    private static boolean areAmong(List<RaftPeerProto> peers, List<Member> members) {
        List<String> ids = members.stream().map(Member::node).toList();
        return peers.stream()
                .allMatch(peer ->
                        peer.getPriority() == 0 && ids.contains(peer.getId().toStringUtf8()));
    }

    /** Ignores the order of the peers. */
    private static boolean isSame(RaftConfigurationProto one, RaftConfigurationProto other) {
        return Set.copyOf(one.getPeersList()).equals(Set.copyOf(other.getPeersList()))
                && Set.copyOf(one.getListenersList()).equals(Set.copyOf(other.getListenersList()))
                && Set.copyOf(one.getOldPeersList()).equals(Set.copyOf(other.getOldPeersList()));
    }

    /** The priority has no effect, because all members have the same. */
    private RaftConfigurationProto ofMembers(int priority) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        voters.forEach(member ->
                configuration.addPeers(MemberPeers.peer(member, priority).getRaftPeerProto()));
        observers.forEach(member ->
                configuration.addListeners(MemberPeers.peer(member, priority).getRaftPeerProto()));
        return configuration.build();
    }

    private static List<Member> members(List<RaftPeerProto> peers) {
        return peers.stream()
                .map(ProtoUtils::toRaftPeer)
                .map(MemberPeers::member)
                .sorted(Comparator.comparing(Member::node))
                .toList();
    }

    private static Set<RaftPeerProto> peers(RaftConfigurationProto configuration) {
        return Stream.concat(configuration.getPeersList().stream(), configuration.getListenersList().stream())
                .collect(Collectors.toSet());
    }
}

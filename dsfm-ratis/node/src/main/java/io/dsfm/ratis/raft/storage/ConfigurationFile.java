package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.support.disk.DamagedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * Ratis's copy of the last committed configuration entry. It has no checksum, so it is compared with the log or the stored members.
 * Without the file, Ratis starts from those.
 *
 * @param membersIndex the index of the stored members' entry; 0 if they have never changed
 * @param names the ids and addresses of the stored members
 */
public record ConfigurationFile(RaftDirectory group, long membersIndex, Set<String> names) {
    private static final String FILE = "raft-meta.conf";

    /** The log must be intact. */
    public void setAsideIfDamaged() throws IOException {
        Path file = group.segments().resolve(FILE);
        if (Files.exists(file) && !isPlausible(DamagedFiles.readOrEmpty(file))) {
            group.damagedFiles().setAside(file);
        }
    }

    private boolean isPlausible(byte[] bytes) throws IOException {
        LogEntryProto entry;
        try {
            entry = LogEntryProto.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
        if (entry.getConfigurationEntry().getPeersCount() == 0) {
            return false;
        }

        LogEntryProto original = findInLog(entry.getIndex());
        if (original != null && original.getTerm() == entry.getTerm()) {
            return peers(original.getConfigurationEntry()).equals(peers(entry.getConfigurationEntry()));
        }
        boolean isOfTransfer = entry.getTerm() == 0; // it arrives with a snapshot's first chunk
        return (isOfTransfer || entry.getIndex() <= group.newestSnapshot().index())
                && matchesMembers(entry.getIndex(), entry.getConfigurationEntry());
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
                throw new IOException("a log segment became unreadable during startup: file=" + segment.path(), e);
            }
        }
        return found[0];
    }

    /** Only a membership change writes client addresses. The stored members may lag behind a later change. */
    private boolean matchesMembers(long index, RaftConfigurationProto configuration) {
        Set<RaftPeerProto> peers = peers(configuration);
        if (peers.stream().map(RaftPeerProto::getId).distinct().count()
                != configuration.getPeersCount() + configuration.getListenersCount()) {
            return false;
        }

        boolean isChanged =
                peers.stream().anyMatch(peer -> !peer.getClientAddress().isEmpty());
        if (isChanged ? index != membersIndex : membersIndex != 0) {
            return true;
        }

        Stream<String> found = configuration.getPeersList().stream()
                .flatMap(peer -> isChanged
                        ? Stream.of(peer.getId().toStringUtf8(), peer.getAddress(), peer.getClientAddress())
                        : Stream.of(peer.getId().toStringUtf8()));
        return found.allMatch(names::contains);
    }

    private static Set<RaftPeerProto> peers(RaftConfigurationProto configuration) {
        return Stream.concat(configuration.getPeersList().stream(), configuration.getListenersList().stream())
                .collect(Collectors.toSet());
    }
}

package io.dsfm.ratis.raft.rpc;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/**
 * Keeps elections possible while one voter is promoted or removed. Ratis cannot let that node campaign during the
 * change, so the node would block all candidates if its vote were needed and its log were the longest. Two rules
 * prevent that:
 *
 * <ul>
 *   <li>A candidate that knows of the change needs only a majority of the other voters. That is safe because it
 *       overlaps every majority of the old and of the new voters.
 *   <li>A node gets the entry that begins its removal only after such a majority has stored it. So whenever the node is
 *       unable to campaign, a candidate that does not need it exists.
 * </ul>
 *
 * <p>Source: Ongaro's dissertation, §4.1 and §4.2.2.
 */
final class VoterChange {

    private VoterChange() {}

    /** The voters that stay through a change of one voter. In any other case, all voters. */
    static Collection<RaftPeer> electors(RaftConfiguration members) {
        Collection<RaftPeer> old = members.getPreviousPeers();
        List<RaftPeer> all = List.copyOf(members.getAllPeers());
        List<RaftPeer> staying = members.getCurrentPeers().stream()
                .filter(peer -> lists(old, peer.getId()))
                .toList();
        return !staying.isEmpty() && all.size() == staying.size() + 1 ? staying : all;
    }

    static boolean isMajority(Collection<RaftPeer> voters, Predicate<RaftPeerId> counts) {
        return voters.stream().map(RaftPeer::getId).filter(counts).count() > voters.size() / 2;
    }

    /** Whether a voter has an entry on disk. */
    interface Storage {
        boolean has(RaftPeerId voter, long index);
    }

    /** Returns the first of these entries that may be sent to the follower. */
    static List<LogEntryProto> sendable(
            List<LogEntryProto> entries, RaftPeerId follower, long commitIndex, Storage storage) {
        for (int i = 0; i < entries.size(); i++) {
            LogEntryProto entry = entries.get(i);
            if (entry.hasConfigurationEntry() && entry.getIndex() > commitIndex) {
                RaftConfiguration members = LogProtoUtils.toRaftConfiguration(entry);
                boolean isLeaving =
                        lists(members.getPreviousPeers(), follower) && !lists(members.getCurrentPeers(), follower);
                if (isLeaving
                        && !isMajority(members.getCurrentPeers(), voter -> storage.has(voter, entry.getIndex()))) {
                    return entries.subList(0, i);
                }
            }
        }
        return entries;
    }

    static boolean lists(Collection<RaftPeer> peers, RaftPeerId node) {
        return peers.stream().map(RaftPeer::getId).anyMatch(node::equals);
    }
}

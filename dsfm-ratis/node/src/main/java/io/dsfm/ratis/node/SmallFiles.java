package io.dsfm.ratis.node;

import io.dsfm.ratis.node.group.membership.MembershipTracker;
import io.dsfm.ratis.node.release.SkipStore;
import io.dsfm.ratis.node.snapshot.DataVersion;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import java.io.IOException;
import java.util.List;

/**
 * The small files that a start needs. A running node has their content in memory, so it repairs them without other nodes.
 *
 * <p>Threading: any thread that may block.
 */
record SmallFiles(
        StoredState stored,
        RatisReplica log,
        DataVersion version,
        MembershipTracker membership,
        SkipStore skips,
        VersionArchive versions) {

    /** Rewrites the damaged files, and returns their number. */
    int repair() throws IOException {
        stored.raft().damagedFiles().prune();
        MemberList members = stored.members().list();
        List<String> changedVoters = members.isChanged() ? members.voterIds() : null;
        List<Boolean> repaired = List.of(
                DataIdentity.repair(stored.directory(), stored.identity(), version.recordedVersion(), changedVoters),
                stored.join().repairFile(),
                membership.repairFile(),
                skips.repairFile(stored.raft().damagedFiles()),
                log.repairVote(),
                versions.repairBuilds(),
                versions.repairFile(),
                members.voters().size() > 1 && EarlierVotes.setAsideIfDamaged(stored.raft()));
        return (int) repaired.stream().filter(wasDamaged -> wasDamaged).count();
    }
}

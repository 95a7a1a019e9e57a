package io.dsfm.ratis.node;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.network.access.GroupPolicy;
import io.dsfm.ratis.node.group.election.VoteBackupFile;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.group.membership.MemberListFile;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.log.LogFiles;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.stored.directory.InheritedCallers;
import io.dsfm.ratis.stored.directory.RestoredTerm;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DiskFault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that a node loads from its data directory before it takes part in the group.
 *
 * @param config the configuration, with the stored voters in place of the configured ones
 * @param isNonVoter whether Ratis must start this node as a non-voter, until the log promotes it
 * @param missing the last released result, if the log lacks it
 */
record StoredState(
        NodeConfig config,
        Path directory,
        DataIdentity identity,
        Members members,
        RecoveryState recovery,
        JoinCoordinator join,
        VoteBackupFile votes,
        RestoredTerm restoredTerm,
        Skips skips,
        EarlierVotes earlierVotes,
        LastCalls lastCalls,
        boolean isNonVoter,
        LogFiles logFiles,
        Watermark missing,
        InheritedCallers inheritedCallers) {

    private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);

    /**
     * Loads the state, and repairs what needs no other node.
     *
     * @param asksToJoin whether this is a new node for a running group
     */
    static StoredState load(
            NodeConfig configured, Path directory, boolean asksToJoin, PeerNetwork network, VersionArchive versions)
            throws DamagedDataException, NodeStartException {
        try {
            RaftDirectory raft = RaftDirectory.of(directory, configured.group());
            SnapshotStore.deleteLeftovers(raft); // first, because the repairs need room
            new DiskSpace(configured, directory).makeRoomForStart();
            Members members =
                    new Members(configured.members(), MemberListFile.readOrRepair(directory, configured.members()));
            String difference = members.difference(configured.node());
            if (difference != null) {
                LOG.warn("{}: node={}, group={}", difference, configured.node(), configured.group());
            }
            NodeConfig config = withVoters(configured, members.list());
            List<String> nodes = config.members().stream().map(Member::node).toList();
            InheritedCallers inheritedCallers = InheritedCallers.open(
                    directory, new GroupPolicy(config).seesCertificates(), new SyncedEntryFile(directory).exists());
            CheckedData checked = CheckedData.of(config, directory, members.list());
            JoinState joinState = checked.joinState();
            // A member that has lost data needs no admission, even if its command line still asks for one.
            boolean isJoining = asksToJoin && joinState.status() != JoinStatus.JOINING;

            // Derived from the clock, so that replies to an earlier run of this node are not mistaken for current ones.
            long firstRequestId = System.nanoTime() & Long.MAX_VALUE >> 1;
            RecoveryState recovery = RecoveryState.open(
                    directory, past(config, joinState), nodes.size(), nodes.indexOf(config.node()), firstRequestId);
            JoinCoordinator join = new JoinCoordinator(
                    config, directory, joinState, isJoining, recovery, network::refusal, firstRequestId);
            Optional.ofNullable(checked.damage()).ifPresent(join::onDamage);
            RestoredTerm restoredTerm = RestoredTerm.start(raft, Instant.now().getEpochSecond());
            VoteBackupFile votes = VoteBackupFile.start(directory, raft.segments());
            Skips skips = SkipFile.read(raft.path());
            EarlierVotes earlierVotes = EarlierVotes.read(raft.path());
            LastCalls lastCalls = LastCalls.open(directory, config.instances().size());
            versions.recordBuilds();
            boolean isNonVoter = isJoining || joinState.admittedAt() != null;
            return new StoredState(
                    config,
                    directory,
                    DataIdentity.read(directory),
                    members,
                    recovery,
                    join,
                    votes,
                    restoredTerm,
                    skips,
                    earlierVotes,
                    lastCalls,
                    isNonVoter,
                    checked.logFiles(),
                    checked.log().missing(),
                    inheritedCallers);
        } catch (IOException e) {
            throw new NodeStartException(
                    NodeStartException.Kind.FAILED,
                    DiskFault.explain("the data directory cannot be used: directory=" + directory, e),
                    e);
        }
    }

    ResultFormat resultFormat() {
        return identity.allowsBlocks() ? ResultFormat.BLOCKS : ResultFormat.RECORDS;
    }

    RaftDirectory raft() {
        return RaftDirectory.of(directory, config.group());
    }

    static Path resultsDirectory(Path directory) {
        return directory.resolve("stream");
    }

    /** Lists the voters and this node, which always uses the addresses from its own configuration. */
    private static NodeConfig withVoters(NodeConfig config, MemberList list) {
        List<Member> members = new ArrayList<>(list.voters());
        members.replaceAll(member -> member.node().equals(config.node()) ? config.self() : member);
        if (members.stream().noneMatch(member -> member.node().equals(config.node()))) {
            members.add(config.self());
        }
        return config.withMembers(members);
    }

    /** Whether the node may have lost entries that it acknowledged. */
    private static RecoveryState.Past past(NodeConfig config, JoinState joinState) {
        if (joinState.status() != JoinStatus.FULL) {
            return RecoveryState.Past.LOST;
        }
        return ReleaseRules.level(config) == ReleaseLevel.COMMITTED
                ? RecoveryState.Past.COMMITTED
                : RecoveryState.Past.UNKNOWN;
    }
}

package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.node.group.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.group.coordination.FallbackProtocol;
import io.dsfm.ratis.node.group.coordination.JoinProtocol;
import io.dsfm.ratis.node.group.coordination.ProgressProtocol;
import io.dsfm.ratis.node.group.coordination.ProgressSender;
import io.dsfm.ratis.node.group.coordination.QueryProtocol;
import io.dsfm.ratis.node.group.coordination.RecoveryProtocol;
import io.dsfm.ratis.node.group.coordination.RemovalProtocol;
import io.dsfm.ratis.node.group.coordination.RoomProtocol;
import io.dsfm.ratis.node.group.coordination.StalenessProtocol;
import io.dsfm.ratis.node.group.coordination.Ticker;
import io.dsfm.ratis.node.group.election.DivisionMonitor;
import io.dsfm.ratis.node.group.election.FastFailover;
import io.dsfm.ratis.node.group.election.VoteGuard;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.group.join.Rivals;
import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.node.group.membership.MemberChanges;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.membership.MembershipPublisher;
import io.dsfm.ratis.node.group.membership.MembershipTracker;
import io.dsfm.ratis.node.group.membership.ReportedVoters;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.instance.NodeHeaps;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.snapshot.SnapshotProtocol;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.AppendGate;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.support.disk.DiskWatch;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.support.thread.Termination;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/** Assembles the components for membership, elections, joining and recovery, which {@link PeerEvents} drives. */
final class PeerParts {

    final AppendGate appendGate = new AppendGate();
    final FollowerTracker followers = new FollowerTracker();
    final MembershipTracker membership;
    final MemberChanges changes;
    final FastFailover failover;
    final VoteGuard guard;
    final ProgressSender sender;
    final ProgressProtocol progress;
    final RecoveryProtocol recoveryPolls;
    final JoinProtocol joinPolls;
    final StalenessProtocol staleness;
    final CatchUpProtocol catchUp;
    final RemovalProtocol removal;
    final Rivals rivals;
    final SnapshotProtocol snapshotPolls;
    final FallbackProtocol fallbacks;
    final QueryProtocol queries;
    final NodeHeaps heaps;
    final RoomProtocol roomNotices;
    final Ticker ticker;

    private final ScheduledExecutorService executor =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("peering"));

    /** Writes small files for the tick thread, which must keep sending reports while the disk is slow or hangs. */
    final ExecutorService fileWriter = Executors.newSingleThreadExecutor(Daemons.named("file-writer"));

    PeerParts(
            StoredState stored,
            PeerNetwork network,
            StorageParts storage,
            ExecutionParts executing,
            Snapshots snapshots,
            GroupParts.Callbacks callbacks) {
        NodeConfig config = stored.config();
        Raft log = storage.log();
        DiskWatch disk = storage.disk();
        String node = config.node();
        Path directory = stored.directory();
        Members members = stored.members();
        RecoveryState recovery = stored.recovery();
        JoinCoordinator join = stored.join();
        Execution execution = executing.execution();
        LeaderLease lease = executing.lease();
        BooleanSupplier hasLease = executing.rules().lease();
        Fatal fatal = callbacks.fatal();

        followers.expect(members.others(node));
        MembershipPublisher publisher = new MembershipPublisher(
                node, members, network, recovery, lease, followers, callbacks.onMembersChanged());
        membership = new MembershipTracker(config, directory, members, log, publisher, execution.release(), join);
        changes = new MemberChanges(
                config.self(), members, membership, followers, network, join::excludesLegacyNodes, log, executor);

        failover = new FastFailover(
                node, members::voters, log, network, this::isFitToLead, disk::syncMillis, executor, fatal);
        DivisionMonitor division =
                new DivisionMonitor(config, members, membership, log, Ticker.TICK_MILLIS, callbacks.onRemoved(), fatal);
        guard = new VoteGuard(
                node,
                members,
                recovery,
                stored.votes(),
                stored.restoredTerm(),
                log,
                execution,
                division,
                failover,
                disk);

        sender = new ProgressSender(node, members, network, log, execution, recovery, disk);
        boolean isAcknowledging = ReleaseRules.level(config) != ReleaseLevel.COMMITTED;
        snapshotPolls = new SnapshotProtocol(network, log, execution, snapshots, followers);
        progress = new ProgressProtocol(
                sender, log, execution, recovery, followers, snapshotPolls::hasNews, isAcknowledging);
        recoveryPolls = new RecoveryProtocol(sender, members, log, recovery, stored.restoredTerm());
        // Only a leader with a lease can be sure that no other leader has promoted the node.
        joinPolls = new JoinProtocol(
                sender,
                join,
                recovery,
                members,
                new ReportedVoters(node, members, membership, join),
                log,
                other -> membership.isNew(other) && hasLease.getAsBoolean(),
                stored.inheritedCallers(),
                other ->
                        !network.featureLevel(other).orElse(FeatureLevel.LATEST).isAtLeast(FeatureLevel.LOGGED_LIMITS));
        staleness = new StalenessProtocol(sender, log, execution, lease);
        catchUp = new CatchUpProtocol(
                sender, log, execution, lease, config.timeouts().electionMax());
        removal = new RemovalProtocol(sender, members, membership, division, hasLease);

        rivals = new Rivals(config, directory, fileWriter, members::contains, () -> catchUp.leaderId() != null, fatal);
        fallbacks = new FallbackProtocol(node, members, network, log, execution);
        execution.release().fallbacks().connect(fallbacks);
        queries = new QueryProtocol(node, members, network, log, execution);
        execution.queries().agreement().connect(queries);
        executing.allowDigestTurns(config, () -> reachesAllVoters(node, members.voters(), network));
        heaps = new NodeHeaps(execution.instances());
        roomNotices = new RoomProtocol(node, members, network, heaps, disk, log::isLeader);

        ticker = new Ticker(executor, division, fatal);
        if (join.isParticipating()) {
            appendGate.open();
        }
    }

    /** Without another voter, or while one is down, a majority of digests needs all of this node's. */
    private static boolean reachesAllVoters(String self, List<String> voters, PeerNetwork network) {
        return voters.size() > 1 && voters.stream().allMatch(voter -> voter.equals(self) || network.isConnected(voter));
    }

    boolean isFitToLead() {
        return guard.isFitToLead();
    }

    void close() {
        executor.shutdownNow();
        Termination.await("peering", executor);
        fileWriter.shutdown();
        Termination.await("file-writer", fileWriter);
        membership.close();
        snapshotPolls.close();
        guard.close();
    }
}

package io.dsfm.ratis.node.coordination;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.coordination.ProgressMessage.Kind;
import io.dsfm.ratis.node.election.DivisionMonitor;
import io.dsfm.ratis.node.election.FastFailover;
import io.dsfm.ratis.node.election.LogProbe;
import io.dsfm.ratis.node.election.VoteBackupFile;
import io.dsfm.ratis.node.election.VoteGuard;
import io.dsfm.ratis.node.join.JoinCoordinator;
import io.dsfm.ratis.node.join.Rivals;
import io.dsfm.ratis.node.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.lifecycle.NodeState;
import io.dsfm.ratis.node.membership.FollowerTracker;
import io.dsfm.ratis.node.membership.MemberChanges;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.membership.MembershipListener;
import io.dsfm.ratis.node.membership.MembershipTracker;
import io.dsfm.ratis.node.membership.MembershipVersion;
import io.dsfm.ratis.node.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.release.SkipAgent;
import io.dsfm.ratis.node.snapshot.job.Snapshots;
import io.dsfm.ratis.node.snapshot.schedule.SnapshotProtocol;
import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.peer.socket.PeerSockets;
import io.dsfm.ratis.raft.AppendGate;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.GroupTime;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.PeerListener;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.raft.ReplicationDelay;
import io.dsfm.ratis.raft.SnapshotListener;
import io.dsfm.ratis.thread.Daemons;
import io.dsfm.ratis.thread.Fatal;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Connects joining, recovery, membership and elections to the network and to the clock. It dispatches the messages that
 * nodes exchange in addition to Raft's, and runs the periodic tick, which also samples the node's {@link NodeState}.
 *
 * <p>Threading: any thread; non-blocking. Ticks run on a dedicated thread.
 */
public final class PeerCoordinator implements PeerListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerCoordinator.class);
    /** A peer that does not reply for this long counts as down until it reconnects. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    private static final long TICK_MILLIS = 20;
    /** One tick in this many is a slow tick, which repeats messages and runs housekeeping. */
    private static final int SLOW_TICKS = 10;
    /** After this many ticks without a leader, the node polls its peers. */
    private static final int LEADERLESS_TICKS = 50;
    /** A poll id below that of every real poll and probe. */
    private static final long NO_POLL = 0;

    private final NodeConfig.Member self;
    private final NodeLifecycle lifecycle;
    private final Members members;
    private final PeerNetwork network;
    private final Raft log;
    private final Execution execution;
    private final RecoveryState recovery;
    private final JoinCoordinator join;
    private final LeaderLease lease;
    private final long leaseNanos;
    private final ReplicationDelay replicationDelay;
    private final Fatal fatal;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final ScheduledExecutorService executor =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("peering"));
    private final AppendGate appendGate = new AppendGate();
    private final FollowerTracker followers = new FollowerTracker();
    private final MembershipTracker membership;
    private final MemberChanges changes;
    private final FastFailover failover;
    private final DivisionMonitor division;
    private final VoteGuard guard;
    private final ProgressSender sender;
    private final ProgressProtocol progress;
    private final RecoveryProtocol recoveryPolls;
    private final JoinProtocol joinPolls;
    private final StalenessProtocol staleness;
    private final CatchUpProtocol catchUp;
    private final Rivals rivals;
    private final SnapshotProtocol snapshotPolls;
    private final FallbackProtocol fallbacks;
    private final PoisonProtocol poison;

    private volatile @Nullable Future<?> ticking;
    private volatile int ticks;
    /** The tick at which this node last heard from a leader. */
    private volatile int heardTick;

    private final MembershipListener listener;
    /** The group id that clients have been told. */
    private long announcedIdentity;

    /** Whether this node is the only voter, and has yet to start its first election. */
    private boolean isElectionDeferred;

    private int leaderlessTicks;
    private volatile long leaderlessMillis;

    /** Creates the coordinator, which sends nothing on its own until {@link #start}. */
    public PeerCoordinator(
            NodeConfig config,
            Path directory,
            NodeLifecycle lifecycle,
            Members members,
            MembershipListener listener,
            PeerNetwork network,
            RecoveryState recovery,
            VoteBackupFile votes,
            JoinCoordinator join,
            LeaderLease lease,
            ReplicationDelay replicationDelay,
            Raft log,
            Execution execution,
            Snapshots snapshots,
            SkipAgent skips,
            Fatal fatal) {
        this.self = config.self();
        this.lifecycle = lifecycle;
        this.members = members;
        this.network = network;
        this.log = log;
        this.execution = execution;
        this.recovery = recovery;
        this.join = join;
        this.lease = lease;
        this.leaseNanos = config.timeouts().electionMin().toNanos();
        this.replicationDelay = replicationDelay;
        this.fatal = fatal;
        this.listener = listener;
        this.announcedIdentity = join.identity();
        String node = config.node();

        sender = new ProgressSender(node, members, network, log, execution, recovery);
        followers.expect(sender.others());
        MembershipTracker.Dependents dependents =
                new MembershipTracker.Dependents(network, execution, recovery, lease, followers, listener);
        membership = new MembershipTracker(config, directory, members, log, dependents, join);
        changes = new MemberChanges(
                self, members, membership, followers, network, join::excludesLegacyNodes, log, executor);

        failover = new FastFailover(
                node, members::voters, log, new LogProbe(network, log.elections()), this::isFitToLead, executor, fatal);
        division = new DivisionMonitor(config, members, membership, log, TICK_MILLIS, listener::onRemoved, fatal);
        guard = new VoteGuard(node, members, recovery, votes, log, execution, division, failover);

        boolean isAcknowledging = ReleaseRules.level(config) != ReleaseLevel.COMMITTED;
        progress = new ProgressProtocol(sender, log, execution, recovery, followers, isAcknowledging);
        recoveryPolls = new RecoveryProtocol(sender, members, log, recovery);
        // Only a leader with a lease can be sure that no other leader has promoted the node.
        joinPolls =
                new JoinProtocol(sender, join, recovery, members, log, other -> membership.isNew(other) && hasLease());
        staleness = new StalenessProtocol(sender, log, execution, lease);
        catchUp = new CatchUpProtocol(
                sender, log, execution, lease, config.timeouts().electionMax());
        rivals = new Rivals(config, directory, members::contains, () -> catchUp.leaderId() != null, fatal);
        snapshotPolls = new SnapshotProtocol(network, log, execution, snapshots, followers);
        fallbacks = new FallbackProtocol(node, members, network, log, execution);
        execution.release().fallbacks().connect(fallbacks);
        poison = new PoisonProtocol(
                network,
                execution,
                skips,
                join::isParticipating,
                () -> members.list().isObserver(node));
        if (join.isParticipating()) {
            appendGate.open();
        }
    }

    /** Creates the socket network for a configuration. Closing the network shuts down {@code eventLoops}. */
    public static PeerNetwork network(
            NodeConfig config, String membersDigest, @Nullable NodeTls tls, EventLoopGroup eventLoops) {
        Map<String, InetSocketAddress> others = new LinkedHashMap<>();
        for (NodeConfig.Member member : config.members()) {
            if (!member.node().equals(config.node())) {
                others.put(member.node(), MembershipTracker.address(member.raftAddress()));
            }
        }
        HostPort here = config.listening().raftAddress();
        InetSocketAddress bind = new InetSocketAddress(here.host(), here.port());
        PeerSockets sockets = new PeerSockets(
                config.group(), config.node(), membersDigest, bind, others, REPLY_TIMEOUT, tls, eventLoops);
        sockets.declare(new ClientAddresses(
                config.self().clientAddress().toString(),
                Objects.toString(config.network().external().get(config.node()), "")));
        return sockets;
    }

    /** Returns the hooks through which the Ratis server's RPCs pass. */
    public PeerWiring wiring(SnapshotListener snapshots, GroupTime time) {
        return new PeerWiring(
                network,
                guard,
                lease,
                this,
                replicationDelay,
                appendGate,
                snapshots,
                time,
                execution.stream().foundIndex());
    }

    public ElectionGuard guard() {
        return guard;
    }

    public FollowerTracker followers() {
        return followers;
    }

    public MemberChanges changes() {
        return changes;
    }

    public CatchUpProtocol catchUp() {
        return catchUp;
    }

    public Rivals rivals() {
        return rivals;
    }

    public AppendGate appendGate() {
        return appendGate;
    }

    /** Whether this node knows of no reason why it could not be elected. */
    public boolean isFitToLead() {
        return guard.isFitToLead();
    }

    /**
     * Returns the latest {@link System#nanoTime} at which this non-voter's committed log included every released
     * result, or null if no leader has replied yet.
     */
    public @Nullable Long asOfNanos() {
        return staleness.asOfNanos();
    }

    /** On the leader, returns the last index that a member, or a node that is being added, has executed; or 0. */
    public long executedIndex(String node) {
        return snapshotPolls.executedIndex(node);
    }

    /** Returns the length of the current or most recent period without a leader. */
    public long leaderlessMillis() {
        return leaderlessMillis;
    }

    /** Called once Ratis has started and may campaign. */
    public void onLogOpen() {
        membership.onLogOpen();
        isElectionDeferred = join.isAlone() && !canLeadAlone();
    }

    /** Starts ticking. {@code housekeeping} runs on every slow tick. */
    public void start(Runnable housekeeping) {
        ticking = executor.scheduleWithFixedDelay(
                () -> tick(housekeeping), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Stops ticking before the log is closed. Incoming messages are still handled. */
    public void stopTicking() {
        Future<?> started = ticking;
        if (started != null) {
            started.cancel(false);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        snapshotPolls.close();
        guard.close();
    }

    /** Called when this node is ready to serve as the leader of {@code term}, or is not the leader. */
    public void onLeader(long term, boolean leads) {
        if (leads != sender.isLeader()) {
            lease.reset();
        }
        sender.onLeader(term, leads);
        membership.follow(); // before any release: the previous leader may have been changing the voters
        if (leads) {
            failover.onLeader();
            followers.onLeader();
        }
        execution.onLeader(term, leads);
    }

    /** Called when any node is known to be the leader. */
    public void onLeaderKnown() {
        failover.onLeader();
    }

    /** Called when an instance has executed entries. */
    public void onExecuted() {
        if (progress.isAcknowledging()) {
            progress.reportExecuted(ticks);
        }
    }

    @Override
    public void onProgress(String from, byte[] body) {
        if (FoundersMessage.matches(body)) {
            joinPolls.onFounders(from, FoundersMessage.decode(body));
            return;
        }
        if (JoinReplyMessage.matches(body)) {
            JoinReplyMessage reply = JoinReplyMessage.decode(MembershipVersion.strip(body, JoinReplyMessage.BYTES));
            joinPolls.onReply(from, reply, MembershipVersion.find(body, JoinReplyMessage.BYTES));
            return;
        }
        ProgressMessage message = ProgressMessage.decode(MembershipVersion.strip(body, ProgressMessage.BYTES));
        if (joinPolls.tryHandle(from, message)) {
            return;
        }
        switch (message.kind()) {
            case EXECUTED -> progress.onExecuted(from, message);
            case LEADER -> {
                recoveryPolls.onLeader(message);
                catchUp.onLeader(message);
            }
            case ASK -> {
                if (membership.hasRemoved(from) && hasLease()) {
                    sender.sendAsLeader(from, Kind.REMOVED, members.list().index());
                } else {
                    recoveryPolls.onPoll(from, message.requestId());
                }
            }
            case LOG -> recoveryPolls.onReply(from, message, MembershipVersion.find(body, ProgressMessage.BYTES));
            case ASK_RELEASED -> staleness.onRequest(from, message.requestId());
            case RELEASED -> staleness.onReply(message);
            case REMOVED -> {
                if (membership.wasRemovedBy(message.requestId())) {
                    division.onRemoved();
                }
            }
            case DESIGNATED -> {
                List<String> voters = members.voters();
                if (message.requestId()
                        < voters.size()) { // otherwise the voters are changing; the leader will repeat it
                    failover.onDesignated(from, voters.get((int) message.requestId()));
                }
            }
        }
    }

    @Override
    public CompletableFuture<byte[]> onRequest(String from, byte[] body) {
        if (PoisonProtocol.isRequest(body)) {
            return poison.onRequest(from, body);
        }
        return FallbackMessages.isRequest(body) ? fallbacks.onRequest(from, body) : snapshotPolls.onRequest(from, body);
    }

    private boolean hasLease() {
        return lease.isHeld(System.nanoTime(), leaseNanos);
    }

    private void tick(Runnable housekeeping) {
        try {
            if (!division.onTick()) {
                stopTicking();
            } else {
                tickOpenDivision(housekeeping);
            }
        } catch (RuntimeException e) {
            warning.log(LOG, Level.WARN, "tick", "periodic coordination with peers failed, will retry: " + e);
            LOG.debug("cause of the failed tick", e);
        } catch (Error e) {
            fatal.onFatal("periodic coordination with peers failed: " + e, e);
            throw e;
        }
    }

    private void tickOpenDivision(Runnable housekeeping) {
        int tick = ticks + 1;
        ticks = tick;
        boolean isSlowTick = tick % SLOW_TICKS == 0;
        if (isSlowTick) {
            membership.follow();
        } else {
            membership.followIfChanged();
        }
        lifecycle.observe(role());
        Watermark released = execution.release().released().watermark();
        recovery.learn(released);
        recovery.onLog(log.lastFlushedEntry()); // only fsynced entries end recovery
        progress.announceWatermark(released, isSlowTick);

        tryJoin();
        joinPolls.tick(isSlowTick);
        long identity = join.identity();
        rivals.tick(identity, System.nanoTime());
        if (identity != announcedIdentity) {
            announcedIdentity = identity;
            listener.onMembersChanged(); // sends each client a new welcome
        }
        if (join.isParticipating()) {
            catchUp.tick(isSlowTick);
            leaderlessTicks = catchUp.leaderId() == null ? leaderlessTicks + 1 : 0;
            if (leaderlessTicks > 0) {
                leaderlessMillis = leaderlessTicks * TICK_MILLIS;
            }
            recoveryPolls.tick(leaderlessTicks >= LEADERLESS_TICKS);
            if (!sender.isLeader() && tick - heardTick > LEADERLESS_TICKS && isSlowTick) {
                askWhetherRemoved(); // a non-voter never campaigns, so Ratis would not notice its removal
            }
        }

        followers.onTick(execution.release().released().index());
        // First, since a turn changes the successor.
        snapshotPolls.tick(sender.leaderTerm(), othersAndNewcomer(), members.voters());
        progress.announceSuccessor(members.voters(), isSlowTick);
        if (!progress.isAcknowledging()) {
            progress.reportExecuted(tick / SLOW_TICKS); // no result waits for these reports, so ticks suffice
        }
        if (isSlowTick) {
            if (members.list().isObserver(self.node())) {
                staleness.request();
            }
            onExecuted();
            // A new leader may have truncated the log without appending anything to execute.
            execution.onEntriesOf(log.term());
            housekeeping.run();
            poison.tick(othersAndNewcomer());
        }
    }

    /** The other members, and the node that is being added. */
    private List<String> othersAndNewcomer() {
        List<String> others = sender.others();
        String newcomer = changes.adding().orElse(null);
        return newcomer == null || others.contains(newcomer)
                ? others
                : Stream.concat(others.stream(), Stream.of(newcomer)).toList();
    }

    /** Derives the node's current state from the components that decide it. */
    private NodeState role() {
        if (!join.isParticipating()) {
            return NodeState.JOINING;
        }
        if (execution.isRestoring()) {
            return NodeState.RESTORING;
        }
        if (recovery.isRecovering()) {
            return NodeState.RECOVERING;
        }
        MemberList list = members.list();
        if (join.isNew() || list.isObserver(self.node())) {
            NodeConfig.Member listed = list.all()
                    .filter(member -> member.node().equals(self.node()))
                    .findFirst()
                    .orElse(self);
            return listed.role() == NodeConfig.Role.OBSERVER ? NodeState.OBSERVER : NodeState.LEARNER;
        }
        return switch (log.role()) {
            case LEADER -> NodeState.LEADER;
            case CANDIDATE -> NodeState.CANDIDATE;
            default -> NodeState.FOLLOWER;
        };
    }

    /** Starts accepting entries as soon as the join polls allow it. */
    private void tryJoin() {
        try {
            boolean hasJoined = join.tryParticipate(
                    term -> {
                        log.elections().advanceTerm(term);
                        guard.onVoted(term, self.node());
                    },
                    network.hasHeardCallers());
            if (hasJoined) {
                membership.follow(); // enables or disables elections, before any entry can change the members
                poison.onJoined();
                appendGate.open();
            }
            if (isElectionDeferred && canLeadAlone() && log.isStarted()) {
                isElectionDeferred = false;
                log.elections().startFirstElection();
            }
            join.onProgress();
            if (hasJoined && join.isFounder()) {
                rivals.onFounded(System.currentTimeMillis());
            }
        } catch (IOException | UncheckedIOException e) {
            fatal.onFatal("this node cannot join its group: " + e.getMessage(), e);
        }
    }

    private boolean canLeadAlone() {
        return join.isParticipating() && !execution.isRestoring();
    }

    /** Sends a poll, which the leader answers with {@link Kind#REMOVED} if this node is no longer a member. */
    private void askWhetherRemoved() {
        sender.others().forEach(node -> sender.send(node, Kind.ASK, EntryId.NONE, NO_POLL));
    }

    @Override
    public void onEntriesFrom(String leader, long term) {
        heardTick = ticks;
        catchUp.onHeard(term);
        execution.onEntriesOf(term);
    }

    @Override
    public void onDurable(long term, long index) {
        execution.release().onDurable(term, index);
    }

    @Override
    public void onFailed(String what, Throwable cause) {
        fatal.onFatal(what, cause);
    }

    @Override
    public void onGone(String node) {
        if (node.equals(log.leaderId())) {
            snapshotPolls.onLeaderLost();
        }
        failover.onGone(node);
    }

    @Override
    public void onData(String node) {
        join.onData(node);
    }

    @Override
    public void onLinkUp(String node) {
        followers.onLinkUp(node);
        rivals.onMet(node);
        poison.send(node);
    }

    @Override
    public void onLinkDown(String node) {
        followers.onLinkDown(node);
        poison.onLinkDown(node);
    }
}

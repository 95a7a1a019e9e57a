package io.dsfm.ratis.network.gateway;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.InputsRequest;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SnapshotTaken;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StopNotice;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.SocketTransport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One node of a {@link FakeGroup}, with a real gateway on a port of its own.
 *
 * <p>Threading: any.
 */
public final class FakeNode implements NodeService, AutoCloseable {
    /** What each status reports as the group's id. */
    public volatile Supplier<String> groupId = () -> "";

    /** What becomes of a request between the gateway and the log. */
    public enum Fate {
        /** It is executed and answered. */
        TAKEN,
        /** It is refused, and all behind it in the same call. */
        BUSY,
        /** It is taken, and refused later. */
        REFUSED_LATER,
        /** It is taken, and no one hears of it again. */
        LOST,
        /** It is executed, and its outcome is lost. */
        OUTCOME_LOST
    }

    /** Decides on a request. */
    public interface Fates {
        Fate of(Submit request);
    }

    public static final NodeConfig.Limits LIMITS = NodeConfig.Limits.DEFAULT;

    private final FakeGroup group;
    private final String name;
    private final Map<Long, OutcomeSink> sinks = new ConcurrentHashMap<>();
    public final Semaphore keptAlive = new Semaphore(0);
    /** The clients that gave their sessions back. */
    public final Set<Long> closedClients = ConcurrentHashMap.newKeySet();
    /** How often a client was told who this is, at first or because it asked. */
    public final AtomicInteger welcomes = new AtomicInteger();

    public final AtomicInteger submitCalls = new AtomicInteger();
    private volatile Fates fates = request -> Fate.TAKEN;
    private volatile String advertised = "";
    private volatile boolean claims;
    private volatile Map<String, HostPort> tunnels = Map.of();
    private volatile String transferFailure = "";
    private volatile Runnable duringTransfer = () -> {};
    /** Asked once for each status. */
    public volatile LongSupplier appliedIndex = () -> 0;

    public final AtomicInteger subscriptions = new AtomicInteger();
    public final AtomicLong creditBytes = new AtomicLong();
    /** Connections that were closed with subscriptions open. */
    public final AtomicInteger subscribersGone = new AtomicInteger();

    private volatile BiConsumer<Subscribe, StreamSink> streams = (request, sink) -> {};
    private volatile @Nullable Gateway gateway;

    FakeNode(FakeGroup group, String name) {
        this.group = group;
        this.name = name;
    }

    public FakeNode listen() {
        return listen(LIMITS, NodeConfig.Timeouts.DEFAULT);
    }

    public FakeNode listen(NodeConfig.Limits limits, NodeConfig.Timeouts timeouts) {
        return listen(limits, timeouts, null);
    }

    public FakeNode listen(NodeConfig.Limits limits, NodeConfig.Timeouts timeouts, @Nullable NodeTls tls) {
        gateway = new Gateway(
                SocketTransport.INSTANCE,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                limits,
                timeouts,
                this,
                tls,
                new MetricRegistry());
        if (advertised.isEmpty()) {
            advertised = "127.0.0.1:" + port();
        }
        return this;
    }

    /** Other nodes and clients are told this address: that of a proxy. */
    public void advertise(HostPort address) {
        advertised = address.toString();
    }

    public void decideFates(Fates decider) {
        fates = decider;
    }

    /** What is done when somebody subscribes; else nothing is. */
    public FakeNode onSubscribe(BiConsumer<Subscribe, StreamSink> does) {
        streams = does;
        return this;
    }

    /** Opens tunnels to these addresses, each to the address that it maps to. */
    public FakeNode tunnels(Map<String, HostPort> targets) {
        tunnels = targets;
        return this;
    }

    @Override
    public HostPort tunnelTarget(String address) {
        HostPort target = tunnels.get(address);
        if (target == null) {
            throw new RefusedException(RefusalReason.INVALID, "that node opens no tunnels");
        }
        return target;
    }

    public String name() {
        return name;
    }

    public int port() {
        return gateway.address().getPort();
    }

    public HostPort hostPort() {
        return HostPort.parse(advertised);
    }

    public String address() {
        return advertised;
    }

    public Gateway gateway() {
        return gateway;
    }

    void onLeaderChanged(Leader leader) {
        Set<OutcomeSink> told = new HashSet<>(sinks.values());
        told.forEach(sink -> sink.onLeaderChanged(leader));
        if (gateway != null) {
            gateway.onLeaderChanged(leader);
        }
    }

    private boolean leads() {
        return group.leader() == this;
    }

    @Override
    public Welcome welcome() {
        welcomes.incrementAndGet();
        Welcome.Builder welcome =
                Welcome.newBuilder().setGroup(FakeGroup.NAME).setNode(name).setLeader(leader());
        for (FakeNode node : group.nodes()) {
            welcome.addMembers(Member.newBuilder().setNode(node.name).setClientAddress(node.advertised));
        }
        return welcome.build();
    }

    @Override
    public void subscribe(Subscribe request, StreamSink sink) {
        subscriptions.incrementAndGet();
        streams.accept(request, sink);
    }

    @Override
    public void credit(long subscriptionId, long bytes, long maxBytes, StreamSink sink) {
        creditBytes.addAndGet(bytes);
    }

    @Override
    public void unsubscribe(long subscriptionId, StreamSink sink) {}

    @Override
    public void unsubscribe(StreamSink sink) {
        subscribersGone.incrementAndGet();
    }

    /** It says from now on that it leads, and does not: as one does that is cut off from its group. */
    public void claimToLead() {
        claims = true;
    }

    @Override
    public Leader leader() {
        return group.named(claims ? this : group.leader());
    }

    @Override
    public int submit(Requests encoded, OutcomeSink sink) {
        List<Submit> requests = Submits.messages(encoded.rewind());
        submitCalls.incrementAndGet();
        if (!leads()) {
            return 0;
        }
        int taken = 0;
        while (taken < requests.size() && fates.of(requests.get(taken)) != Fate.BUSY) {
            taken++;
        }
        List<Submit> log = List.copyOf(requests.subList(0, taken));
        group.release(() -> execute(log));
        return taken;
    }

    private void execute(List<Submit> log) {
        if (!leads()) {
            // Taken, but truncated: the sinks have been notified of the new leader.
            return;
        }
        Set<OutcomeSink> flushed = new HashSet<>();
        for (Submit request : log) {
            OutcomeSink sink = sinks.get(request.getClientId());
            Fate fate = fates.of(request);
            if (fate == Fate.LOST) {
                continue;
            }
            if (fate == Fate.REFUSED_LATER) {
                if (sink != null) {
                    sink.onRefused(SubmitGate.refusal(Submits.at(request), RefusalReason.BUSY, "refused later"));
                }
                continue;
            }
            Outcome outcome = group.execute(request);
            if (sink != null && fate != Fate.OUTCOME_LOST) {
                sink.onOutcome(outcome);
                flushed.add(sink);
            }
        }
        flushed.forEach(OutcomeSink::flush);
    }

    @Override
    public Refusal.@Nullable Builder refusalForHeap(SubmitReader request, Caller caller) {
        return null;
    }

    @Override
    public Refusal refusal() {
        return Refusal.newBuilder()
                .setReason(leads() ? RefusalReason.BUSY : RefusalReason.NOT_LEADER)
                .setLeader(leader())
                .build();
    }

    @Override
    public @Nullable Refusal openSession(OpenSession request, OutcomeSink sink) {
        if (!leads()) {
            return refusal();
        }
        sinks.put(request.getClientId(), sink);
        group.release(() -> {
            SessionOpened opened = group.open(request.getClientId(), request.getCorrelationId());
            sink.onSessionOpened(opened);
            sink.flush();
        });
        return null;
    }

    @Override
    public void attach(long clientId, long sessionId, OutcomeSink sink) {
        sinks.put(clientId, sink);
    }

    @Override
    public void detach(long[] clientIds, OutcomeSink sink) {
        for (long clientId : clientIds) {
            sinks.remove(clientId, sink);
        }
    }

    @Override
    public void keepAlive(long clientId, long sessionId, OutcomeSink sink) {
        keptAlive.release();
    }

    @Override
    public void closeSession(long clientId, long sessionId, OutcomeSink sink) {
        closedClients.add(clientId);
    }

    @Override
    public CompletableFuture<byte[]> query(String caller, byte[] query, QueryTicket ticket) {
        return leads()
                ? CompletableFuture.completedFuture(query)
                : CompletableFuture.failedFuture(new RefusedException(refusal()));
    }

    @Override
    public CompletableFuture<Status> status() {
        long index = appliedIndex.getAsLong();
        return CompletableFuture.completedFuture(Status.newBuilder()
                .setGroup(FakeGroup.NAME)
                .setNode(name)
                .setApplication("counter")
                .setGroupIdentity(groupId.get())
                .setAppliedIndex(index)
                .setReleasedIndex(index)
                .setRole(leads() ? "LEADER" : "FOLLOWER")
                .addAllMembers(group.nodes().stream()
                        .filter(node -> group.voters.contains(node.name))
                        .map(node -> MemberStatus.newBuilder()
                                .setNode(node.name)
                                .setClientAddress(node.advertised)
                                .setVotes(true)
                                .build())
                        .toList())
                .build());
    }

    @Override
    public CompletableFuture<Void> changeMember(MemberRequest request) {
        if (!leads() || request.getAction() != MemberAction.REMOVE_MEMBER) {
            return CompletableFuture.failedFuture(
                    new RefusedException(RefusalReason.FAILED, "this node does not support membership changes"));
        }
        group.voters.remove(request.getNode());
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<SnapshotTaken> snapshot(boolean mayBeLocal) {
        return CompletableFuture.failedFuture(new IllegalStateException("disk full"));
    }

    @Override
    public CompletableFuture<BackupPiece> backup(BackupRequest request) {
        return CompletableFuture.failedFuture(new IllegalStateException("nothing is stored"));
    }

    @Override
    public CompletableFuture<Void> transfer(String node) {
        duringTransfer.run();
        return transferFailure.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new RefusedException(Refusal.newBuilder()
                        .setReason(RefusalReason.FAILED)
                        .setDetail(transferFailure)
                        .build()));
    }

    /** From now on, it cannot hand the leadership over, for this reason. */
    public void failTransfers(String reason) {
        transferFailure = reason;
    }

    /** Runs this action during each leadership transfer, before the node responds. */
    public void duringTransfer(Runnable action) {
        duringTransfer = action;
    }

    @Override
    public void close() {
        Gateway closing = gateway;
        if (closing != null) {
            closing.close();
        }
    }

    @Override
    public @Nullable String whyNoKeys() {
        return null;
    }

    @Override
    public Refusal.@Nullable Builder refusalOfCallers() {
        return null;
    }

    @Override
    public Caller identify(Caller client) {
        return client;
    }

    @Override
    public boolean isGenuine(String voucher) {
        return false;
    }

    @Override
    public CompletableFuture<DatedAnswer> queryHere(String caller, byte[] query, QueryTicket ticket) {
        return query(caller, query, ticket).thenApply(answer -> new DatedAnswer(answer, 0));
    }

    @Override
    public CompletableFuture<Status> glance() {
        return status();
    }

    @Override
    public CommandProgress progress(ClientFrame command) {
        return CommandProgress.newBuilder().setActivity("running").build();
    }

    @Override
    public CompletableFuture<TablePage> readTables(TableRequest request) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this node cannot read tables"));
    }

    @Override
    public CompletableFuture<Differences> differences() {
        return CompletableFuture.completedFuture(Differences.getDefaultInstance());
    }

    @Override
    public CompletableFuture<VersionHistory> history(HistoryRequest request) {
        return CompletableFuture.completedFuture(VersionHistory.getDefaultInstance());
    }

    @Override
    public CompletableFuture<VersionTried> tryVersion(int version, boolean keepStandby) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this node does not support version changes"));
    }

    @Override
    public CompletableFuture<Activated> activate(int version, long jar) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this node does not support version changes"));
    }

    @Override
    public CompletableFuture<DisputeReport> dispute(long sequence) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this node has no disputes"));
    }

    @Override
    public CompletableFuture<Long> decide(DecideRequest request) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this node has no disputes"));
    }

    @Override
    public CompletableFuture<String> skip(SkipRequest request) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this node cannot skip inputs"));
    }

    @Override
    public CompletableFuture<LoggedInputs> inputs(InputsRequest request) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this node has no log"));
    }

    @Override
    public void permitBootstrap() {}

    @Override
    public void onStopNotice(StopNotice notice) {}

    @Override
    public CompletableFuture<DeployReply> deploy(DeployRequest request, String sender) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this node does not support deploys"));
    }
}

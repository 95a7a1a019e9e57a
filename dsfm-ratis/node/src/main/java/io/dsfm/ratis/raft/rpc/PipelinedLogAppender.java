package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.GroupTime;
import io.dsfm.ratis.raft.log.SegmentLog;
import io.dsfm.ratis.raft.rpc.FollowerWindow.Sent;
import io.dsfm.ratis.support.thread.DutyCycle;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Replicates the leader's log to one follower with several requests in flight. A request is sent inline by the thread
 * that appended the entry, or that delivered the reply which made room for it, so no thread wake-up is needed.
 *
 * <p>Threading: any thread calls {@link #drain}; one thread at a time processes replies and sends (see
 * {@link DutyCycle}). Ratis's daemon thread sends snapshots, and heartbeats when the log is idle.
 *
 * <p>Invariants: non-volatile fields are accessed only inside the duty cycle. Requests are sent in log order. After any
 * failure, all unanswered requests are resent, because a lost link fails its requests in no particular order.
 */
final class PipelinedLogAppender extends LogAppenderBase implements EarlyCommit.Follower, ReadQuorum.Follower {

    private static final Logger LOG = LoggerFactory.getLogger(PipelinedLogAppender.class);
    /** The limit on the size of a request's entries. A larger entry is sent alone. */
    private static final long REQUEST_BYTES_MAX = 4L << 20;

    /** A follower appends a request under its locks, so its votes and its status wait for this many entries at most. */
    static final int REQUEST_ENTRIES_MAX = 256;

    /** The backoff after a failed request, and the polling interval while the follower is unreachable. */
    static final long RETRY_MILLIS = 20;

    /** The polling interval while an entry must first reach other nodes; see {@link VoterChange}. */
    private static final long HELD_MILLIS = 2;

    /** Beyond this lag, in entries, the log may have to be read from disk, which only the daemon may do. */
    static final long BEHIND_MAX = SegmentLog.RECENT_ENTRIES;

    /** How often the follower's commit index is reported to Ratis. The call is costly and only feeds a metric. */
    private static final long COMMIT_REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long NOT_WAITING = Long.MIN_VALUE;

    private final PeerServerRpc rpc;
    private final RaftLog log;
    private final EntryBatch.Source source;
    private final String node;
    private final long term;
    private final RequestTemplate template = new RequestTemplate();
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final SendPacer pacer;
    private final CommitNotifier commitNotifier;
    /** Wakes the daemon. */
    private final AwaitForSignal signal;

    private final AtomicLong callIds = new AtomicLong();
    private final DutyCycle cycle = new DutyCycle(this::doWork, () -> {});
    private final ConcurrentLinkedQueue<Completed> completions = new ConcurrentLinkedQueue<>();
    private final FollowerWindow window = new FollowerWindow();
    private final SnapshotSender snapshots;
    /** Whether the daemon polls until the snapshot may be sent. */
    private volatile boolean isSnapshotWithheld;

    private final VoterChange.Storage storage = this::isStored;
    private final Runnable matchReport = this::reportMatch;
    /** When to retry after a failure, or {@link #NOT_WAITING}. */
    private volatile long retryAtNanos = NOT_WAITING;

    private volatile boolean isInstalling;
    /** Whether the follower reported an empty log and has been sent no entry since. Written only in the duty cycle. */
    private volatile boolean isFollowerEmpty;

    private boolean isFailed;
    /** The send time of the last request whose reply was used to report the follower's commit index to Ratis. */
    private long commitReportedNanos = System.nanoTime() - COMMIT_REPORT_NANOS;

    private volatile @Nullable Thread daemon;
    /** The latest round of the {@link ReadQuorum} for which a heartbeat was sent. */
    private long askedRound;

    private volatile long confirmedRound;

    private record Completed(
            Sent sent, byte @Nullable [] reply, @Nullable Throwable failure) {}

    PipelinedLogAppender(RaftServer.Division server, LeaderState leaderState, FollowerInfo follower) {
        this(server, leaderState, follower, new StickySignal(follower.getName()));
    }

    /** Lets tests supply the signal on which the daemon waits. */
    PipelinedLogAppender(
            RaftServer.Division server, LeaderState leaderState, FollowerInfo follower, AwaitForSignal signal) {
        super(server, leaderState, follower);
        this.signal = signal;
        rpc = (PeerServerRpc) getServerRpc();
        log = server.getRaftLog();
        source = log::get;
        node = follower.getId().toString();
        term = server.getInfo().getCurrentTerm();
        pacer = new SendPacer(rpc.wiring().delay(), rpc.timer(node), this::drain);
        snapshots = new SnapshotSender(this, rpc);
        commitNotifier = new CommitNotifier(rpc.timer(node), System::nanoTime, this::drain);
        rpc.register(this);
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long matchIndex() {
        return getFollower().getMatchIndex();
    }

    @Override
    public long confirmedRound() {
        return confirmedRound;
    }

    /** Ratis allocates on each lookup. */
    @Override
    public RaftLog getRaftLog() {
        return log;
    }

    @Override
    public long getCallId() {
        return callIds.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    @Override
    public boolean hasPendingDataRequests() {
        return window.inFlight() > 0;
    }

    /** Called when there are new entries, the commit index has advanced, or a heartbeat is needed. */
    @Override
    public void notifyLogAppender() {
        if (!rpc.wiring().delay().isHeld()) {
            drain();
        }
    }

    /** The link to the follower is up, delayed entries may be sent, or a query waits for a heartbeat. */
    void onReady() {
        drain();
    }

    /** Schedules a restart: when adding a node fails, Ratis also stops the appenders of recently added members. */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        rpc.onStopped(this);
        return super.stopAsync();
    }

    @Override
    public void run() throws InterruptedException, IOException {
        daemon = Thread.currentThread();
        while (isRunning()) {
            SnapshotInfo snapshot = shouldInstallSnapshot();
            // The delay behind maySend starts once the follower is back.
            boolean isDue = snapshot != null && snapshots.waitMillis() == 0 && snapshots.isReachable(snapshot);
            isSnapshotWithheld = isDue && !rpc.wiring().snapshots().maySend(snapshot.getTerm(), snapshot.getIndex());
            if (isDue && !isSnapshotWithheld) {
                install(snapshot);
            }
            drain();
            if (isRunning()) {
                signal.await(waitMillis(), TimeUnit.MILLISECONDS);
            }
            getLeaderState().checkHealth(getFollower());
        }
    }

    /**
     * Sends an empty follower the newest snapshot even if the log is complete, because older entries may need an
     * application version that the follower lacks. A follower that has entries keeps them.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        return super.shouldInstallSnapshot(hasSnapshot)
                || hasSnapshot && isFollowerEmpty && getFollower().getNextIndex() == RaftLog.LEAST_VALID_LOG_INDEX;
    }

    /** How long the daemon may sleep. A due heartbeat is ignored while it cannot be sent. */
    private long waitMillis() {
        long retryAt = retryAtNanos;
        if (retryAt != NOT_WAITING) {
            long leftNanos = retryAt - System.nanoTime();
            return Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNanos + TimeUnit.MILLISECONDS.toNanos(1) - 1));
        }
        return rpc.isConnected(node, term) && !isSnapshotWithheld
                ? Math.max(1, getHeartbeatWaitTimeMs())
                : RETRY_MILLIS;
    }

    private void drain() {
        cycle.run();
    }

    /** Processes all replies and sends everything possible, so it never reports remaining work. */
    private boolean doWork() {
        if (isFailed) {
            return false;
        }
        try {
            processReplies();
            send();
        } catch (IOException | RuntimeException e) {
            if (isRunning()) {
                warning.log(LOG, Level.WARN, e.toString(), this + ": failed to send entries, will retry: " + e);
                LOG.debug("failed to send entries", e);
                onFailure();
            }
        } catch (Error e) {
            isFailed = true; // stop the node rather than lead without replicating to this follower
            rpc.wiring().listener().onFailed("replication failed permanently: appender=" + this + ", " + e, e);
        }
        return false;
    }

    private void processReplies() throws IOException {
        for (Completed completed = completions.poll(); completed != null; completed = completions.poll()) {
            Sent sent = completed.sent();
            if (isRunning()) {
                take(completed);
            }
            window.onAnswered(sent); // last, so that a reply whose processing throws counts as unanswered
        }
    }

    private void take(Completed completed) throws IOException {
        Sent sent = completed.sent();
        byte[] reply = completed.reply();
        if (reply != null) {
            onReply(sent, AppendReply.parse(reply));
        } else if (window.isCurrent(sent)) {
            String reason = String.valueOf(completed.failure());
            LOG.debug("{}: request failed: firstIndex={}, {}", this, sent.firstIndex(), reason);
            onFailure();
        }
    }

    private void onReply(Sent sent, AppendReply reply) {
        FollowerInfo follower = getFollower();
        follower.updateLastRpcResponseTime();
        follower.updateLastRespondedAppendEntriesSendTime(sent.at());
        switch (reply.result()) {
            case SUCCESS -> {
                window.onSuccess();
                rpc.wiring().lease().onHeard(node, sent.atNanos());
                if (sent.atNanos() - commitReportedNanos >= COMMIT_REPORT_NANOS) {
                    commitReportedNanos = sent.atNanos();
                    getLeaderState().onFollowerCommitIndex(follower, reply.commitIndex());
                }
                // A successful heartbeat does not imply that the follower's entries are flushed.
                if (sent.entries() > 0 && follower.updateMatchIndex(reply.matchIndex())) {
                    if (follower.getNextIndex() <= reply.matchIndex()) { // Ratis allocates even if nothing changes
                        follower.updateNextIndex(reply.matchIndex() + 1);
                    }
                    rpc.onMatched(
                            matchReport, reply.term() == getServer().getInfo().getCurrentTerm());
                }
            }
            case NOT_LEADER -> onFollowerTerm(reply.term());
            case INCONSISTENCY -> {
                if (window.isCurrent(sent)) {
                    startEpoch();
                    // A follower whose first entry conflicts also asks for index 0, but its log is not empty.
                    isFollowerEmpty = reply.nextIndex() == RaftLog.LEAST_VALID_LOG_INDEX
                            && sent.firstIndex() > RaftLog.LEAST_VALID_LOG_INDEX + 1;
                    // Heartbeats carry the previous entry too, so a follower that has lost entries is repaired without
                    // waiting for a new append.
                    follower.setNextIndex(getNextIndexForInconsistency(sent.firstIndex(), reply.nextIndex()));
                }
                // The follower may have received its entries from an earlier appender. On an idle log, no successful
                // append would ever report them.
                long committed = Math.min(reply.commitIndex(), log.getLastCommittedIndex());
                if (follower.updateMatchIndex(committed)) {
                    getLeaderState().onFollowerSuccessAppendEntries(follower);
                }
            }
            default -> warning.log(LOG, Level.WARN, "unknown", this + ": unknown reply: " + reply.result());
        }
        // A follower with a different log still acknowledges the leader, unless it is in a later term.
        if (sent.round() > confirmedRound && reply.result() != AppendResult.NOT_LEADER && reply.term() <= term) {
            confirmedRound = sent.round();
            rpc.reads().onConfirmed(getServer());
        }
    }

    /**
     * Ratis ignores a later term from a non-voting member that was added under this leader. After losing an election,
     * such a member would reject all entries for the rest of this leader's term.
     */
    @Override
    public boolean onFollowerTerm(long term) {
        if (super.onFollowerTerm(term)) {
            return true;
        }
        boolean isLater = isRunning()
                && term > getServer().getInfo().getCurrentTerm()
                && isInNewest(getServer().getRaftConf());
        if (isLater) {
            rpc.stepDown(getServer(), term);
        }
        return isLater;
    }

    private void reportMatch() {
        if (isRunning()) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    /** Rewinds to the first unanswered entry and backs off. */
    private void onFailure() {
        FollowerInfo follower = getFollower();
        long lost = window.firstUnanswered(follower.getNextIndex());
        startEpoch();
        long next = Math.max(lost, follower.getMatchIndex() + 1);
        if (next < follower.getNextIndex()) {
            follower.setNextIndex(next);
        }
        retryAfter(RETRY_MILLIS);
    }

    private void retryAfter(long millis) {
        retryAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        if (Thread.currentThread() != daemon) {
            signal.signal(); // the daemon may be asleep until the next heartbeat
        }
    }

    private void startEpoch() {
        window.startEpoch();
        askedRound = confirmedRound;
        commitNotifier.onLost();
    }

    private void send() throws RaftLogIOException {
        while (isRunning() && !isInstalling && mayTry()) {
            boolean hasEntries = hasAppendEntries();
            boolean isHeartbeatDue = getHeartbeatWaitTimeMs() <= 0 || isReadRoundDue() || isCommitIndexDue(hasEntries);
            boolean maySend = hasEntries && window.hasRoom() && pacer.isDue(window.inFlight());
            if (!isHeartbeatDue && !maySend) {
                return;
            }
            if (!isHeartbeatDue && shouldInstallSnapshot() != null) {
                if (snapshots.waitMillis() == 0 && !isSnapshotWithheld) {
                    signal.signal(); // the daemon sends snapshots
                }
                return;
            }
            if (maySend && needsDaemon(log.getNextIndex() - getFollower().getNextIndex())) {
                signal.signal();
                return;
            }
            if (isHeartbeatDue) {
                resetHeartbeatTrigger();
            }
            long urgent =
                    rpc.wiring().delay().urgent(); // read first, so that the request includes these urgent entries
            AppendRequest request = nextRequest(callIds.getAndIncrement(), isHeartbeatDue);
            // After a step-down, the entries and the commit index may have been read from different leaders' logs.
            if (request == null || !isRunning()) {
                return;
            }
            if (request.entryCount() > 0) {
                pacer.onSending(urgent);
            }
            send(request);
        }
    }

    /** Returns null if there is nothing to send. A heartbeat has no entries, so its reply never waits for the disk. */
    @Nullable
    AppendRequest nextRequest(long callId, boolean heartbeat) throws RaftLogIOException {
        FollowerInfo follower = getFollower();
        long firstIndex = follower.getNextIndex();
        TermIndex previous = getPrevious(firstIndex);
        if (heartbeat) {
            return newRequest(List.of(), hasPendingDataRequests() ? null : previous, callId);
        }
        if (previous == null
                && firstIndex > RaftLog.LEAST_VALID_LOG_INDEX
                && firstIndex != follower.getSnapshotIndex() + 1) {
            return null; // the previous entry was purged, so the follower needs a snapshot
        }

        long nextIndex = Math.min(log.getNextIndex(), firstIndex + REQUEST_ENTRIES_MAX);
        List<LogEntryProto> entries = EntryBatch.take(source, firstIndex, nextIndex, REQUEST_BYTES_MAX);
        if (entries.isEmpty()) {
            return null;
        }
        entries = VoterChange.sendable(entries, getFollowerId(), log.getLastCommittedIndex(), storage);
        if (entries.isEmpty()) {
            retryAfter(HELD_MILLIS);
            return null;
        }
        AppendRequest lean = previous == null
                ? null
                : template.tryBuild(entries, previous, log.getLastCommittedIndex(), System.nanoTime());
        return lean != null ? lean : newRequest(entries, previous, callId);
    }

    /**
     * Clears the {@code initializing} flag for established members. Ratis never marks a node that was added as a
     * non-voter as caught up. If that node restarted before its log named it, it would wait forever and never vote.
     */
    private AppendRequest newRequest(List<LogEntryProto> entries, @Nullable TermIndex previous, long callId) {
        AppendEntriesRequestProto request =
                getLeaderState().newAppendEntriesRequestProto(getFollower(), entries, previous, callId);
        template.onBuilt(request, System.nanoTime());
        AppendEntriesRequestProto header = request.toBuilder()
                .setInitializing(request.getInitializing() && !isMember())
                .clearPreviousLog()
                .clearEntries()
                .clearLeaderCommit()
                .build();
        long nanos = entries.isEmpty() ? rpc.wiring().time().now() : GroupTime.UNKNOWN;
        if (nanos != GroupTime.UNKNOWN) {
            header = ExtraFields.withTime(header, nanos);
        }
        return new AppendRequest(header.toByteString(), previous, entries, request.getLeaderCommit());
    }

    /** One round is asked at a time, so that queries which arrive meanwhile share the next. */
    private boolean isReadRoundDue() {
        return rpc.reads().round() > confirmedRound && askedRound <= confirmedRound;
    }

    /** With entries in flight, the commit index waits for their replies. */
    private boolean isCommitIndexDue(boolean hasEntries) {
        return !hasEntries && window.inFlight() == 0 && commitNotifier.isDue(log.getLastCommittedIndex());
    }

    private boolean isStored(RaftPeerId voter, long index) {
        boolean isSelf = voter.equals(getServer().getId());
        long storedIndex = isSelf ? log.getFlushIndex() : rpc.matchIndex(voter, term);
        return storedIndex >= index;
    }

    private boolean isMember() {
        RaftConfiguration members = getServer().getRaftConf();
        return members.getPreviousPeers().isEmpty() && isInNewest(members);
    }

    /** Whether the follower is in the configuration, or in its new half during joint consensus. */
    boolean isInNewest(RaftConfiguration members) {
        return VoterChange.lists(members.getCurrentPeers(RaftPeerRole.FOLLOWER), getFollowerId())
                || VoterChange.lists(members.getCurrentPeers(RaftPeerRole.LISTENER), getFollowerId());
    }

    /** Whether to leave the read to the daemon. It may hit the disk, and the caller may be an event loop. */
    private boolean needsDaemon(long behind) {
        return behind > BEHIND_MAX && Thread.currentThread() != daemon;
    }

    private boolean mayTry() {
        if (retryAtNanos != NOT_WAITING) {
            if (System.nanoTime() - retryAtNanos < 0) {
                return false;
            }
            retryAtNanos = NOT_WAITING;
        }
        return rpc.isConnected(node, term);
    }

    private void send(AppendRequest request) {
        int entries = request.entryCount();
        long firstIndex = request.firstIndex();
        long round = rpc.reads().round();
        Sent sent = window.onSending(firstIndex, entries, request.sizeBytes(), round);
        if (entries == 0) {
            askedRound = sent.round();
        } else {
            isFollowerEmpty = false; // even if no reply arrives
            getFollower().increaseNextIndex(firstIndex + entries);
        }
        commitNotifier.onSent(request.commitIndex());
        getFollower().updateLastRpcSendTime(entries == 0);
        PeerNetwork network = rpc.wiring().network();
        // Such a heartbeat names no previous entry, so it does not depend on the entries in flight.
        CompletableFuture<byte[]> answer = entries == 0 && hasPendingDataRequests()
                ? network.askUrgently(node, PeerMessage.APPEND_ENTRIES, request)
                : network.ask(node, PeerMessage.APPEND_ENTRIES, request);
        answer.whenComplete((reply, failure) -> {
            completions.add(new Completed(sent, reply, failure));
            drain();
        });
    }

    private void install(SnapshotInfo snapshot) throws InterruptedIOException {
        isInstalling = true;
        try {
            snapshots.send(snapshot);
        } finally {
            isInstalling = false;
        }
    }
}

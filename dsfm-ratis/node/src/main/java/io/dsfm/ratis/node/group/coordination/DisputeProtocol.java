package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.member.VoterPoll;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.dispute.DisputeJudge;
import io.dsfm.ratis.core.fault.dispute.DisputeJudge.Report;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.coordination.DisputeMessages.Poll;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes a disagreement the business of the whole group. A node with a dissent notifies the leader. The leader then polls the
 * members, lets the {@link DisputeJudge} count, and sends the verdict with its next poll. A group without trouble sends nothing.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread. Nothing blocks.
 */
public final class DisputeProtocol {

    private static final Logger LOG = LoggerFactory.getLogger(DisputeProtocol.class);
    /** The leader polls for this long after the last sign of trouble, so that all members hear that it is over. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A member drops a verdict that its leader has not repeated for this long. */
    private static final long VERDICT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Writes a decision to the log, unless another follows the one at {@code afterIndex}. */
    public interface DecisionLog {
        CompletableFuture<Long> decide(Input.Decision decision, long afterIndex);
    }

    private final String self;
    private final Leadership leadership;
    private final PeerNetwork network;
    private final RaftStatus log;
    private final ReleaseAgent release;
    private final long toleranceNanos;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** The leaders to which a dissent is on its way. */
    private final Set<String> told = ConcurrentHashMap.newKeySet();
    /** The terms in which this process has led. */
    private final Set<Long> ledTerms = ConcurrentHashMap.newKeySet();

    private volatile DecisionLog decisionLog;
    /** An earlier process of this node may have written the entries through this index. */
    private volatile long storedIndex = Long.MAX_VALUE;

    private volatile long troubleNanos = System.nanoTime() - LINGER_NANOS;
    private volatile long verdictNanos;
    private volatile boolean hasVerdict;

    /** Replaced with the judge, so that late replies are ignored. */
    private VoterPoll<Report> reports = new VoterPoll<>();

    private @Nullable DisputeJudge judge;
    private long judgedTerm;
    private long waivedTerm;
    /** The halt or the leadership transfer that is in progress. */
    private CompletableFuture<?> action = CompletableFuture.completedFuture(null);

    /** {@code tolerance} is how long results may wait for agreement before the group reports that. */
    public DisputeProtocol(Leadership leadership, PeerNetwork network, Duration tolerance) {
        this.leadership = leadership;
        this.network = network;
        this.log = leadership.log();
        this.self = log.self();
        this.release = leadership.execution().release();
        this.toleranceNanos = tolerance.toNanos();
        release.checkpoints().reportComputed(this::sendComputed);
    }

    /** Call it before the first tick. */
    public void connect(DecisionLog decisions) {
        decisionLog = decisions;
    }

    /** See {@link DecisionLog}. */
    public CompletableFuture<Long> decide(Input.Decision decision, long afterIndex) {
        return decisionLog.decide(decision, afterIndex);
    }

    public void onLogOpen() {
        storedIndex = log.lastEntry().index();
    }

    public void onLeader(long term) {
        ledTerms.add(term);
    }

    /** Takes the next steps. {@code leaderTerm} is negative unless this node leads. */
    public void tick(long leaderTerm) {
        long nowNanos = System.nanoTime();
        CheckpointAgent checkpoints = release.checkpoints();
        boolean hasDissent = !release.dissents().open().isEmpty();
        if (hasDissent || checkpoints.isBlocked() || checkpoints.awaitsMajority()) {
            troubleNanos = nowNanos;
        }
        if (leaderTerm >= 0 && nowNanos - troubleNanos < LINGER_NANOS) {
            lead(leaderTerm, nowNanos);
            return;
        }
        judge = null;
        if (hasVerdict && (leaderTerm >= 0 || nowNanos - verdictNanos > VERDICT_NANOS)) {
            apply(Long.MAX_VALUE, 0, Hold.NONE);
        }
        follow(hasDissent);
    }

    private void follow(boolean hasDissent) {
        long term = log.term(); // read first, so that it is never a later leader's
        String leader = log.leaderId();
        if (leader == null || leader.equals(self)) {
            return;
        }
        if (isEarlierVersion(leader)) {
            followEarlierVersion(term, hasDissent);
        } else if (hasDissent && told.add(leader)) {
            PeerRequests.ask(network, leader, Peer.Request.newBuilder().setDissent(Peer.Empty.getDefaultInstance()))
                    .whenComplete((reply, failure) -> told.remove(leader));
        }
    }

    /** Such a leader writes checkpoints late, and counts nothing. Its outputs stand. */
    private void followEarlierVersion(long term, boolean hasDissent) {
        if (term != waivedTerm) {
            waivedTerm = term;
            release.checkpoints().onEarlierVersion(term);
        }
        if (hasDissent) {
            apply(Long.MAX_VALUE, Long.MAX_VALUE, Hold.NONE);
        }
    }

    private boolean isEarlierVersion(String node) {
        return !network.featureLevel(node).orElse(FeatureLevel.LATEST).isAtLeast(FeatureLevel.DISPUTES);
    }

    private void sendComputed(CheckpointAt last) {
        String leader = log.isStarted() ? log.leaderId() : null;
        if (leader != null && !leader.equals(self)) {
            var notice = Peer.Notice.newBuilder().setComputed(PeerCodec.encode(last));
            network.tellBack(leader, PeerMessage.PROGRESS, notice.build().toByteArray());
        }
    }

    private void lead(long term, long nowNanos) {
        Decisions decisions = leadership.execution().feed().decisions();
        if (judge == null || judgedTerm != term || !judge.decisions().equals(decisions)) {
            judge = new DisputeJudge(
                    self,
                    leadership.rules().policy(),
                    leadership.rules().trustsReleased(),
                    decisions,
                    release.checkpoints()::differs,
                    toleranceNanos,
                    nowNanos);
            judgedTerm = term;
            reports = new VoterPoll<>();
        }
        Map<String, Report> current = reports.replies();
        current.values().removeIf(report -> report.stance().decisionIndex() < decisions.lastIndex());

        Report own = current.get(self);
        Hold hold = own == null
                ? Hold.NONE
                : judge.judge(current, leadership.members().voters(), nowNanos);
        if (!hold.equals(Hold.NONE)) {
            troubleNanos = nowNanos;
        }
        CheckpointAt disputed = judge.disputed();
        // Without its own report the leader has no verdict, and members ignore one from before all decisions.
        long decisionIndex = own == null ? -1 : own.stance().decisionIndex();
        Poll poll = new Poll(
                term, decisionIndex, judge.upheldSequence(), disputed == null ? EntryId.NONE : disputed.entry(), hold);
        List<String> members = Stream.concat(Stream.of(self), leadership.members().others(self).stream())
                .toList();
        var unused = Polls.ask(reports, members, node -> node.equals(self) ? onPoll(poll) : ask(node, poll));
        if (action.isDone()) {
            act(judge, hold);
        }
    }

    private void act(DisputeJudge verdict, Hold hold) {
        CheckpointAt disputed = verdict.disputed();
        String successor = verdict.successor();
        if (hold.refusesRequests()) {
            warning.log(
                    LOG,
                    Level.ERROR,
                    hold.kind().name(),
                    "RESULTS ARE HELD: " + hold.reason() + "; see 'dsfm dispute'");
        }
        if (disputed != null && verdict.isHaltDue()) {
            Input.Decision halt = new Input.Decision(DecisionKind.HALT, disputed.sequence(), disputed.chainDigest());
            begin(
                    "cannot record the halt",
                    decisionLog.decide(halt, verdict.decisions().lastIndex()));
        } else if (successor != null) {
            warning.log(
                    LOG,
                    Level.WARN,
                    "outvoted",
                    "this node's output lacks agreement, transferring leadership: to=" + successor);
            begin("cannot transfer leadership", leadership.transferDespitePause(successor));
        }
    }

    private void begin(String onFailure, CompletableFuture<?> started) {
        action = started.exceptionally(failure -> {
            warning.log(LOG, Level.WARN, onFailure, onFailure + ", will retry: " + failure.getMessage());
            return null;
        });
    }

    private CompletableFuture<Report> ask(String node, Poll poll) {
        return PeerRequests.ask(network, node, Peer.Request.newBuilder().setDisputePoll(poll.encode()))
                .thenApply(message -> {
                    Report report = DisputeMessages.decode(message.getDisputeReport());
                    // Its own message may be lost, or its policy may differ.
                    release.onComputed(node, report.stance().decided());
                    return report;
                })
                .exceptionallyCompose(failure -> PeerException.isUnsupported(failure)
                        ? CompletableFuture.completedFuture(Report.UNABLE)
                        : CompletableFuture.failedFuture(failure));
    }

    public void onDissent() {
        troubleNanos = System.nanoTime();
    }

    public CompletableFuture<Peer.DisputeReport> onRequest(Peer.DisputePoll poll) {
        return onPoll(Poll.decode(poll)).thenApply(DisputeMessages::encode);
    }

    private CompletableFuture<Report> onPoll(Poll poll) {
        if (poll.term() >= log.term()) {
            apply(poll.decisionIndex(), poll.upheldSequence(), poll.hold());
        }
        EntryId disputed = poll.disputed();
        boolean mayBeAuthor = disputed.index() <= storedIndex || ledTerms.contains(disputed.term());
        return release.stance().thenApply(stance -> new Report(stance, mayBeAuthor ? EntryId.NONE : disputed));
    }

    private void apply(long decisionIndex, long upheldSequence, Hold hold) {
        verdictNanos = System.nanoTime();
        hasVerdict =
                decisionIndex != Long.MAX_VALUE; // the release pipeline may ignore a verdict, and keep an earlier one
        release.checkpoints().onVerdict(decisionIndex, upheldSequence, hold);
    }
}

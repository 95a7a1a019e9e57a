package io.dsfm.ratis.core.fault.call;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.race.FallbackRuling;
import io.dsfm.ratis.core.race.FallbackVerdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks other nodes whether a call with a {@linkplain Outcome#isFallback fallback} has succeeded there. The answers are only
 * advice: they say whether to quarantine this node's instances, and a result still needs a matching checkpoint.
 *
 * <ul>
 *   <li>The leader asks the voters, and rejects the fallback if one has succeeded. It awaits a reachable voter for
 *       {@link #WAIT_NANOS}. One that misses this deadline is skipped for {@link #SKIP_NANOS}, or until it has caught up.
 *   <li>A follower waits for the checkpoint. It asks its leader only if a released call remains undecided: the checkpoint
 *       differs, or the call is a timer, or the leader runs version 1.0.
 * </ul>
 *
 * <p>Each voter has at most one request in flight, which carries a batch of questions.
 *
 * <p>Threading: one thread. All times are on one monotonic clock.
 */
public final class FallbackPoll {

    /** The maximum number of questions in a request. */
    public static final int QUESTIONS_MAX = 1_024;

    static final long WAIT_NANOS = 500_000_000L;
    static final long SKIP_NANOS = 10_000_000_000L;
    /** The pause before a question whose request failed is repeated. */
    static final long RETRY_NANOS = 20_000_000L;

    /**
     * This node's view of the group.
     *
     * @param leader null if unknown, or if it is this node and has yet to apply the entries of earlier terms
     */
    public record Group(
            String self, List<String> voters, @Nullable String leader) {

        boolean isLeader() {
            return self.equals(leader) || voters.equals(List.of(self));
        }
    }

    /**
     * Asks what happened to an input. The term and the position identify it, even before it is committed.
     *
     * @param chainDigest the asker's digest of all outputs up to and including the fallback; only version 1.0 reads it
     */
    public record Question(long term, long index, long position, long sequence, long chainDigest) {

        static Question of(Outcome fallback) {
            long sequence = Objects.requireNonNull(fallback.response()).sequence();
            return new Question(
                    fallback.term(), fallback.logIndex(), fallback.position(), sequence, fallback.chainDigest());
        }
    }

    /**
     * A batch of questions for one voter, in position order.
     *
     * @param isDecisionNeeded whether the asker follows the voter as its leader
     */
    public record Request(String voter, boolean isDecisionNeeded, List<Question> questions) {}

    /** The latest answer to a question. A null verdict means that the request failed. */
    private record Answer(@Nullable FallbackVerdict verdict, long nanos) {}

    private record Undecided(Question question, long sinceNanos, Map<String, Answer> answers) {

        @Nullable
        FallbackVerdict verdictOf(String voter) {
            Answer answer = answers.get(voter);
            return answer == null ? null : answer.verdict;
        }

        boolean isUnreachable(String voter) {
            return answers.containsKey(voter) && verdictOf(voter) == null;
        }
    }

    private static final class Voter {
        private boolean isAsked;
        private boolean isSkipped;
        private long skippedNanos;
        /** When a fallback last waited for others. The voter may have waited too, so its deadline starts no earlier. */
        private long excusedNanos = Long.MIN_VALUE;
    }

    private final TreeMap<Long, Undecided> undecided = new TreeMap<>();
    private final Map<String, Voter> voters = new HashMap<>();
    private long releasedSequence;
    private long waivedTerm;

    /** Results may have been released through a committed checkpoint, and through a term whose leader needed none. */
    public void onReleased(long checkpointSequence, long termWithoutCheckpoints) {
        releasedSequence = checkpointSequence;
        waivedTerm = Math.max(waivedTerm, termWithoutCheckpoints);
    }

    private boolean isReleased(Undecided call) {
        return call.question.sequence() <= releasedSequence || call.question.term() <= waivedTerm;
    }

    /** Tracks a fallback, unless another instance has failed on the same input already. */
    public void open(Outcome fallback, long nowNanos) {
        Undecided known = undecided.get(fallback.position());
        if (known == null || known.question.term() != fallback.term()) {
            undecided.put(fallback.position(), new Undecided(Question.of(fallback), nowNanos, new HashMap<>()));
        }
    }

    /** Stops asking about positions up to {@code decidedPosition} and above {@code highestPosition}. */
    public void retain(long decidedPosition, long highestPosition) {
        undecided.headMap(decidedPosition, true).clear();
        undecided.tailMap(highestPosition, false).clear();
    }

    public boolean isIdle() {
        return undecided.isEmpty();
    }

    /** Returns the requests to send. Each must end in {@link #onReply} or {@link #onFailure}. */
    public List<Request> requests(Group group, long nowNanos) {
        List<Request> requests = new ArrayList<>();
        boolean leads = group.isLeader();
        for (String node :
                leads ? group.voters() : Stream.ofNullable(group.leader()).toList()) {
            if (node.equals(group.self()) || voter(node).isAsked) {
                continue;
            }

            List<Question> questions = undecided.values().stream()
                    .takeWhile(one -> leads || isReleased(one))
                    .filter(one -> isDue(one.answers.get(node), !leads, nowNanos))
                    .limit(QUESTIONS_MAX)
                    .map(Undecided::question)
                    .toList();
            if (!questions.isEmpty()) {
                voter(node).isAsked = true;
                requests.add(new Request(node, !leads, questions));
            }
        }
        return requests;
    }

    private static boolean isDue(@Nullable Answer last, boolean isLeader, long nowNanos) {
        if (last == null) {
            return true;
        }
        return last.verdict == null ? nowNanos - last.nanos >= RETRY_NANOS : !last.verdict.isFinal(isLeader);
    }

    /** Records a voter's verdicts, one for each question of the request. */
    public void onReply(Request request, List<FallbackVerdict> verdicts, long nowNanos) {
        Voter voter = voter(request.voter());
        voter.isAsked = false;
        voter.isSkipped &= verdicts.contains(FallbackVerdict.NOT_YET);
        for (int i = 0; i < verdicts.size(); i++) {
            record(request.voter(), request.questions().get(i), new Answer(verdicts.get(i), nowNanos));
        }
    }

    public void onFailure(Request request, long nowNanos) {
        voter(request.voter()).isAsked = false;
        request.questions().forEach(question -> record(request.voter(), question, new Answer(null, nowNanos)));
    }

    private void record(String voter, Question question, Answer answer) {
        Undecided asked = undecided.get(question.position());
        if (asked != null && asked.question.equals(question)) {
            asked.answers.put(voter, answer);
        }
    }

    /**
     * Rules on the first undecided position.
     *
     * @param isUnanimous whether all of this node's trusted instances have failed on the input
     * @param isBacklogFull whether so many outcomes wait behind the fallback that execution may pause
     */
    public FallbackRuling rule(
            Outcome fallback, boolean isUnanimous, boolean isBacklogFull, Group group, long nowNanos) {
        open(fallback, nowNanos);
        Undecided first = Objects.requireNonNull(undecided.get(fallback.position()));
        FallbackRuling ruling =
                group.isLeader() ? lead(first, group, nowNanos) : follow(first, group.leader(), isBacklogFull);
        if (ruling == FallbackRuling.ACCEPT && !isUnanimous) {
            ruling = FallbackRuling.WAIT;
        }
        if (ruling == FallbackRuling.WAIT) {
            for (String node : group.voters()) {
                if (hasAnswered(first, node)) {
                    voter(node).excusedNanos = nowNanos;
                }
            }
        }
        return ruling;
    }

    private FallbackRuling follow(Undecided first, @Nullable String leader, boolean isBacklogFull) {
        if (!isReleased(first) || leader == null || first.isUnreachable(leader)) {
            // A checkpoint needs a leader, and a candidate must have executed its log.
            return isBacklogFull ? FallbackRuling.ACCEPT : FallbackRuling.WAIT;
        }
        return switch (Objects.requireNonNullElse(first.verdictOf(leader), FallbackVerdict.NOT_YET)) {
            case ACCEPTED, UNKNOWN -> FallbackRuling.ACCEPT;
            case SUCCEEDED -> FallbackRuling.REJECT;
            case NOT_YET, FAILED -> FallbackRuling.WAIT;
        };
    }

    /** Without a majority's answers, accepting would release nothing, and could turn this node's failure into a dispute. */
    private FallbackRuling lead(Undecided first, Group group, long nowNanos) {
        boolean isWaiting = false;
        int reached = 0;
        for (String node : group.voters()) {
            FallbackVerdict verdict = first.verdictOf(node);
            if (verdict == FallbackVerdict.SUCCEEDED) {
                return FallbackRuling.REJECT;
            }
            boolean isSelf = node.equals(group.self());
            boolean isReached = isReleased(first) ? hasAnswered(first, node) : verdict != null;
            reached += isSelf || isReached ? 1 : 0;
            isWaiting |= !isSelf && !hasAnswered(first, node) && isAwaited(first, node, nowNanos);
        }
        return isWaiting || reached * 2 <= group.voters().size() ? FallbackRuling.WAIT : FallbackRuling.ACCEPT;
    }

    private static boolean hasAnswered(Undecided first, String node) {
        FallbackVerdict verdict = first.verdictOf(node);
        return verdict != null && verdict != FallbackVerdict.NOT_YET;
    }

    private boolean isAwaited(Undecided first, String node, long nowNanos) {
        Voter voter = voter(node);
        if (first.isUnreachable(node) || voter.isSkipped && nowNanos - voter.skippedNanos < SKIP_NANOS) {
            return false;
        }
        boolean isInTime = nowNanos - Math.max(first.sinceNanos, voter.excusedNanos) < WAIT_NANOS;

        voter.isSkipped = !isInTime;
        voter.skippedNanos = nowNanos;
        return isInTime;
    }

    private Voter voter(String node) {
        return voters.computeIfAbsent(node, unused -> new Voter());
    }
}

package io.dsfm.ratis.core.fault.call;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.member.VoterPoll;
import io.dsfm.ratis.core.fault.call.CallAnswer.Standing;
import io.dsfm.ratis.core.fault.call.CallAnswer.Trace;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a leader finds out whether to fail or skip a call. A stuck node or an operator proposes that, and the leader asks the
 * voters how far they have come.
 *
 * <p>The answers are not votes. They bind no one, and need not be current or durable, because the log
 * {@linkplain Decisions#admits admits} no decision about a released call. They only spare a call that could still succeed.
 *
 * <p>Threading: one thread at a time. An object lasts for one term, or until the next decision.
 */
public final class CallPoll {

    /** A proposal is dropped unless it is repeated within this time. */
    static final long PROPOSAL_NANOS = 1_000_000_000L;

    public interface Effects {

        /** Asks a voter, which may be this node. Must end in {@link #onAnswer}. */
        void ask(String voter, Skip proposal);

        /** Appends the decision if the log admits it. It is repeated at each tick. */
        void decide(Input.Decision decision);
    }

    private static final class Open {
        private final VoterPoll<CallAnswer> poll = new VoterPoll<>();
        private long proposedNanos;
    }

    private final boolean needsMajority;
    private final long decisionIndex;
    private final Effects effects;
    private final Map<Skip, Open> proposals = new LinkedHashMap<>();

    /** {@code decisionIndex} is the entry of the last decision, or 0. */
    public CallPoll(ReleasePolicy policy, long decisionIndex, Effects effects) {
        this.needsMajority = policy instanceof ReleasePolicy.Majority;
        this.decisionIndex = decisionIndex;
        this.effects = effects;
    }

    public void onProposal(Skip proposal, long nowNanos) {
        proposals.computeIfAbsent(proposal, unused -> new Open()).proposedNanos = nowNanos;
    }

    /** Takes a voter's answer, which is null if the request has failed. */
    public void onAnswer(String voter, Skip proposal, @Nullable CallAnswer answer) {
        Open open = proposals.get(proposal);
        if (open != null) {
            open.poll.onEnded(voter, answer);
        }
    }

    public void tick(List<String> voters, long nowNanos) {
        proposals.values().removeIf(open -> nowNanos - open.proposedNanos > PROPOSAL_NANOS);
        // The earliest call goes first, because its decision may change the later ones.
        proposals.entrySet().stream()
                .filter(each -> isDue(each.getKey(), each.getValue(), voters))
                .map(Map.Entry::getKey)
                .min(Comparator.comparingLong(Skip::position))
                .ifPresent(first -> effects.decide(Input.Decision.of(first)));
        proposals.forEach((proposal, open) -> {
            for (String voter : voters) {
                if (open.poll.tryBegin(voter)) {
                    effects.ask(voter, proposal);
                }
            }
        });
    }

    private boolean isDue(Skip proposal, Open open, List<String> voters) {
        List<CallAnswer> answers = voters.stream()
                .map(open.poll.replies()::get)
                .filter(answer -> answer != null && answer.decisionIndex() >= decisionIndex)
                .toList();
        long stuck = count(answers, Standing.STUCK);
        if (stuck == 0 || 2 * answers.size() <= voters.size() || mayHaveResult(answers, voters.size())) {
            return false;
        }
        if (!needsMajority && count(answers, Standing.FINISHED) > 0) {
            return false; // that voter takes over
        }
        if (proposal.kind() != SkipKind.FAIL) {
            return 2 * count(answers, Standing.FINISHED) <= voters.size();
        }
        long silent = voters.size()
                - answers.size()
                - voters.stream().filter(open.poll::hasFailed).count();
        boolean hasWaited = answers.stream().anyMatch(CallAnswer::hasWaited);
        boolean isAnyRunning = count(answers, Standing.RUNNING) > 0;
        if (!hasWaited && (isAnyRunning || silent > 0)) {
            return false;
        }
        // A voter that waits for a stuck node's snapshot would otherwise block the group permanently.
        long hopeless = hasWaited && !isAnyRunning ? stuck + count(answers, Standing.UNABLE) : stuck;
        return needsMajority ? 2 * hopeless >= voters.size() : 2 * hopeless > voters.size();
    }

    private static boolean mayHaveResult(List<CallAnswer> answers, int voters) {
        return answers.stream()
                .map(CallAnswer::trace)
                .anyMatch(trace -> trace == Trace.RESULT || (trace == Trace.REACHED && answers.size() < voters));
    }

    private static long count(List<CallAnswer> answers, Standing standing) {
        return answers.stream().filter(answer -> answer.standing() == standing).count();
    }
}

package io.dsfm.ratis.core.fault.dispute;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the members' reports into the leader's verdict. It lasts for one term, or until the next decision.
 *
 * <p>Threading: one thread.
 */
public final class DisputeJudge {

    /** How long results wait for a count before requests are refused. */
    private static final long COUNT_NANOS = 1_000_000_000L;

    /** A member's stance. {@code notAuthorOf} repeats the disputed entry if another node certainly wrote it. */
    public record Report(NodeStance stance, EntryId notAuthorOf) {

        /** Stands for a node of an earlier version, which has no say. */
        public static final Report UNABLE =
                new Report(new NodeStance(Long.MAX_VALUE, CheckpointAt.NONE, 0, true, List.of()), EntryId.NONE);
    }

    private final String self;
    private final boolean trustsReleased;
    private final boolean needsMajority;
    private final int instancesNeeded;
    private final long toleranceNanos;
    private final Decisions decisions;
    /** Whether a follower has reported other outputs than the leader's unreleased ones. */
    private final Predicate<String> differs;

    private long upheldSequence;
    private @Nullable CheckpointAt disputed;
    private boolean isHaltDue;
    private @Nullable String successor;
    /** When the last dispute began, or when results last moved. */
    private long sinceNanos;

    private long checkedSequence;
    /** Whether half of the voters have contradicted the leader since results last moved. A lost or late report does not undo that. */
    private boolean isOpposed;

    /** {@code toleranceNanos} is how long results may wait for agreement before the group reports that. */
    public DisputeJudge(
            String self,
            ReleasePolicy policy,
            boolean trustsReleased,
            Decisions decisions,
            Predicate<String> differs,
            long toleranceNanos,
            long nowNanos) {
        this.self = self;
        this.trustsReleased = trustsReleased;
        this.needsMajority = policy instanceof ReleasePolicy.Majority;
        this.instancesNeeded = ReleasePolicy.instancesNeeded(policy);
        this.decisions = decisions;
        this.differs = differs;
        this.toleranceNanos = toleranceNanos;
        this.sinceNanos = nowNanos;
    }

    /** Judges the latest reports, which must include this node's. */
    public Hold judge(Map<String, Report> reports, List<String> voters, long nowNanos) {
        successor = null;
        isHaltDue = false;
        CheckpointAt first = reports.values().stream()
                .flatMap(report -> report.stance().instances().stream())
                .map(Stance::dissent)
                .filter(dissent -> dissent != null && dissent.sequence() > upheldSequence)
                .min(Comparator.comparingLong(CheckpointAt::sequence))
                .orElse(null);
        if ((first == null) != (disputed == null)) {
            sinceNanos = nowNanos;
        }
        disputed = first;
        if (decisions.isHalted()) {
            return Hold.NONE; // every node knows from the log
        }
        Map<String, Report> votes = new TreeMap<>(reports);
        votes.keySet().retainAll(voters);
        return first == null
                ? judgeNextOutput(Objects.requireNonNull(reports.get(self)).stance(), votes, voters.size(), nowNanos)
                : judgeReleased(first, votes.values(), voters.size(), nowNanos);
    }

    private Hold judgeReleased(CheckpointAt result, Collection<Report> votes, int voters, long nowNanos) {
        List<List<Stance>> stances =
                votes.stream().map(vote -> vote.stance().instances()).toList();
        boolean mayHaveAuthor =
                votes.stream().anyMatch(vote -> !vote.notAuthorOf().equals(result.entry()));
        boolean skipsAbsent =
                nowNanos - sinceNanos >= COUNT_NANOS && DisputeCount.winsMostVoters(result.sequence(), stances, voters);
        DisputeCount count =
                DisputeCount.of(result.sequence(), stances, skipsAbsent ? stances.size() : voters, mayHaveAuthor);
        String fields = ": sequence=" + result.sequence() + ", agreeing=" + count.agreeing() + ", dissenting="
                + count.dissenting() + ", missing=" + count.missing();
        boolean isTrusted = trustsReleased
                || result.sequence() <= decisions.settledSequence()
                || 2
                                * stances.stream()
                                        .filter(node -> confirmsAgreement(node, result))
                                        .count()
                        > voters;
        return switch (count.verdict(isTrusted)) {
            case UPHELD -> {
                upheldSequence = result.sequence();
                yield Hold.NONE;
            }
            case HALT -> {
                isHaltDue = true;
                yield new Hold(
                        Hold.Kind.HALTED,
                        "halted: instances disagree and the released output has no majority" + fields);
            }
            case IRREPRODUCIBLE ->
                new Hold(Hold.Kind.HALTED, "halted: no instance reproduces a released result" + fields);
            case OPEN ->
                new Hold(
                        nowNanos - sinceNanos < COUNT_NANOS ? Hold.Kind.COUNTING : Hold.Kind.UNDECIDED,
                        "waiting for missing instances, because the others disagree on a released output" + fields);
        };
    }

    /**
     * Whether a voter's count fits the agreement that released the output. In a replay, an instance that agreed may not get that far,
     * because it has a bug in an earlier input.
     */
    private boolean confirmsAgreement(List<Stance> node, CheckpointAt result) {
        long dissenting = node.stream()
                .map(Stance::dissent)
                .filter(dissent -> dissent != null && dissent.sequence() > upheldSequence)
                .count();
        boolean isReproduced =
                node.stream().anyMatch(each -> each.isRunning() && each.agreedSequence() >= result.sequence());
        return instancesNeeded > 1 && isReproduced && node.size() > instancesNeeded && 2 * dissenting < node.size();
    }

    /** Finds out whether the leader cannot release its next output, and who could. */
    private Hold judgeNextOutput(NodeStance own, Map<String, Report> votes, int voters, long nowNanos) {
        boolean awaitsMajority = needsMajority && own.decided().sequence() > own.checkedSequence();
        boolean isWaiting = own.isBlocked() || awaitsMajority;
        boolean hasMoved = own.checkedSequence() != checkedSequence;
        if (hasMoved || !isWaiting) {
            checkedSequence = own.checkedSequence();
            sinceNanos = nowNanos;
            isOpposed = false;
        }
        if (!isWaiting) {
            return Hold.NONE;
        }
        int differing = 0;
        for (Map.Entry<String, Report> vote : votes.entrySet()) {
            NodeStance other = vote.getValue().stance();
            boolean isAgainst = awaitsMajority && differs.test(vote.getKey());
            differing += isAgainst ? 1 : 0;
            boolean isAhead = own.isBlocked()
                    && !other.isBlocked()
                    && other.decided().sequence() > own.decided().sequence();
            boolean couldRelease = isAhead || isAgainst && 2 * sharing(other.decided(), votes.values()) > voters;
            if (couldRelease && !hasMoved) {
                successor = vote.getKey();
            }
        }
        // New inputs would keep the reports at different sequences, where they cannot be compared.
        isOpposed |= 2 * differing >= voters;
        if (!isOpposed && nowNanos - sinceNanos < toleranceNanos) {
            return Hold.NONE;
        }
        String cause = awaitsMajority
                ? "no majority of the voters has computed the leader's output"
                : "too few of the leader's instances agree";
        return new Hold(
                Hold.Kind.NO_AGREEMENT, "waiting, because " + cause + ": releasedSequence=" + own.checkedSequence());
    }

    private static long sharing(CheckpointAt result, Collection<Report> votes) {
        return votes.stream()
                .filter(vote -> vote.stance().decided().equals(result))
                .count();
    }

    public Decisions decisions() {
        return decisions;
    }

    /** The dissents through this sequence are settled. */
    public long upheldSequence() {
        return upheldSequence;
    }

    /** Returns the first released result that is in dispute, or null. */
    public @Nullable CheckpointAt disputed() {
        return disputed;
    }

    /** Whether the leader must record a halt for that result. */
    public boolean isHaltDue() {
        return isHaltDue;
    }

    /** Returns a voter that could release what this leader cannot, or null. */
    public @Nullable String successor() {
        return successor;
    }
}

package io.dsfm.ratis.node.query;

import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.query.QueryVote.Answered;
import io.dsfm.ratis.node.query.QueryVote.Failed;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts the votes on one pinned query. Other nodes vote before they know whether their state will be released. A local vote
 * arrives only once its state is releasable, so an answer needs one at its point, even if that vote disagrees.
 *
 * <p>Threading: not thread-safe.
 */
final class QueryCount {

    /** A local instance or another node. An observer's own instance has no say in a majority. */
    record Voter(String name, boolean isLocal, boolean hasSay) {}

    private final int needed;
    private final Set<Voter> awaited;
    private final Map<Voter, Answered> answers = new LinkedHashMap<>();
    private final Map<Voter, Failed> failures = new LinkedHashMap<>();
    private final Set<QueryVote.Point> releasable = new HashSet<>();

    QueryCount(int needed, Collection<Voter> voters) {
        this.needed = needed;
        this.awaited = new HashSet<>(voters);
    }

    void add(Voter voter, QueryVote vote) {
        awaited.remove(voter);
        QueryVote.Point point = null;
        if (vote instanceof Answered answered) {
            answers.put(voter, answered);
            point = answered.point();
        } else if (vote instanceof Failed failed) {
            failures.put(voter, failed);
            point = failed.point();
        }
        if (point != null && voter.isLocal) {
            releasable.add(point);
        }
    }

    /** Returns the answer with the most support if it may be sent, otherwise null. */
    @Nullable
    Answered agreed() {
        return answers.values().stream()
                .filter(each -> releasable.contains(each.point()) && support(each) >= needed)
                .max(Comparator.comparingLong(this::support))
                .orElse(null);
    }

    private long support(Answered answer) {
        return answers.entrySet().stream()
                .filter(each -> each.getKey().hasSay && each.getValue().agreesWith(answer))
                .count();
    }

    /** Returns the votes against an agreed answer that the missing votes can no longer tie. */
    Map<Voter, Answered> outvoted() {
        Answered agreed = agreed();
        if (agreed == null) {
            return Map.of();
        }
        long missing = awaited.stream().filter(Voter::hasSay).count();
        Map<Voter, Answered> outvoted = new LinkedHashMap<>(answers);
        outvoted.values().removeIf(each -> !each.contradicts(agreed) || support(each) + missing >= support(agreed));
        return outvoted;
    }

    /** Returns a local answer that another answer contradicts, or null. */
    @Nullable
    Answered contradicted() {
        return answers.entrySet().stream()
                .filter(each -> each.getKey().isLocal)
                .map(Map.Entry::getValue)
                .filter(own -> answers.values().stream().anyMatch(own::contradicts))
                .findFirst()
                .orElse(null);
    }

    boolean isComplete() {
        return awaited.isEmpty();
    }

    /** Whether the awaited votes cannot lead to an answer. Call it only if there is none yet. */
    boolean mustRefuse() {
        if (releasable.isEmpty()) {
            return awaited.stream().noneMatch(Voter::isLocal);
        }
        long best = answers.values().stream().mapToLong(this::support).max().orElse(0);
        return isComplete() || best + awaited.size() < needed;
    }

    /** Explains why there is no answer. The client retries only if a missing vote may come next time. */
    Throwable refusal() {
        List<String> reasons = new ArrayList<>();
        for (Map.Entry<Voter, Failed> each : failures.entrySet()) {
            Failed failed = each.getValue();
            boolean isOwnProblem =
                    each.getKey().isLocal && (releasable.isEmpty() || failed.reason() == RefusalReason.NOT_LEADER);
            boolean failsEverywhere = answers.isEmpty() && failed.point() != null;
            if (isOwnProblem || failsEverywhere) {
                return failed.cause();
            }
            reasons.add(each.getKey().name + ": " + failed.detail());
        }
        if (contradicted() != null) {
            reasons.add("the answers differ");
        }
        boolean hasOtherHistory = answers.values().stream().anyMatch(each -> !releasable.contains(each.point()));
        if (hasOtherHistory) {
            reasons.add("a node has not computed the released results");
        }
        boolean isTransient =
                hasOtherHistory || failures.values().stream().anyMatch(each -> each.reason() != RefusalReason.FAILED);
        return new RefusedException(
                isTransient ? RefusalReason.BUSY : RefusalReason.FAILED,
                "too few instances agree on the query's answer: needed=" + needed + ", answered="
                        + answers.keySet().stream().map(Voter::name).toList() + "; " + String.join("; ", reasons));
    }
}

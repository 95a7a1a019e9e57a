package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.faults.Operator;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.InstanceOutputs;
import io.dsfm.ratis.proto.ReleasedResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Settles any dispute as an operator would who knows the faulty variant. It makes only the choices that {@code dsfm dispute} offers. */
record Settlement(Plan plan, Operator operator, Results results, Coverage coverage) {

    /** Returns whether a decision was recorded. */
    boolean tryDecide() {
        List<DisputeReport> all = operator.disputeReports(0);
        long decisionIndex =
                all.stream().mapToLong(DisputeReport::getDecisionIndex).max().orElse(0);
        List<DisputeReport> reports = all.stream()
                .filter(report -> report.getReflectedIndex() >= decisionIndex)
                .toList();
        DisputeReport leader = reports.stream()
                .filter(report -> report.getLeads()
                        && WaitReason.of(report.getWaitReason()).mayNeedDecision())
                .findAny()
                .orElse(null);
        DecideRequest.Builder choice = leader == null ? null : choose(leader, reports);
        if (choice == null) {
            return false;
        }
        choice.setDecisionIndex(decisionIndex).setReleasedSequence(leader.getReleasedSequence());
        boolean isDecided = operator.decide(leader, choice);
        if (isDecided) {
            coverage.onPath(Coverage.DISPUTE_SETTLED);
            coverage.note("decided: " + choice.toString().replace('\n', ' '));
        }
        return isDecided;
    }

    private DecideRequest.@Nullable Builder choose(DisputeReport leader, List<DisputeReport> reports) {
        long released = leader.getReleasedSequence();
        List<InstanceOutputs> instances = reports.stream()
                .flatMap(report -> report.getInstancesList().stream())
                .toList();
        List<InstanceOutputs> correct =
                reports.stream().flatMap(this::correctInstances).toList();
        Predicate<InstanceOutputs> dissents =
                each -> each.getDissentSequence() > 0 && each.getDissentSequence() <= released;
        if (instances.stream().anyMatch(dissents)) {
            boolean canUphold =
                    instances.stream().anyMatch(each -> each.getTrusted() && each.getAgreedSequence() >= released);
            Optional<DecideRequest.Builder> revocation = plan.has(Trait.REVOKES) || !canUphold
                    ? correct.stream().filter(dissents).findAny().map(this::revokeFor)
                    : Optional.empty();
            return revocation.orElse(canUphold ? DecideRequest.newBuilder().setUphold(true) : null);
        }
        for (InstanceOutputs instance : correct) {
            if (instance.getStateDigest() != 0) {
                return DecideRequest.newBuilder()
                        .setSequence(leader.getHaltedSequence())
                        .setStateDigest(instance.getStateDigest());
            }
        }
        if (leader.getHaltedSequence() > 0 && leader.getHaltedSequence() <= released) {
            return DecideRequest.newBuilder().setUphold(true);
        }
        return correct.stream()
                .flatMap(instance -> instance.getChainDigestsMap().entrySet().stream())
                .filter(own -> own.getKey() > released
                        && instances.stream()
                                .anyMatch(other ->
                                        other.getChainDigestsOrDefault(own.getKey(), own.getValue()) != own.getValue()))
                .min(Map.Entry.comparingByKey())
                .map(tie -> DecideRequest.newBuilder().setSequence(tie.getKey()).setChainDigest(tie.getValue()))
                .orElse(null);
    }

    private Stream<InstanceOutputs> correctInstances(DisputeReport report) {
        String node = report.getNode();
        return report.getInstancesList().stream()
                .filter(instance ->
                        !plan.isFaulty(node, plan.layout().variantsOn(node).get(instance.getOrdinal())));
    }

    /** Returns null if no node could compute the dissenter's output again. */
    private DecideRequest.@Nullable Builder revokeFor(InstanceOutputs dissenter) {
        long sequence = operator.disputeReports(dissenter.getAgreedSequence() + 1).stream()
                .flatMap(report -> report.getResultsList().stream())
                .filter(result -> dissenter.getChainDigestsOrDefault(result.getSequence(), result.getChainDigest())
                        != result.getChainDigest())
                .mapToLong(ReleasedResult::getSequence)
                .min()
                .orElse(dissenter.getDissentSequence());
        boolean canReplay = operator.disputeReports(sequence).stream()
                .anyMatch(report -> !report.getCannotReplay()
                        && correctInstances(report).anyMatch(each -> each.getDissentSequence() > 0));
        if (!canReplay || !dissenter.containsChainDigests(sequence)) {
            return null;
        }
        results.onRevoking(dissenter.getAgreedSequence() + 1);
        return DecideRequest.newBuilder()
                .setSequence(sequence)
                .setChainDigest(dissenter.getChainDigestsOrThrow(sequence));
    }
}

package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.InstanceOutputs;
import io.dsfm.ratis.proto.ReleasedResult;
import io.dsfm.ratis.wire.ReleasedTexts;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines the nodes' reports into a {@link Dispute}. A checkpoint covers many results, so a dissenter knows only the range in
 * which it differs. Another node's result stream narrows that down to one input.
 *
 * <p>Threading: the main thread.
 */
final class DisputeSurvey {

    private static final long NONE = Long.MAX_VALUE;
    private static final int RESULTS_MAX = 100_000;

    /** Asks all nodes for their reports, with the texts of one sequence. */
    interface Nodes {
        List<DisputeReport> ask(long sequence) throws Exception;
    }

    private final Nodes nodes;
    private final List<DisputeReport> reports;
    private final long decisionIndex;
    private final long releasedSequence;
    private final TreeMap<Long, ReleasedResult> released = new TreeMap<>();

    DisputeSurvey(Nodes nodes) throws Exception {
        this.nodes = nodes;
        List<DisputeReport> all = nodes.ask(0);
        decisionIndex =
                all.stream().mapToLong(DisputeReport::getDecisionIndex).max().orElse(0);
        reports = current(all);
        releasedSequence = leader().map(List::of).orElse(reports).stream()
                .mapToLong(DisputeReport::getReleasedSequence)
                .max()
                .orElse(0);
    }

    /** A node that has missed a decision may report a dispute that is over. */
    private List<DisputeReport> current(List<DisputeReport> all) {
        return all.stream()
                .filter(report -> report.getReflectedIndex() >= decisionIndex)
                .toList();
    }

    /** Returns the report of the leader or caretaker. */
    Optional<DisputeReport> leader() {
        return reports.stream().filter(DisputeReport::getLeads).findAny();
    }

    /** Returns why the group releases nothing, or an empty string. */
    String problem() {
        return leader().or(() -> reports.stream()
                        .filter(report -> !report.getProblem().isEmpty())
                        .findAny())
                .map(DisputeReport::getProblem)
                .orElse("waiting for a leader, without which the nodes may not know of a dispute");
    }

    /** Returns null if the nodes report no dispute. */
    @Nullable
    Dispute dispute() throws Exception {
        long halted = reports.stream()
                .mapToLong(DisputeReport::getHaltedSequence)
                .filter(at -> at > 0)
                .min()
                .orElse(NONE);
        if (dissenters().findAny().isEmpty() && instances(reports).anyMatch(each -> each.getStateDigest() != 0)) {
            return describeStates(halted);
        }
        readReleased(dissenters()
                .mapToLong(each -> each.getAgreedSequence() + 1)
                .min()
                .orElse(halted));
        long first = dissenters().mapToLong(this::firstDifference).min().orElse(halted);
        long sequence = first == NONE && !problem().isEmpty() ? firstTie() : first;
        return sequence == NONE ? null : describe(sequence);
    }

    /** Whether unreleased outputs differ, but the leader does not hold results yet. A new leader must poll the voters first. */
    boolean awaitsRuling() {
        return problem().isEmpty() && firstTie() != NONE;
    }

    /** Whether the group needs another decision, after the one about this sequence. */
    boolean isHaltedAfter(long settledSequence) {
        WaitReason reason = leadersReason();
        return reason == WaitReason.HALTED
                || (reason.mayNeedDecision() && releasedSequence >= settledSequence && isNextOutputTied());
    }

    /** Returns why the leader releases nothing. */
    WaitReason leadersReason() {
        return leader().map(leader -> leader.getHaltedSequence() > 0
                        ? WaitReason.HALTED
                        : WaitReason.of(ReleasedTexts.waitReason(leader)))
                .orElse(WaitReason.NO_LEADER);
    }

    /** The loser of a settled tie does not count: all its later digests differ, until it is rebuilt. */
    private boolean isNextOutputTied() {
        long next = releasedSequence + 1;
        long outputs = instances(reports)
                .filter(each -> each.getTrusted() && hasComputedReleased(each) && each.containsChainDigests(next))
                .mapToLong(each -> each.getChainDigestsOrThrow(next))
                .distinct()
                .count();
        return outputs > 1;
    }

    /** Whether the side's state stands, or one of its nodes can compute it again. Every other choice would lose all states. */
    boolean canContinueFrom(Dispute.Side side) throws Exception {
        return side.isReleased()
                || current(nodes.ask(side.decision().getSequence())).stream()
                        .filter(report -> !report.getCannotReplay())
                        .anyMatch(report ->
                                side.instances().stream().anyMatch(name -> name.startsWith(report.getNode() + "/")));
    }

    /** Before a halt, the states are unknown. Only the name of a single instance is then certain to select one. */
    void requireOneTrusted(String name) throws CommandException {
        List<String> trusted = reports.stream()
                .flatMap(report -> report.getInstancesList().stream()
                        .filter(InstanceOutputs::getTrusted)
                        .map(instance -> name(report, instance)))
                .toList();
        long found =
                trusted.stream().filter(each -> Dispute.selects(name, each)).count();
        if (found != 1) {
            throw Dispute.badName(name, found == 0 ? Dispute.NO_INSTANCE : "that name fits several instances", trusted);
        }
    }

    private static Stream<InstanceOutputs> instances(List<DisputeReport> of) {
        return of.stream().flatMap(report -> report.getInstancesList().stream());
    }

    private Stream<InstanceOutputs> dissenters() {
        return instances(reports).filter(this::dissents);
    }

    private boolean dissents(InstanceOutputs instance) {
        return instance.getDissentSequence() > 0 && instance.getDissentSequence() <= releasedSequence;
    }

    private boolean hasComputedReleased(InstanceOutputs instance) {
        ReleasedResult last = released.get(releasedSequence);
        return instance.getAgreedSequence() >= releasedSequence
                || (last != null
                        && Objects.equals(instance.getChainDigestsMap().get(releasedSequence), last.getChainDigest()));
    }

    private void readReleased(long from) throws Exception {
        for (long next = from;
                next <= releasedSequence && released.size() < RESULTS_MAX;
                next = released.lastKey() + 1) {
            for (DisputeReport report : current(nodes.ask(next))) {
                report.getResultsList().forEach(result -> released.put(result.getSequence(), result));
            }
            if (!released.containsKey(next)) {
                return;
            }
        }
    }

    private long firstDifference(InstanceOutputs dissenter) {
        return released.values().stream()
                .filter(result -> dissenter.getChainDigestsOrDefault(result.getSequence(), result.getChainDigest())
                        != result.getChainDigest())
                .mapToLong(ReleasedResult::getSequence)
                .findFirst()
                .orElse(dissenter.getDissentSequence());
    }

    /** Without the released results, the first difference may be anywhere after the last checkpoint that matched. */
    private long firstInDoubt(long sequence) {
        return dissenters()
                .filter(each -> !released.containsKey(sequence - 1) || !each.containsChainDigests(sequence - 1))
                .mapToLong(each -> each.getAgreedSequence() + 1)
                .reduce(sequence, Math::min);
    }

    /** Returns the first unreleased sequence for which instances have different outputs. */
    private long firstTie() {
        Map<Long, Set<Long>> digests = new TreeMap<>();
        instances(reports)
                .forEach(instance -> instance.getChainDigestsMap()
                        .forEach((at, digest) -> digests.computeIfAbsent(at, absent -> new HashSet<>())
                                .add(digest)));
        return digests.entrySet().stream()
                .filter(each ->
                        each.getKey() > releasedSequence && each.getValue().size() > 1)
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(NONE);
    }

    private Dispute describe(long sequence) throws Exception {
        ReleasedResult result = released.getOrDefault(sequence, ReleasedResult.getDefaultInstance());
        Map<DecideRequest, Dispute.Side> sides = new LinkedHashMap<>();
        if (sequence <= releasedSequence) {
            sides.put(uphold(), new Dispute.Side(result.getOutput(), List.of(), uphold()));
        }
        String input = result.getInput();
        for (DisputeReport report : current(nodes.ask(sequence))) {
            for (InstanceOutputs instance : report.getInstancesList()) {
                input = input.isEmpty() ? instance.getInput() : input;
                DecideRequest decision = decisionFor(instance, sequence);
                if (decision != null) {
                    sides.merge(
                            decision,
                            new Dispute.Side(instance.getOutput(), List.of(name(report, instance)), decision),
                            DisputeSurvey::join);
                }
            }
        }
        return new Dispute(
                sequence,
                firstInDoubt(sequence),
                input,
                List.copyOf(sides.values()),
                releasedSequence,
                List.copyOf(released.tailMap(sequence).values()));
    }

    private Dispute describeStates(long sequence) {
        Map<Long, Dispute.Side> sides = new LinkedHashMap<>();
        for (DisputeReport report : reports) {
            for (InstanceOutputs instance : report.getInstancesList()) {
                long digest = instance.getStateDigest();
                if (digest != 0) {
                    DecideRequest decision = decision()
                            .setSequence(sequence)
                            .setStateDigest(digest)
                            .build();
                    String text = "state " + HexFormat.of().toHexDigits(digest);
                    sides.merge(
                            digest,
                            new Dispute.Side(text, List.of(name(report, instance)), decision),
                            DisputeSurvey::join);
                }
            }
        }
        return new Dispute(sequence, sequence, "", List.copyOf(sides.values()), releasedSequence, List.of());
    }

    private static Dispute.Side join(Dispute.Side one, Dispute.Side other) {
        return new Dispute.Side(
                one.output().isEmpty() ? other.output() : one.output(),
                Stream.concat(one.instances().stream(), other.instances().stream())
                        .toList(),
                one.decision());
    }

    private static String name(DisputeReport report, InstanceOutputs instance) {
        long namesakes = report.getInstancesList().stream()
                .filter(each -> each.getName().equals(instance.getName()))
                .count();
        return report.getNode() + "/" + instance.getName() + (namesakes > 1 ? "/" + instance.getOrdinal() : "");
    }

    /** Returns null if the instance has no state to continue from. */
    private @Nullable DecideRequest decisionFor(InstanceOutputs instance, long sequence) {
        if (dissents(instance)) {
            return choose(instance, firstDifference(instance));
        }
        if (sequence > releasedSequence) {
            return instance.containsChainDigests(sequence) ? choose(instance, sequence) : null;
        }
        return instance.getTrusted() && hasComputedReleased(instance) ? uphold() : null;
    }

    private DecideRequest choose(InstanceOutputs instance, long sequence) {
        return decision()
                .setSequence(sequence)
                .setChainDigest(instance.getChainDigestsOrThrow(sequence))
                .build();
    }

    private DecideRequest uphold() {
        return decision().setUphold(true).build();
    }

    private DecideRequest.Builder decision() {
        return DecideRequest.newBuilder().setDecisionIndex(decisionIndex).setReleasedSequence(releasedSequence);
    }
}

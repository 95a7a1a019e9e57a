package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.fault.dispute.NodeStance;
import io.dsfm.ratis.core.fault.dispute.Stance;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.RecentCalls;
import io.dsfm.ratis.node.monitoring.live.ResultLine;
import io.dsfm.ratis.node.release.Dissent;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.InstanceOutputs;
import io.dsfm.ratis.proto.ReleasedResult;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Collects what this node knows about a dispute, for {@code dsfm dispute}. It needs no leader and no healthy instance.
 *
 * <p>Threading: any thread; nothing blocks. The report is assembled on a background thread.
 */
public record DisputeReader(Raft log, Execution execution, SnapshotStore snapshots) {

    private static final int PAGE_RESULTS = 128;
    private static final long TIMEOUT_SECONDS = 5;

    /** Returns the report, with texts if {@code sequence} is positive. */
    public CompletableFuture<DisputeReport> read(long sequence) {
        return CompletableFuture.supplyAsync(() -> report(sequence), Daemons.POOL);
    }

    private DisputeReport report(long sequence) {
        ReleaseAgent release = execution.release();
        Decisions decisions = execution.feed().decisions();
        NodeStance stance = await(release.stance());
        DisputeReport.Builder report = DisputeReport.newBuilder()
                .setNode(log.self())
                .setLeads(log.isLeaderReady())
                .setDecisionIndex(decisions.lastIndex())
                .setReflectedIndex(stance.decisionIndex())
                .setHaltedSequence(decisions.haltedSequence())
                .setReleasedSequence(releasedSequence());
        if (release.checkpoints().needsReplay()) {
            return report.build(); // its instances have outputs of a dispute that is over
        }
        report.setCannotReplay(sequence > 0 && !canReplay(sequence));
        Wait problem = release.problem();
        if (problem != null) {
            report.setProblem(problem.text()).setWaitReason(problem.reason().code());
        }
        for (Instance instance : execution.instances()) {
            report.addInstances(describe(instance, stance.instances().get(instance.ordinal()), sequence));
        }
        for (byte[] record : await(execution.stream().read(sequence, PAGE_RESULTS))) {
            StreamResult result = ResultCodec.decode(ByteBuffer.wrap(record));
            ResultLine line = new LatestResults(execution, log.reader()).format(result);
            report.addResults(ReleasedResult.newBuilder()
                    .setSequence(result.sequence())
                    .setChainDigest(result.chainDigest())
                    .setClientId(result.clientId())
                    .setInput(line.input())
                    .setOutput(withSentCalls(line.output(), result)));
        }
        return report.build();
    }

    private String withSentCalls(String output, StreamResult result) {
        byte[] sentCalls = RecentCalls.findOfResult(execution.instances(), result.chainDigest());
        return OutputText.withSentCalls(
                output,
                sentCalls,
                OutputText.format(execution.instances().get(0).provider()));
    }

    private boolean canReplay(long sequence) {
        try {
            long index = snapshots.newestIndexBefore(sequence);
            return index == snapshots.latestIndex() || execution.feed().continuesFrom(Math.max(0, index));
        } catch (IOException e) {
            return false;
        }
    }

    private InstanceOutputs describe(Instance instance, Stance stance, long sequence) {
        Dissent dissent = execution.release().dissents().open().stream()
                .filter(each -> each.instance() == instance.ordinal())
                .findAny()
                .orElse(null);
        InstanceOutputs.Builder described = InstanceOutputs.newBuilder()
                .setOrdinal(instance.ordinal())
                .setName(instance.profile().label())
                .setTrusted(instance.isTrusted())
                .setStateDigest(
                        instance.isTrusted()
                                ? instance.samples.atHalt(
                                        execution.feed().decisions().lastIndex())
                                : 0)
                .setAgreedSequence(stance.agreedSequence());
        if (dissent != null && (stance.dissent() != null || hasNoLeader())) {
            described
                    .setDissentSequence(dissent.own().sequence())
                    .putChainDigests(dissent.own().sequence(), dissent.own().chainDigest());
        }
        List<Outcome> outputs =
                dissent == null ? await(execution.release().unconfirmedOf(instance)) : dissent.outputs();
        for (Outcome output : outputs) {
            long at = output.sequenceAt(output.position());
            described.putChainDigests(at, output.chainDigest());
            if (at == sequence && output.response() != null) {
                TextFormat format = OutputText.format(instance.provider());
                byte[] bytes = output.response().output();
                described
                        .setInput(new LoggedInputs(log.reader())
                                .text(output.logIndex(), output.clientId(), output.number(), format))
                        .setOutput(OutputText.output(bytes, RecentCalls.find(List.of(instance), bytes), format));
            }
        }
        return described.build();
    }

    /** A restarted node learns only from a leader what is committed. Until then, it reports what may have been released. */
    private long releasedSequence() {
        long committed = await(execution.release().checkpoints().lastSequence());
        if (!hasNoLeader()) {
            return committed;
        }
        return execution.release().dissents().open().stream()
                .mapToLong(each -> each.result().sequence())
                .reduce(Math.max(committed, execution.stream().newest()), Math::max);
    }

    private boolean hasNoLeader() {
        return log.leaderId() == null;
    }

    private static <T> T await(CompletableFuture<T> answer) {
        return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
}

package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.fault.dispute.StateCount;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotStore.ReleasedState;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Rebuilds an instance that the next result needs. A snapshot would wait for that result, so the instance gets one of the
 * {@link ReleasedStates}: from its own node under {@code agree:N}, and from the other voters under {@code majority}.
 *
 * <p>Threading: {@link #tick} on the tick thread. Each step has its own thread, which owns the other fields while it runs.
 */
public final class NeededRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(NeededRebuild.class);

    /** While results are released more often than this, an ordinary snapshot will do, and costs no replay. */
    private static final long IDLE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long STOP_MILLIS = 2_000;

    private final Leadership leadership;
    private final Execution execution;
    private final PeerNetwork network;
    private final SnapshotStore store;
    private final ReleasedStates states;
    private final NodeRebuild nodeRebuild;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final Headway releases = new Headway();
    private final RebuildBackoff retries = new RebuildBackoff();

    /** The state that each instance was last given. If it has failed again, the same state would not help. */
    private final Map<Instance, Attempt> attempts = new HashMap<>();

    private volatile CompletableFuture<?> step = CompletableFuture.completedFuture(null);
    private volatile boolean isStopped;

    private int fetches;

    private record Attempt(Input.Checkpoint result, long decisionIndex) {}

    public NeededRebuild(
            Leadership leadership,
            PeerNetwork network,
            SnapshotStore store,
            Snapshots snapshots,
            NodeRebuild nodeRebuild) {
        this.leadership = leadership;
        this.execution = leadership.execution();
        this.network = network;
        this.store = store;
        this.states = snapshots.releasedStates;
        this.nodeRebuild = nodeRebuild;
    }

    public void tick() {
        if (!isStopped && step.isDone() && isNeeded()) {
            step = CompletableFuture.runAsync(this::tryStep, task -> Daemons.start("needed-rebuild", task));
        }
    }

    /** Cancels the work in progress, and waits a bounded time for it, since it writes to the data directory. */
    public void stop() {
        isStopped = true;
        CompletableFuture.allOf(step, states.stop())
                .exceptionally(failure -> null)
                .completeOnTimeout(null, STOP_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private boolean isNeeded() {
        CheckpointAgent checkpoints = execution.release().checkpoints();
        if (execution.isLoading()
                || execution.feed().decisions().isHalted()
                || !execution.feed().isOpen()) {
            return false;
        }
        return execution.instances().size() > 1
                ? checkpoints.isBlocked()
                        && !checkpoints.needsReplay()
                        && !execution.instances().stream().allMatch(Instance::isTrusted)
                : checkpoints.lacksMajority() && nodeRebuild.needsPeer();
    }

    private void tryStep() {
        try {
            Input.Checkpoint result =
                    JobSteps.await(execution.release().checkpoints().lastReleased(), this::isStopped);
            Attempt attempt = new Attempt(result, execution.feed().decisions().lastIndex());
            List<Instance> waiting = execution.instances().stream()
                    .filter(each -> canHelp(each, attempt) && wantsState(each, result))
                    .toList();
            if (releases.idleNanos(result.sequence(), System.nanoTime()) < IDLE_NANOS_MIN || waiting.isEmpty()) {
                return;
            }
            boolean isDone = execution.instances().size() > 1 ? tryFromOwn(result, waiting) : tryFromVoters(result);
            if (isDone) {
                retries.onAttempt(System.nanoTime(), System.nanoTime());
                waiting.forEach(instance -> attempts.put(instance, attempt));
            }
        } catch (IOException | RuntimeException e) {
            if (!isStopped()) {
                warning.log(
                        LOG,
                        Level.WARN,
                        "failed",
                        "cannot rebuild from the last released result, will retry: " + e.getMessage());
            }
        }
    }

    /** An instance that has thrown in a later call may still supply the outputs before it, which its quarantine has discarded. */
    private boolean canHelp(Instance instance, Attempt attempt) {
        boolean isFirst = !attempt.equals(attempts.get(instance));
        long released = attempt.result().sequence();
        if (!ReleasedStates.failsAfter(instance, released)) {
            return isFirst;
        }
        return execution.instances().size() > 1
                && instance.state() == InstanceLife.State.STOPPED
                && ReleasedStates.failsAfter(instance, released + 1)
                && (isFirst || retries.isDue(System.nanoTime()));
    }

    private boolean isStopped() {
        return isStopped || execution.mostAdvanced().isEnded();
    }

    /** A stalled instance may be slow and right, so it is given up only if enough others can confirm the state. */
    private boolean wantsState(Instance instance, Input.Checkpoint result) {
        if (execution.release().dissents().isOpen(instance)) {
            return false;
        }
        boolean isSpare = states.witnesses(result).size()
                >= ReleasePolicy.instancesNeeded(leadership.rules().policy());
        return execution.instances().size() == 1
                || instance.life().need(nodeRebuild.ownIndex()) == InstanceLife.Need.LATER_STATE
                || isSpare
                        && instance.life().isQuarantined()
                        && instance.faults().current() != null;
    }

    private boolean tryFromOwn(Input.Checkpoint result, List<Instance> waiting) {
        if (states.find(result) != null) {
            waiting.forEach(instance -> instance.life().onReleasedState());
            return true;
        }
        boolean isAtResult = execution.release().checkpoints().finalSequence() == result.sequence();
        if (isAtResult && execution.mostAdvanced().progress().sequence() > result.sequence()) {
            states.request(result);
        }
        return false;
    }

    private boolean tryFromVoters(Input.Checkpoint result) throws IOException {
        long choiceIndex = execution.feed().decisions().lastChoiceIndex();
        int voters = leadership.members().voters().size();
        boolean ignoresAbsent = store.precedesSettlement();
        if (!StateCount.couldConfirm(votes(poll(result, false)), voters, ignoresAbsent)) {
            return false;
        }
        Map<String, Peer.ReleasedStateReport> reports = poll(result, true);
        OptionalLong digest = StateCount.confirmed(votes(reports), voters, ignoresAbsent);
        if (StateCount.of(votes(reports), voters).isTie()) {
            throw new IOException("the other voters have different states there: sequence=" + result.sequence());
        }
        List<Map.Entry<String, Peer.ReleasedStateReport>> sources = new ArrayList<>(reports.entrySet());
        Collections.rotate(sources, fetches); // the last source may have written bad bytes
        for (Map.Entry<String, Peer.ReleasedStateReport> report : sources) {
            EntryId entry = PeerCodec.decode(report.getValue().getEntry());
            boolean isConfirmed = digest.isPresent()
                    && PeerCodec.decode(report.getValue().getVote()).equals(StateVote.of(digest.getAsLong()));
            if (isConfirmed && entry.index() <= execution.feed().committed().index()) {
                fetches++;
                SnapshotName copy = fetch(report.getKey(), entry);
                nodeRebuild.restore(new ReleasedState(copy, result, digest.getAsLong(), choiceIndex), report.getKey());
                return true;
            }
        }
        return false;
    }

    /** Returns the reports of the voters that answer. */
    private Map<String, Peer.ReleasedStateReport> poll(Input.Checkpoint result, boolean shouldStart) {
        var poll = Peer.ReleasedStatePoll.newBuilder()
                .setSequence(result.sequence())
                .setChainDigest(result.chainDigest())
                .setStart(shouldStart);
        Map<String, Peer.ReleasedStateReport> reports = new HashMap<>();
        for (String voter : leadership.members().voters()) {
            if (voter.equals(leadership.log().self())) {
                reports.put(
                        voter,
                        Peer.ReleasedStateReport.newBuilder()
                                .setVote(PeerCodec.encode(ownVote()))
                                .build());
                continue;
            }
            try {
                var reply = PeerRequests.ask(
                                network, voter, Peer.Request.newBuilder().setReleasedStatePoll(poll))
                        .thenApply(Peer.Reply::getReleasedStateReport);
                reports.put(
                        voter,
                        JobSteps.await(
                                reply.orTimeout(SnapshotTurns.SILENT_NANOS, TimeUnit.NANOSECONDS), this::isStopped));
            } catch (IOException e) {
                // It is down or of an earlier version, and counts as absent.
            }
        }
        return reports;
    }

    /** A node that merely lacks a usable snapshot has shown no fault, so the faulty variant may be among the others. */
    private StateVote ownVote() {
        return execution.isUnloaded() ? StateVote.MISSING : StateVote.NO_SAY;
    }

    /** A stalled node may be slow and right, so it gives up its state only for that of most voters. */
    private List<List<StateVote>> votes(Map<String, Peer.ReleasedStateReport> reports) {
        boolean needsMostVoters = execution.isStalled();
        return reports.values().stream()
                .map(report -> PeerCodec.decode(report.getVote()))
                .map(vote -> List.of(needsMostVoters && vote.equals(StateVote.NO_SAY) ? StateVote.MISSING : vote))
                .toList();
    }

    private SnapshotName fetch(String node, EntryId entry) throws IOException {
        SnapshotFetch source = new SnapshotFetch(
                new SnapshotTurns.Source(node, entry),
                request -> {
                    request.getSnapshotReadBuilder().setReleasedState(true);
                    return PeerRequests.ask(network, node, request);
                },
                () -> {});
        Path file = store.newReleasedStateFile();
        try (OutputStream out = Files.newOutputStream(file)) {
            source.copyTo(out);
            return new SnapshotName(file, entry.term(), entry.index());
        } catch (IOException e) {
            store.discard(file);
            throw e;
        }
    }
}

package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.Backoff;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.LogPins;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotStore.ReleasedState;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the state directly after a released result, although the instances have executed past it. Each instance that can reach
 * the result replays up to it, and all must arrive at the same digest.
 *
 * <p>Threading: any thread. Nothing blocks; each computation has its own thread.
 */
final class ReleasedStates {
    private static final Logger LOG = LoggerFactory.getLogger(ReleasedStates.class);

    private final Execution execution;
    private final SnapshotStore store;
    private final Backoff retries = new Backoff();
    private CompletableFuture<?> computing = CompletableFuture.completedFuture(null);
    private Input.Checkpoint attempted = Input.Checkpoint.NONE;
    private volatile boolean isStopped;

    ReleasedStates(Execution execution, SnapshotStore store) {
        this.execution = execution;
        this.store = store;
    }

    /** Returns the state after this result if the node has it, or null. */
    @Nullable
    ReleasedState find(Input.Checkpoint result) {
        ReleasedState kept = store.releasedState();
        return kept != null && kept.result().equals(result) ? kept : null;
    }

    /** The file does not exist if the node has no such state. */
    Path fileOf(EntryId entry) {
        ReleasedState kept = store.releasedState();
        return kept != null && kept.name().entry().equals(entry) ? kept.name().file() : store.newReleasedStateFile();
    }

    /** Starts to compute the state, unless that is in progress or has just failed. */
    synchronized void request(Input.Checkpoint result) {
        long nowNanos = System.nanoTime();
        if (isStopped || !computing.isDone() || find(result) != null) {
            return;
        }
        if (!result.equals(attempted)) {
            attempted = result;
            retries.reset();
        }
        if (retries.isDue(nowNanos)) {
            retries.onAttempt(nowNanos, nowNanos);
            computing =
                    CompletableFuture.runAsync(() -> tryCompute(result), task -> Daemons.start("released-state", task));
        }
    }

    /** Starts no further computation, and returns the end of the last one. */
    synchronized CompletableFuture<?> stop() {
        isStopped = true;
        return computing;
    }

    /** Answers a voter under the majority policy, where each node has one instance. */
    synchronized Peer.ReleasedStateReport onPoll(Peer.ReleasedStatePoll poll) {
        Input.Checkpoint result = new Input.Checkpoint(poll.getSequence(), poll.getChainDigest());
        boolean isComputing = !computing.isDone(); // read first, so that its state is visible below
        ReleasedState kept = find(result);
        var report = Peer.ReleasedStateReport.newBuilder();
        if (kept != null) {
            return report.setVote(PeerCodec.encode(StateVote.of(kept.digest())))
                    .setEntry(PeerCodec.encode(kept.name().entry()))
                    .build();
        }
        StateVote vote = isComputing ? StateVote.PENDING : prospect(result);
        if (poll.getStart() && vote.equals(StateVote.PENDING)) {
            request(result);
        }
        return report.setVote(PeerCodec.encode(vote)).build();
    }

    /** A node that is still executing may yet complete the majority, which is cheaper than a replay. */
    private StateVote prospect(Input.Checkpoint result) {
        if (execution.isLoading() || execution.release().checkpoints().needsReplay()) {
            return execution.release().checkpoints().hasLostChoice() ? StateVote.NO_SAY : StateVote.MISSING;
        }
        if (replayers(result).isEmpty()) {
            boolean isFaulty = execution.isStalled()
                    || execution.instances().stream()
                            .noneMatch(each -> each.life().mayBeRight());
            return isFaulty ? StateVote.NO_SAY : StateVote.MISSING;
        }
        boolean isAtResult = execution.release().checkpoints().finalSequence() == result.sequence();
        return isAtResult && (!execution.isFit() || execution.executedAll() != null)
                ? StateVote.PENDING
                : StateVote.MISSING;
    }

    /** Returns the instances that can replay up to the result, the trusted ones first. */
    private List<Instance> replayers(Input.Checkpoint result) {
        return execution.instances().stream()
                .filter(each -> each.view().canReplayTo(result.sequence()))
                .sorted(Comparator.comparing(each -> !each.isTrusted()))
                .toList();
    }

    private void tryCompute(Input.Checkpoint result) {
        Path file = store.newReleasedStateFile();
        try (LogPins.Pin pin = execution.feed().pins().pin()) {
            List<Instance> instances = replayers(result);
            Map<Instance, ReleasedState> states = new LinkedHashMap<>();
            for (Instance instance : instances) {
                try {
                    states.put(instance, ask(instance, result, file, states.isEmpty()));
                } catch (IOException e) {
                    // The first instance may still be writing the file.
                    if (instance.isTrusted() || instance.isBusyWithTask() && states.isEmpty()) {
                        throw e;
                    }
                    LOG.warn("a stopped instance cannot confirm the state: instance={}, {}", instance, e.getMessage());
                }
            }
            store.keep(requireAgreed(states));
            LOG.info(
                    "computed the state after the last released result: sequence={}, instances={}",
                    result.sequence(),
                    instances);
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "cannot compute the state after the last released result, will retry: sequence={}, {}",
                    result.sequence(),
                    e.getMessage());
            store.discard(file);
        }
    }

    /** Lets one instance compute the state. A stopped one is not needed for results, so it is left behind if it hangs. */
    private ReleasedState ask(Instance instance, Input.Checkpoint result, Path file, boolean isWriter)
            throws IOException {
        CompletableFuture<ReleasedState> state = new CompletableFuture<>();
        WriteControl writing = new WriteControl(false);
        CompletableFuture<Boolean> replayed =
                instance.rewind(() -> replay(instance, result, file, isWriter ? writing : null, state));
        Headway steps = new Headway();
        BooleanSupplier isHung = () -> steps.idleNanos(instance.taskSteps() + writing.bytes(), System.nanoTime())
                > execution.release().stallNanos();
        JobSteps.await(
                replayed, () -> isStopped || instance.isEnded() || !instance.isTrusted() && isHung.getAsBoolean());
        return state.join();
    }

    private ReleasedState requireAgreed(Map<Instance, ReleasedState> states) throws IOException {
        Map.Entry<Instance, ReleasedState> first =
                states.entrySet().stream().findFirst().orElseThrow(() -> new IOException("no instance can reach it"));
        ReleasedState state = first.getValue();
        for (Map.Entry<Instance, ReleasedState> other : states.entrySet()) {
            if (other.getValue().digest() != state.digest()) {
                execution
                        .alarm()
                        .onStatesDiffer(
                                first.getKey().ordinal(),
                                other.getKey().ordinal(),
                                state.result().sequence(),
                                state.name().index());
            }
            if (!other.getValue().equals(state)) {
                throw new IOException("the instances do not agree on it: instances=" + states.keySet());
            }
        }
        return state;
    }

    /**
     * Runs on the instance's thread, and completes {@code state}.
     *
     * @param writing null if another instance has written the file
     */
    private Replica replay(
            Instance instance,
            Input.Checkpoint result,
            Path file,
            @Nullable WriteControl writing,
            CompletableFuture<ReleasedState> state)
            throws IOException {
        EntryFeed feed = execution.feed();
        long choiceIndex = feed.decisions().lastChoiceIndex();
        Replica replica = instance.store().restore(feed.committed().index(), instance::onTaskStep);
        while (replica.sequence() < result.sequence()) {
            InputBatch batch = isStopped || instance.isEnded()
                    ? null
                    : feed.read(replica.lastIndex(), feed.committed().index());
            if (batch == null || replica.execute(batch, result.sequence(), outcome -> {}) != null) {
                throw new IOException(
                        "a replay has stopped early: instance=" + instance + ", index=" + replica.lastIndex());
            }
            instance.onTaskStep();
        }
        if (!result.equals(new Input.Checkpoint(replica.sequence(), replica.chainDigest()))) {
            throw new IOException(
                    "a replay gives other results: instance=" + instance + ", sequence=" + replica.sequence());
        }
        replica.suspendEntry();
        if (writing != null) {
            SnapshotFile.writeUnforced(file, store.identity().with(replica.version()), replica::writeSnapshot, writing);
        }
        SnapshotName name =
                new SnapshotName(file, replica.lastTerm(), replica.lastIndex() + (replica.isSuspended() ? 1 : 0));
        state.complete(new ReleasedState(name, result, replica.resultDigest(), choiceIndex));
        return replica;
    }
}

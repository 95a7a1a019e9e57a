package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.fault.recovery.JobResult;
import io.dsfm.ratis.core.fault.recovery.JobResult.Failed;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.coordination.Polls;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.Restore;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.DamagedSnapshotsException;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotStore.ReleasedState;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocking steps of recovery. Each does one thing, and reports how it has ended.
 *
 * <p>Threading: the workers of the {@link RecoveryAgent}. One job for the node's snapshots and one for the released state may run at a time.
 */
final class RecoveryJobs {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryJobs.class);

    private record Copy(String node, SnapshotStore.Temporary file, SnapshotHandle sealed) {}

    private record ReleasedCopy(String node, SnapshotName name) {}

    private final Leadership leadership;
    private final Execution execution;
    private final PeerNetwork network;
    private final Snapshots snapshots;
    private final SnapshotStore store;
    private final SnapshotLoader loader;
    private final PeerSnapshots peers;

    // What has been fetched, until it is restored or discarded.
    private final AtomicReference<@Nullable Copy> copy = new AtomicReference<>();
    private final AtomicReference<@Nullable ReleasedCopy> releasedCopy = new AtomicReference<>();

    private volatile WriteControl transfer = new WriteControl(false);
    private volatile boolean isCancelled;

    RecoveryJobs(
            Leadership leadership,
            PeerNetwork network,
            Snapshots snapshots,
            SnapshotLoader loader,
            PeerSnapshots peers) {
        this.leadership = leadership;
        this.execution = leadership.execution();
        this.network = network;
        this.snapshots = snapshots;
        this.store = snapshots.store;
        this.loader = loader;
        this.peers = peers;
    }

    /** Runs a job. A restore is skipped if {@link SnapshotLoader#installations} has changed since the job was planned. */
    JobResult run(RecoveryAction.Job job, long installations) {
        try {
            return job instanceof RecoveryAction.ReleasedStateJob
                    ? runForReleasedState(job, installations)
                    : runForNode(job, installations);
        } catch (IOException | RuntimeException e) {
            return failed(e);
        } finally {
            if (isCancelled) { // no further job follows
                discard(job instanceof RecoveryAction.ReleasedStateJob);
            }
        }
    }

    private void discard(boolean isOfReleasedState) {
        if (isOfReleasedState) {
            discardReleasedState();
        } else {
            discardCopy();
        }
    }

    static JobResult failed(Throwable failure) {
        Failed.Cause cause = Failed.Cause.OTHER;
        if (failure instanceof DamagedSnapshotsException) {
            cause = Failed.Cause.DAMAGED;
        } else if (failure.getCause() instanceof RefusedSnapshotException) {
            cause = Failed.Cause.REFUSED;
        }
        return new Failed(cause, Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    }

    void cancel() {
        isCancelled = true;
        transfer.cancel();
    }

    // The node's snapshots

    private JobResult runForNode(RecoveryAction.Job job, long installations) throws IOException {
        if (job instanceof RecoveryAction.Restore restore) {
            return restore(restore.source(), installations);
        }
        if (job instanceof RecoveryAction.FindSource find) {
            JobResult offered = peers.findSource(find.index(), () -> isCancelled);
            return offered != null ? offered : new JobResult.NoSource(find.asksAboutDamage() && peers.areAllDamaged());
        }
        if (job instanceof RecoveryAction.AskAgain ask) {
            return peers.askAgain(ask.node(), ask.index(), () -> isCancelled);
        }
        if (job instanceof RecoveryAction.Fetch fetch) {
            fetch(fetch.node(), fetch.entry());
        } else if (job instanceof RecoveryAction.VerifySnapshots) {
            loader.unloadIfNoneIntact();
        } else if (job instanceof RecoveryAction.UseRetainedLog) {
            snapshots.retention.putBack();
        } else {
            loader.startWithoutState(((RecoveryAction.StartWithoutState) job).isDamaged());
        }
        return JobResult.DONE;
    }

    private JobResult restore(RecoveryAction.Restore.Source source, long installations) throws IOException {
        return switch (source) {
            case LOCAL_AT_START -> loader.restoreLocal();
            case INTACT_AT_START -> loader.restoreIntact();
            case EARLIER_AT_START -> loader.restoreEarlier();
            case OWN -> loader.reload(installations, () -> isCancelled, restore -> restoreOwn(restore, false));
            case EARLIER -> loader.reload(installations, () -> isCancelled, restore -> restoreOwn(restore, true));
            case COPY -> {
                try {
                    yield loader.reload(installations, () -> isCancelled, this::restoreCopy);
                } finally {
                    discardCopy();
                }
            }
        };
    }

    private void restoreOwn(Restore restore, boolean isFallback) throws IOException {
        SnapshotName own = store.newestStateThrough(execution.feed().committed().index());
        long index = own == null ? 0 : own.index();
        if (isFallback) {
            LOG.error(
                    "falling back to an earlier state and the log, because no later snapshot restores: afterIndex={}",
                    index);
        }
        ReleasedState released = store.releasedState();
        long reflectedIndex = released != null && released.name().equals(own) ? released.choiceIndex() : 0;
        try {
            restore.reload(own == null ? null : own.file(), store.identity(), reflectedIndex, () -> {});
        } catch (IOException e) {
            if (own != null && e.getCause() instanceof RefusedSnapshotException) {
                store.refuse(own);
            }
            throw e;
        }
        LOG.info("restored all instances, replaying the log: afterIndex={}", index);
    }

    private void fetch(String node, EntryId entry) throws IOException {
        transfer = new WriteControl(true);
        if (isCancelled) {
            transfer.cancel();
        }
        SnapshotStore.Temporary file = peers.fetch(node, entry, transfer);
        try {
            copy.set(new Copy(node, file, store.seal(file)));
        } catch (IOException | RuntimeException e) {
            store.discard(file);
            throw e;
        }
    }

    /** The snapshot is stored only once an instance has restored it, because the node could not restart otherwise. */
    private void restoreCopy(Restore restore) throws IOException {
        Copy fetched = Objects.requireNonNull(copy.get());
        long index = fetched.file().stored().index();
        boolean hasLost = execution.release().dissents().hasLostAll();
        execution.stream().onInstalling();
        restore.reload(
                fetched.file().file(), store.identity(), 0, () -> snapshots.adopt(fetched.file(), fetched.sealed()));
        execution.stream().onInstalled();
        if (hasLost) {
            snapshots.deleteSuspect(index);
        }
        LOG.info("rebuilt this node from another member: source={}, index={}", fetched.node(), index);
        boolean isOnlyGoodOne = store.isLatestDamaged() || index < store.latestIndex();
        if (!isOnlyGoodOne) {
            snapshots.compact();
        }
    }

    void discardCopy() {
        Copy fetched = copy.getAndSet(null);
        if (fetched != null) {
            store.discard(fetched.file()); // already gone if it was stored
        }
    }

    // The state after the last released result

    private JobResult runForReleasedState(RecoveryAction.Job job, long installations) throws IOException {
        if (job instanceof RecoveryAction.ConfirmReleasedState confirm) {
            return poll(confirm.result(), confirm.shouldCompute());
        }
        if (job instanceof RecoveryAction.FetchReleasedState fetch) {
            fetchReleasedState(fetch.node(), fetch.entry());
            return JobResult.DONE;
        }
        try {
            var wanted = (RecoveryAction.RestoreReleasedState) job;
            return loader.reload(installations, () -> isCancelled, restore -> restoreReleasedState(restore, wanted));
        } finally {
            discardReleasedState();
        }
    }

    /** A voter that is down or of an earlier version counts as absent. */
    private JobResult poll(Input.Checkpoint result, boolean shouldCompute) {
        var poll = Peer.ReleasedStatePoll.newBuilder()
                .setSequence(result.sequence())
                .setChainDigest(result.chainDigest())
                .setStart(shouldCompute);
        List<String> others = leadership.members().voters().stream()
                .filter(voter -> !voter.equals(leadership.log().self()))
                .toList();
        Map<String, JobResult.Vote> votes = Polls.askOnce(
                others,
                PeerSnapshots.SILENCE_MAX,
                voter -> PeerRequests.ask(
                                network, voter, Peer.Request.newBuilder().setReleasedStatePoll(poll))
                        .thenApply(Peer.Reply::getReleasedStateReport)
                        .thenApply(report -> new JobResult.Vote(
                                voter, PeerCodec.decode(report.getVote()), PeerCodec.decode(report.getEntry()))));
        return new JobResult.Votes(List.copyOf(votes.values()));
    }

    private void fetchReleasedState(String node, EntryId entry) throws IOException {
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
        } catch (IOException e) {
            store.discard(file);
            throw e;
        }
        releasedCopy.set(new ReleasedCopy(node, new SnapshotName(file, entry.term(), entry.index())));
    }

    private void restoreReleasedState(Restore restore, RecoveryAction.RestoreReleasedState wanted) throws IOException {
        ReleasedCopy fetched = Objects.requireNonNull(releasedCopy.get());
        ReleasedState state = new ReleasedState(fetched.name(), wanted.result(), wanted.digest(), wanted.choiceIndex());
        execution.stream().onInstalling();
        restore.reload(state.name().file(), store.identity(), state.choiceIndex(), () -> store.keep(state));
        execution.stream().onInstalled();
        LOG.info(
                "rebuilt this node from another member: source={}, sequence={}",
                fetched.node(),
                state.result().sequence());
    }

    void discardReleasedState() {
        ReleasedCopy fetched = releasedCopy.getAndSet(null);
        ReleasedState kept = store.releasedState();
        if (fetched != null && (kept == null || !kept.name().equals(fetched.name()))) {
            store.discard(fetched.name().file());
        }
    }
}

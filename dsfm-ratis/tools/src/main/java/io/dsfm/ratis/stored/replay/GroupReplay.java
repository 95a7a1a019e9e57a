package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the state that the group had at a point of its {@link History}. Restores, proofs of an archive and questions
 * about the past all use it, so they agree on what the group released:
 *
 * <ul>
 *   <li>each input runs on the version, and the deployed jar, that the log names;
 *   <li>the outputs must match the leader's checkpoints, and the state the recorded digests;
 *   <li>a call that a limit fails here must be {@linkplain LimitFailures confirmed} by a checkpoint.
 * </ul>
 *
 * <p>Call {@link #restoreSnapshot}, then {@link #run}, and copy the state. Use the copy only after {@link #confirm} and a
 * check of {@link #limits}.
 *
 * <p>Threading: one thread; single use.
 *
 * <p>Failure: {@link VersionException} if a version has no build, {@link ExecutionException} if the state machine throws,
 * and {@link MismatchException}.
 */
public final class GroupReplay implements AutoCloseable {

    private final History history;
    private final ProviderVersions versions;
    private final Replica replica;
    private final ReleasedResultsCheck check;
    private final ReplayEngine engine;
    private final ReplayWatch watch = ReplayWatch.current();
    private @Nullable CoveringState laterState;
    private long startSequence;

    /** Creates a replay in which the first build that executes a version runs it. The caller closes the history. */
    public GroupReplay(
            History history, List<StateMachineProvider> builds, RestorePoint until, ReplayEngine.Extent extent) {
        this.history = history;
        versions = new ProviderVersions(Builds.withoutReplaced(builds, Function.identity()));
        replica = createReplica();
        replica.digests(new ReplayDigests());
        check = new ReleasedResultsCheck(replica);
        engine = new ReplayEngine(history, until, extent);
    }

    private Replica createReplica() {
        KeyFile keys = new KeyFile();
        watch.enter();
        try {
            return versions.replica(history.identity().specificationVersion(), ReplayEngine.OUTPUT_BYTES_MAX, keys);
        } finally {
            watch.leave();
        }
    }

    /** Says whether another build of a deployed version must leave it to the deployed jar, as on a node. Call it first. */
    public GroupReplay preferDeployed(boolean isPreferred) {
        versions.preferDeployed(isPreferred);
        return this;
    }

    /** Restores the history's snapshot, if it has one. */
    public void restoreSnapshot() throws IOException {
        history.readSnapshot((version, in) -> {
            watch.enter();
            try {
                replica.restoreSnapshot(version, watch.excluding(in));
            } finally {
                watch.leave();
            }
        });
        startSequence = replica.sequence();
    }

    /** Whether the snapshot that was just restored is after a point, which the replay therefore cannot reach. */
    public boolean startsAfter(RestorePoint point) {
        return history.hasSnapshot()
                && (replica.sequence() > point.sequence() || replica.timestampNanos() > point.timestampNanos());
    }

    public void run(EntryListener... listeners) throws IOException, DamagedDataException {
        EntryListener[] all =
                Stream.concat(Stream.of(check), Stream.of(listeners)).toArray(EntryListener[]::new);
        engine.add(replica, all).run();
    }

    /**
     * Compares the last results with their checkpoint, if the history has one. It may cover later inputs too, which the replica
     * then executes without listeners.
     */
    public void confirm() throws IOException {
        replica.calls(new MachineCall.Listener() {});
        laterState = checkedStateSequence() < replica.sequence() ? engine.watchForState() : null;
        check.confirm(engine);
    }

    /**
     * Executes on to the next state digest in the history, if there is one. Call it after {@link #confirm} and
     * {@link ReplayEngine#haltedSequence}, which read those entries.
     */
    public void confirmState() {
        CheckpointMismatch mismatch = laterState == null ? null : laterState.compare(replica);
        if (mismatch != null) {
            check.onMismatch(mismatch);
        }
    }

    /** Returns the last sequence at which the state was the snapshot's, or matched a digest in the log. */
    public long checkedStateSequence() {
        return Math.max(startSequence, replica.states.matchedSequence());
    }

    /** Advises an end that needs no further checkpoint, as the end of a message. It is empty if there is none. */
    public String confirmedPart(String stopOption) {
        long matched = replica.matchedSequence();
        return matched == 0
                ? ""
                : "; " + stopOption + " " + matched + " stops at the last result that matches a checkpoint";
    }

    /** Returns the engine, which knows how the replay ended. */
    public ReplayEngine engine() {
        return engine;
    }

    public LimitFailures limits() {
        return check.limits();
    }

    public Replica replica() {
        return replica;
    }

    /** Returns the build that runs the replica's current version. */
    public StateMachineProvider build() {
        return versions.running();
    }

    /** Describes how far the replay has come, for messages. */
    public String position() {
        return "sequence=" + replica.sequence() + ", time=" + Instant.EPOCH.plusNanos(replica.timestampNanos());
    }

    @Override
    public void close() {
        replica.close();
    }
}

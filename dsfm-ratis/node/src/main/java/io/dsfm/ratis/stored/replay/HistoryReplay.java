package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.CheckpointMismatch;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.StateDigests;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.replay.ReplayException.Kind;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Executes a {@link StoredHistory} as the group did, across version changes, and checks it against the released results.
 *
 * <p>Threading: one thread; single use.
 */
public final class HistoryReplay implements AutoCloseable {
    /** The highest limit that a node can configure. */
    public static final int OUTPUT_BYTES_MAX = 16 << 20;

    public final Replica replica;
    public final List<StateMachineProvider> builds;
    private final StoredHistory history;
    private final ProviderVersions versions;
    private final boolean includesUncommitted;
    private final LimitFailures limits = new LimitFailures();
    private InputBatch entry;
    private long omitted;
    private long readNanos;

    /** Throws {@link VersionException}, as {@link #run} does, if a version has no build. */
    public HistoryReplay(StoredHistory history, List<StateMachineProvider> builds, boolean includesUncommitted) {
        this.history = history;
        this.builds = builds;
        this.includesUncommitted = includesUncommitted;
        versions = new ProviderVersions(builds);
        replica = versions.replica(history.identity().specificationVersion(), OUTPUT_BYTES_MAX, new KeyFile());
        replica.digests(StateDigests.NONE);
    }

    /**
     * Executes the inputs through {@code until}.
     *
     * @param start the latest acceptable snapshot
     * @param stopOption the option that sets {@code until}, for messages
     * @param onEntry called before each entry, and at the end
     */
    public void run(
            RestorePoint start,
            RestorePoint until,
            String stopOption,
            Runnable onEntry,
            BiConsumer<ReplayedInput, Outcome> outcomes)
            throws IOException, DamagedDataException {
        history.read((version, in) -> restore(version, in, start), batch -> {
            readNanos = Math.max(readNanos, batch.timestampNanos());
            if (replica.sequence() >= until.sequence() || readNanos > until.timestampNanos()) {
                return false;
            }
            if (!includesUncommitted && !history.isCommitted(batch, replica.sequence())) {
                omitted += changes(batch);
            }
            if (omitted == 0) { // entries without changes are executed too, for their checkpoints
                onEntry.run();
                entry = batch;
                Iterator<ReplayedInput> requests = ReplayedInput.requests(batch);
                Consumer<Outcome> withInput = outcome -> {
                    limits.onOutcome(outcome, replica);
                    outcomes.accept(ReplayedInput.of(outcome, requests), outcome);
                };
                CheckpointMismatch mismatch = replica.execute(batch, until.sequence(), withInput);
                if (mismatch != null) {
                    throw new ReplayException(
                            Kind.DIFFERENCE,
                            "this build does not reproduce the group's results: " + position() + "; "
                                    + limits.suspect(mismatch.sequence()).orElse("use the jar that the group ran"));
                }
                limits.onChecked(batch, replica.sequence() < until.sequence());
            }
            return replica.sequence() < until.sequence();
        });
        if (until.sequence() != Long.MAX_VALUE && replica.sequence() < until.sequence()) {
            throw new IOException("the committed history ends before sequence " + until.sequence() + ": " + position());
        }
        ReplayException.requireConfirmed(limits, stopOption);
        onEntry.run();
    }

    private void restore(int version, InputStream in, RestorePoint start) throws IOException {
        replica.restoreSnapshot(version, in);
        if (replica.sequence() > start.sequence() || replica.timestampNanos() > start.timestampNanos()) {
            throw new IOException(
                    "the history starts later, after " + position() + "; use an archive or an older backup");
        }
    }

    /** Whether the entry that is being executed switches from the running version to this one. */
    public boolean isActivating(int version) {
        return entry.inputs().stream()
                .anyMatch(input -> input instanceof Input.Activate activate
                        && activate.from() == replica.version()
                        && activate.to() == version);
    }

    /** Counts the inputs that may change tables. */
    public static long changes(InputBatch batch) {
        return batch.inputs().stream()
                .filter(input -> input instanceof Input.Submit
                        || input instanceof Input.FireTimers
                        || input instanceof Input.Activate)
                .count();
    }

    /** Reports why inputs before {@code until} may be missing, if so. */
    public void warn(RestorePoint until, PrintWriter err) {
        long untilNanos = until.timestampNanos();
        if (omitted > 0) {
            err.println(lacking(replica, omitted)
                    + "this node did not know them to be committed; --uncommitted includes them");
        } else if (untilNanos != Long.MAX_VALUE && readNanos < untilNanos && !history.reaches(untilNanos)) {
            err.println("warning: the history ends before the requested time: " + position());
        }
    }

    public static String lacking(Replica state, long inputs) {
        return "warning: the tables at sequence " + state.sequence() + " lack later inputs in the log (" + inputs
                + "): ";
    }

    public StateMachineProvider build() {
        return versions.running();
    }

    public String position() {
        return "sequence=" + replica.sequence() + ", time=" + Instant.EPOCH.plusNanos(replica.timestampNanos());
    }

    @Override
    public void close() {
        replica.close();
    }
}

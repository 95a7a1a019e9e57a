package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.call.FallbackTally;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.GroupReplay;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.MismatchException;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.restore.RestoreException.Kind;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link GroupReplay} of a backup, to its end or to a {@link RestorePoint}. It refuses whatever would not give exactly
 * that state, and tells the operator what to do instead.
 *
 * <p>Threading: one thread; single use.
 */
final class BackupReplay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackupReplay.class);

    private final BackupReader backup;
    private final History history;
    private final StateMachineProvider provider;
    private final RestorePoint until;
    private final GroupReplay group;
    private final Replica replica;
    private final FallbackTally fallbacks = new FallbackTally();

    /** Creates a replay of a backup whose jars are unpacked in {@code directory}. */
    BackupReplay(BackupReader backup, Path directory, List<StateMachineProvider> builds, RestorePoint until) {
        this.backup = backup;
        this.history = History.of(backup, directory);
        this.provider = builds.get(0);
        this.until = until;
        this.group = new GroupReplay(history, builds, until, ReplayEngine.Extent.COMMITTED);
        this.replica = group.replica();
    }

    /** See {@link GroupReplay#preferDeployed}. */
    BackupReplay preferDeployed(boolean isPreferred) {
        group.preferDeployed(isPreferred);
        return this;
    }

    /**
     * Replays the backup. Call {@link #requireConfirmed} before publishing the state.
     *
     * @throws DamagedBackupException if it is corrupt before the restore point
     */
    Replica run(EntryListener listener) throws IOException, RestoreException {
        requireTakenAfterUntil();
        restoreSnapshot();
        executeEntries(listener);
        if (group.engine().endedBeforeSequence()) {
            throw new RestoreException(
                    Kind.NOT_THERE, "the backup ends before sequence " + until.sequence() + ": " + group.position());
        }
        if (replica.lastIndex() == 0) {
            throw new RestoreException(Kind.NOT_THERE, "the restore point is before the group's first input");
        }
        return replica;
    }

    /**
     * Rejects a state that contradicts a released result, or may lack an acknowledged call. The replica may move past the restore
     * point. {@code stopOption} is as in {@link LimitFailures#refusal}.
     */
    void requireConfirmed(String stopOption) throws IOException, RestoreException {
        try {
            group.confirm();
        } catch (VersionException e) {
            throw new RestoreException(Kind.NOT_THERE, missing(e).getMessage() + group.confirmedPart("--until"), e);
        } catch (MismatchException e) {
            throw differs(e);
        }
        fallbacks.onChecked(replica.matchedSequence());
        Optional<String> refusal = group.limits().refusal(stopOption);
        if (refusal.isPresent()) {
            throw new RestoreException(Kind.DIFFERENCE, refusal.get());
        }
        fallbacks.note(provider.variant()).ifPresent(note -> LOG.warn("{}", note));
    }

    /** Warns of outputs through the restored sequence that the group may have released differently. */
    void warnOfUnchecked(long sequence) {
        if (replica.matchedSequence() < sequence) {
            LOG.warn(
                    "the backup has no checkpoint for its last inputs; if the group released their results, restore with the variant that computed them: firstSequence={}, lastSequence={}",
                    replica.matchedSequence() + 1,
                    sequence);
        }
    }

    /** Rejects a state that leads to another digest than the group's, and returns whether it could be checked. Call it last. */
    boolean checkState(long sequence) throws RestoreException {
        try {
            group.confirmState();
        } catch (MismatchException e) {
            throw differs(e);
        }
        return group.checkedStateSequence() >= sequence;
    }

    long checkedSequence() {
        return group.checkedStateSequence();
    }

    boolean isDisputed(long sequence) throws IOException {
        long disputed = group.engine().haltedSequence();
        return disputed != 0 && sequence >= disputed;
    }

    /** The new group is not halted, so only an operator who names the sequence gets a disputed state. */
    void requireUndisputed(long sequence) throws IOException, RestoreException {
        if (!isDisputed(sequence)) {
            return;
        }
        long disputed = group.engine().haltedSequence();
        if (!until.hasSequence()) {
            throw new RestoreException(
                    Kind.DIFFERENCE,
                    "the group was halted, because its instances dispute a result: sequence=" + disputed
                            + "; decide with 'dsfm dispute' first. If the group is lost, --until " + sequence
                            + " keeps the disputed results"
                            + (disputed > 1 ? ", and --until " + (disputed - 1) + " drops them" : ""));
        }
        LOG.warn("the restored state keeps a disputed result, for which the group was halted: sequence={}", disputed);
    }

    /** Rejects a restore time after the backup was taken, since the backup lacks the inputs in between. */
    private void requireTakenAfterUntil() throws RestoreException {
        if (until.hasTime() && !history.reaches(until.timestampNanos())) {
            throw new RestoreException(
                    Kind.NOT_THERE,
                    "the backup was taken before the requested time: until="
                            + Instant.ofEpochSecond(0, until.timestampNanos()) + ", taken="
                            + Instant.ofEpochMilli(backup.header().takenMillis()));
        }
    }

    private void restoreSnapshot() throws IOException, RestoreException {
        try {
            group.restoreSnapshot();
        } catch (VersionException e) {
            throw missing(e);
        } catch (IOException | RuntimeException | Error e) {
            if (backup.isBroken() && e instanceof IOException unreadable) {
                throw unreadable;
            }
            throw RestoreException.ofSnapshot(build(), "the snapshot in the backup", history.snapshotBytes(), e);
        }
        if (group.startsAfter(until)) {
            throw new RestoreException(
                    Kind.NOT_THERE,
                    "the backup starts with a snapshot after the restore point: " + group.position()
                            + "; use an older backup");
        }
    }

    private void executeEntries(EntryListener listener) throws IOException, RestoreException {
        try {
            group.run(new FallbackCounter(), listener);
        } catch (DamagedDataException e) {
            throw new IllegalStateException("only a data directory reports damage in this way", e);
        } catch (VersionException e) {
            throw missing(e);
        } catch (ExecutionException e) {
            throw new RestoreException(
                    Kind.STATE_MACHINE,
                    "variant " + provider.variant() + ": " + e.getMessage() + LimitFailures.advice(e) + "; --until "
                            + (replica.sequence() - 1) + " restores the state before this input",
                    e);
        } catch (MismatchException e) {
            throw differs(e);
        }
    }

    /** Advises an end that needs no further digest, as the end of a message. */
    static String checkedPart(long checked) {
        return checked == 0 ? "" : "; --until " + checked + " stops at the last state that is known to be the group's";
    }

    private RestoreException differs(MismatchException e) {
        return new RestoreException(
                Kind.DIFFERENCE,
                "variant " + provider.variant()
                        + " does not reproduce the results that the group released up to sequence " + e.sequence()
                        + "; "
                        + e.suspectOr(
                                "put the variant that computed them first in 'variants'; 'dsfm replay --compare' on a node's data finds the input")
                        + (e.isOfState() ? checkedPart(checkedSequence()) : group.confirmedPart("--until")));
    }

    /** Counts the fallbacks that the log does not record, since another variant may have had an output for them. */
    private final class FallbackCounter implements EntryListener {
        @Override
        public void onOutcome(Outcome outcome) {
            if (outcome.isFallback() && !replica.isFallbackRecorded()) {
                fallbacks.add(outcome, replica.fallbackCause());
            }
        }
    }

    static RestoreException missing(VersionException e) {
        return new RestoreException(
                Kind.NOT_THERE,
                "part of the backup needs version " + e.version()
                        + " of the application, which is not installed; add a build of it to 'variants' in the configuration, or set 'deploy: on' if it was deployed",
                e);
    }

    @Override
    public void close() {
        group.close();
    }

    /** Returns the build that runs the replica's present version. */
    StateMachineProvider build() {
        return group.build();
    }

    long sequence() {
        return replica.sequence();
    }
}

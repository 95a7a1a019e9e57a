package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.core.CheckpointMismatch;
import io.dsfm.ratis.core.ExecutionException;
import io.dsfm.ratis.core.FallbackTally;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.StateDigests;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.StoredBackup;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.restore.RestoreException.Kind;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays a backup into a replica, to its end or to a {@link RestorePoint}.
 *
 * <p>Threading: one thread; single use.
 */
final class BackupReplay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackupReplay.class);
    /** The highest limit that a node can configure, so that every released output fits. */
    private static final int OUTPUT_BYTES_MAX = 16 << 20;

    private final BackupReader backup;
    private final StateMachineProvider provider;
    private final RestorePoint until;
    private final Replica replica;
    private final FallbackTally fallbacks = new FallbackTally();
    private final LimitFailures limits = new LimitFailures();

    BackupReplay(BackupReader backup, List<StateMachineProvider> builds, RestorePoint until) {
        this.backup = backup;
        this.provider = builds.get(0);
        this.until = until;
        this.replica = new ProviderVersions(builds)
                .replica(backup.header().origin().specificationVersion(), OUTPUT_BYTES_MAX, new KeyFile());
        replica.digests(StateDigests.NONE);
    }

    /**
     * Replays the backup. Call {@link #requireConfirmed} before using the state.
     *
     * @throws DamagedBackupException if it is corrupt before the restore point
     */
    Replica run() throws IOException, RestoreException {
        requireTakenAfterUntil();
        if (backup.header().hasSnapshot()) {
            restoreSnapshot();
        }
        while (replica.sequence() < until.sequence()) {
            BackupEntry entry = backup.next();
            if (entry == null) {
                break;
            }
            InputBatch batch = InputBatchCodec.decode(entry.term(), entry.index(), entry.inputs());
            if (batch.timestampNanos() > until.timestampNanos()) {
                break;
            }
            execute(batch);
        }
        if (until.sequence() != RestorePoint.END.sequence() && replica.sequence() < until.sequence()) {
            throw new RestoreException(
                    Kind.NOT_THERE, "the backup ends before sequence " + until.sequence() + ": " + reached());
        }
        if (replica.lastIndex() == 0) {
            throw new RestoreException(Kind.NOT_THERE, "the restore point is before the group's first input");
        }
        return replica;
    }

    /** Rejects a state that may lack an acknowledged call. {@code stopOption} is as in {@link LimitFailures#refusal}. */
    void requireConfirmed(String stopOption) throws RestoreException {
        Optional<String> refusal = limits.refusal(stopOption);
        if (refusal.isPresent()) {
            throw new RestoreException(Kind.DIFFERENCE, refusal.get());
        }
        fallbacks.note(provider.variant()).ifPresent(note -> LOG.warn("{}", note));
    }

    /** Rejects a restore time after the backup was taken, since the backup lacks the inputs in between. */
    private void requireTakenAfterUntil() throws RestoreException {
        long takenMillis = backup.header().takenMillis();
        boolean isTime = until.timestampNanos() != RestorePoint.END.timestampNanos();
        if (isTime && TimeUnit.NANOSECONDS.toMillis(until.timestampNanos()) > takenMillis) {
            throw new RestoreException(
                    Kind.NOT_THERE,
                    "the backup was taken before the requested time: until="
                            + Instant.ofEpochSecond(0, until.timestampNanos()) + ", taken="
                            + Instant.ofEpochMilli(takenMillis));
        }
    }

    private void restoreSnapshot() throws IOException, RestoreException {
        try {
            StoredBackup.readSnapshot(backup, replica::restoreSnapshot);
        } catch (VersionException e) {
            throw missing(e);
        } catch (IOException | RuntimeException | OutOfMemoryError | StackOverflowError e) {
            if (backup.isBroken() && e instanceof IOException unreadable) {
                throw unreadable;
            }
            throw new RestoreException(
                    Kind.STATE_MACHINE,
                    "variant " + provider.variant() + " cannot restore the snapshot in the backup: " + e
                            + LimitFailures.advice(e),
                    e);
        }
        backup.snapshot().transferTo(OutputStream.nullOutputStream()); // verifies the remaining checksums
        if (replica.sequence() > until.sequence() || replica.timestampNanos() > until.timestampNanos()) {
            throw new RestoreException(
                    Kind.NOT_THERE,
                    "the backup starts with a snapshot after the restore point: " + reached()
                            + "; use an older backup");
        }
    }

    private void execute(InputBatch batch) throws RestoreException {
        CheckpointMismatch mismatch;
        try {
            mismatch = replica.execute(batch, until.sequence(), outcome -> {
                limits.onOutcome(outcome, replica);
                if (outcome.isFallback() && !replica.isFallbackRecorded()) {
                    fallbacks.add(outcome, replica.fallbackCause());
                }
            });
        } catch (VersionException e) {
            throw missing(e);
        } catch (ExecutionException e) {
            throw new RestoreException(
                    Kind.STATE_MACHINE,
                    "variant " + provider.variant() + ": " + e.getMessage() + LimitFailures.advice(e) + "; --until "
                            + (replica.sequence() - 1) + " restores the state before this input",
                    e);
        }
        if (mismatch != null) {
            String next = limits.suspect(mismatch.sequence())
                    .orElse("'dsfm replay --compare' on a node's data finds the input");
            throw new RestoreException(
                    Kind.DIFFERENCE,
                    "variant " + provider.variant()
                            + " does not reproduce the results that the group released up to sequence "
                            + mismatch.sequence() + "; " + next);
        }
        boolean isWhole = replica.sequence() < until.sequence();
        limits.onChecked(batch, isWhole);
        if (isWhole) {
            fallbacks.onChecked(batch);
        }
    }

    static RestoreException missing(VersionException e) {
        return new RestoreException(
                Kind.NOT_THERE,
                "part of the backup needs version " + e.version()
                        + " of the application, which is not installed; add a build of it to 'variants' in the configuration, or set 'deploy: on' if it was deployed",
                e);
    }

    private String reached() {
        return "sequence=" + replica.sequence() + ", time=" + Instant.ofEpochSecond(0, replica.timestampNanos());
    }

    @Override
    public void close() {
        replica.close();
    }

    long sequence() {
        return replica.sequence();
    }
}

package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.core.base.machine.WatchedInput;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a restore's replay on the node's other variants, where the log has no digest of the restored state. The old group would
 * have compared that state at its next digest. The new one cannot, because all its instances start from the restore's snapshot.
 *
 * @param source opens the backup again
 * @param timeout how long a variant may read nothing before it is left behind
 */
record StateComparison(Callable<InputStream> source, RestorePoint until, Duration timeout) {

    private static final Logger LOG = LoggerFactory.getLogger(StateComparison.class);
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * Rejects a state that no majority of the variants has. One that fails, hangs or contradicts the log has no say.
     *
     * @param others the builds of each other variant
     * @return whether another variant has confirmed the state
     */
    boolean confirms(String writer, long digest, long checkedSequence, List<List<StateMachineProvider>> others)
            throws RestoreException {
        List<String> agreeing = new ArrayList<>(List.of(describe(writer, digest)));
        List<String> differing = new ArrayList<>();
        for (List<StateMachineProvider> builds : others) {
            String variant = builds.get(0).variant();
            awaitDigest(variant, builds)
                    .ifPresent(found -> (found == digest ? agreeing : differing).add(describe(variant, found)));
        }
        if (differing.size() >= agreeing.size()) {
            throw new RestoreException(
                    RestoreException.Kind.DIFFERENCE,
                    "the variants compute different states, and the log has no digest to decide between them: "
                            + String.join(", ", agreeing) + ", " + String.join(", ", differing)
                            + "; for the restore, list only the variant that you trust in 'variants'"
                            + BackupReplay.checkedPart(checkedSequence));
        }
        return agreeing.size() > 1;
    }

    private static String describe(String variant, long digest) {
        return variant + "=" + HexFormat.of().toHexDigits(digest);
    }

    private OptionalLong awaitDigest(String variant, List<StateMachineProvider> builds) {
        AtomicLong reads = new AtomicLong();
        FutureTask<Long> digest = new FutureTask<>(() -> replay(builds, reads));
        Daemons.start("trial-replay", digest);
        Headway headway = new Headway();
        while (!digest.isDone() && headway.idleNanos(reads.get(), System.nanoTime()) <= timeout.toNanos()) {
            LockSupport.parkNanos(CHECK_NANOS);
        }
        String problem = "it makes no progress";
        try {
            if (!digest.cancel(true)) {
                return OptionalLong.of(digest.get());
            }
        } catch (ExecutionException e) {
            problem = String.valueOf(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.warn("a variant cannot check the restored state: variant={}, {}", variant, problem);
        return OptionalLong.empty();
    }

    private long replay(List<StateMachineProvider> builds, AtomicLong reads) throws Exception {
        try (InputStream in = new WatchedInput(source.call(), bytes -> reads.incrementAndGet());
                TemporaryDirectory jars = TemporaryDirectory.create("jars")) {
            BackupReader backup = new BackupReader(in);
            backup.jars(jars.path().resolve(StoredJar.FOLDER));
            try (BackupReplay replay = new BackupReplay(backup, jars.path(), builds, until).preferDeployed(true)) {
                long digest = replay.run(new EntryListener() {}).resultDigest();
                replay.requireConfirmed("--until");
                return digest;
            }
        }
    }
}

package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot that a restore has written. The new group has no log, so this file is the only copy of its state. */
record WrittenSnapshot(Path file, SnapshotFile.Identity identity, StateMachineProvider writer) {
    private static final Logger LOG = LoggerFactory.getLogger(WrittenSnapshot.class);

    /**
     * Returns once another variant has restored the file. A single refusal may be that reader's fault, so the writer then decides.
     *
     * @param readers one build of each other variant
     */
    void requireRestores(List<StateMachineProvider> readers) throws RestoreException {
        if (!writer.callTimeLimit().isZero()) {
            return; // a service has no snapshot code of its own
        }
        List<String> refusals = new ArrayList<>();
        for (StateMachineProvider reader : readers) {
            try {
                Optional<String> refusal = refusalOf(reader);
                if (refusal.isEmpty()) {
                    return;
                }
                refusals.add(refusal.get());
            } catch (RuntimeException | LinkageError e) {
                LOG.warn("a variant cannot try the snapshot: variant={}, {}", reader.variant(), e.toString());
            }
        }
        if (refusals.size() < 2) {
            Optional<String> refusal = refusalOf(writer);
            if (refusal.isEmpty()) {
                return;
            }
            refusals.add(refusal.get());
        }
        throw RestoreException.ofWriter(writer, "it does not restore: " + String.join("; ", refusals));
    }

    /** Throws only if the machine cannot be created, or is not of the snapshot's jar. */
    private Optional<String> refusalOf(StateMachineProvider reader) {
        Replica replica = new ProviderVersions(List.of(reader))
                .replica(identity.specificationVersion(), ReplayEngine.OUTPUT_BYTES_MAX, new KeyFile());
        try (replica) {
            SnapshotFile.read(file, identity, replica::restoreSnapshot);
            return Optional.empty();
        } catch (VersionException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            return Optional.of(
                    "reader=" + reader.variant() + ": " + RestoreFailure.describe(e) + LimitFailures.advice(e));
        }
    }
}

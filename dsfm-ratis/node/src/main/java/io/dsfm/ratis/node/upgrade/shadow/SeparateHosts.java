package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.application.version.Comparison;
import io.dsfm.ratis.application.version.Verdicts;
import io.dsfm.ratis.application.version.VersionPair;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares in the node, with each version in a process or on a thread of its own. That works for any two builds, but
 * takes two round trips per input.
 */
final class SeparateHosts implements Comparison {

    private final ComparedVersions versions;
    private final int outputBytesMax;
    private final SnapshotStore store;
    private final Verdicts verdicts;
    private final MachineFactory earlier;
    private final MachineFactory later;
    private @Nullable VersionPair pair;

    /** Starts the host processes, if the builds have any, without waiting for them. */
    SeparateHosts(
            ComparedVersions versions,
            InstanceProfile baseline,
            InstanceProfile shadow,
            NodeConfig config,
            SnapshotStore store,
            Verdicts verdicts)
            throws IOException {
        this.versions = versions;
        this.outputBytesMax = config.limits().outputBytes();
        this.store = store;
        this.verdicts = verdicts;
        this.earlier = new MachineFactory(new Build(baseline, versions.earlier()), config);
        try {
            this.later = new MachineFactory(new Build(shadow, versions.later()), config);
        } catch (IOException | RuntimeException | Error e) {
            earlier.dispose();
            throw e;
        }
    }

    @Override
    public void open() {
        pair = new VersionPair(
                versions,
                earlier.create(),
                later::create,
                outputBytesMax,
                store.newKeyFile(),
                verdicts,
                System::nanoTime);
    }

    private VersionPair pair() {
        return Objects.requireNonNull(pair, "not open");
    }

    @Override
    public void restoreSnapshot(int writtenBy, InputStream in) throws IOException {
        pair().replica().restoreSnapshot(writtenBy, in);
    }

    @Override
    public Progress start(long comparedThrough) {
        pair().onRestored(comparedThrough);
        return pair().progress();
    }

    @Override
    public void execute(List<InputBatch> entries, Listener listener) throws IOException {
        for (InputBatch entry : entries) {
            pair().executeReleased(entry);
            listener.onExecuted(pair().progress());
        }
    }

    @Override
    public int heapPercent() {
        return later.heapPercent();
    }

    @Override
    public long processId() {
        return later.processId();
    }

    @Override
    public long cpuMillis() {
        return earlier.cpuMillis() + later.cpuMillis();
    }

    @Override
    public void stop() {
        earlier.close();
        later.close();
    }

    @Override
    public void close() {
        if (pair != null) {
            pair.replica().close(); // frees its keys
        }
        earlier.dispose();
        later.dispose();
    }
}

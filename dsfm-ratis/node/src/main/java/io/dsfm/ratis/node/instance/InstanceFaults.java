package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and remembers why an instance is stuck or has stopped, for the status and the health checks.
 *
 * <p>Threading: the instance's thread and its {@link StallWatch} write, and any thread may read.
 */
public final class InstanceFaults {

    /** Operators filter these lines by the instance's logger. */
    private static final Logger LOG = LoggerFactory.getLogger(Instance.class);

    private final AtomicReference<@Nullable Fault> current = new AtomicReference<>();
    private volatile int missingVersion;
    private volatile @Nullable String storageFault;
    /** The entry that the instance had reached at its storage fault. Only its own thread uses this. */
    private long storageFaultIndex;

    InstanceFaults() {}

    /** Returns the call that the instance is stuck in, or that has stopped it; or null. */
    public @Nullable Fault current() {
        return current.get();
    }

    /** Returns the application version that the instance needs but does not have, or 0. */
    public int missingVersion() {
        return missingVersion;
    }

    /**
     * Returns the I/O error that has stopped the instance, until the rebuild is back at that entry; or null. Other
     * exceptions may hold the application's data.
     */
    public @Nullable String storageFault() {
        return storageFault;
    }

    void set(Fault latest) {
        current.set(latest);
    }

    void clear(Fault over) {
        current.compareAndSet(over, null);
    }

    /** Returns the fault, which the caller sets once the instance has stopped. */
    Fault onThrew(Instance instance, MachineCall call, ExecutionException e) {
        Fault threw = new Fault(Fault.Kind.THREW, call, Objects.requireNonNull(e.getCause()));
        LOG.error(
                "instance stopped because its state machine threw an exception: instance={}, method={}, {}",
                instance,
                threw.method(),
                e.getMessage(),
                e);
        storageFault = null;
        return threw;
    }

    void onStorageFault(Instance instance, Throwable failure, long index) {
        storageFault = StorageFaults.describe(failure);
        storageFaultIndex = index;
        LOG.error(
                "instance stopped because its storage failed, it will be restored from a snapshot: instance={}, {}",
                instance,
                storageFault,
                failure);
    }

    /** A running instance has executed {@code index}. A truncation may have removed the entry of its fault. */
    void onReached(long index, long logLastIndex) {
        if (index >= Math.min(storageFaultIndex, logLastIndex)) {
            storageFault = null;
        }
    }

    void onMissingVersion(Instance instance, int version) {
        missingVersion = version;
        LOG.error(
                "instance stopped because the group runs a version of the application that is not installed: instance={},"
                        + " version={}, lastIndex={}",
                instance,
                version,
                instance.progress().index());
    }

    public void onVersionInstalled() {
        missingVersion = 0;
    }

    void onStateReplaced() {
        storageFault = null;
    }
}

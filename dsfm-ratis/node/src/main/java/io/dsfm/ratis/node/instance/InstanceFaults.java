package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import java.io.IOError;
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

    InstanceFaults() {}

    /** Returns the call that the instance is stuck in, or that has stopped it; or null. */
    public @Nullable Fault current() {
        return current.get();
    }

    /** Returns the application version that the instance needs but does not have, or 0. */
    public int missingVersion() {
        return missingVersion;
    }

    /** Returns the I/O error that has stopped the instance, or null. Other exceptions may hold the application's data. */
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
        storageFault = e.getCause() instanceof IOError io && io.getCause() != null
                ? io.getCause().getMessage()
                : null;
        return threw;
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

    void onRebuilding() {
        storageFault = null;
    }
}

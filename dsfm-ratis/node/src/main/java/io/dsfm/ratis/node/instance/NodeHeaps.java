package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The heaps that hold a node's state: that of its own JVM, and those of its out-of-process instances.
 *
 * <p>Threading: any thread.
 */
public final class NodeHeaps {

    private final List<Instance> instances;
    private volatile Supplier<HeapUsage> own = () -> HeapUsage.UNKNOWN;

    public NodeHeaps(List<Instance> instances) {
        this.instances = instances;
    }

    /** Without this call, the JVM's heap is not considered, since a program or other nodes may share it. */
    public void watch(Supplier<HeapUsage> gauge) {
        own = gauge;
    }

    /** The heap whose exhaustion would stop the node: its own, or that of the healthy instance with the most room. */
    public HeapUsage decisive() {
        HeapUsage emptiest = null;
        for (Instance instance : instances) {
            if (instance.isTrusted()) {
                HeapUsage host = hostOf(instance);
                emptiest = emptiest == null || isFuller(emptiest, host) ? host : emptiest;
            }
        }
        HeapUsage jvm = own.get();
        return emptiest != null && isFuller(emptiest, jvm) ? emptiest : jvm;
    }

    /** The fullest heap, even if the node could do without it. */
    public HeapUsage fullest() {
        HeapUsage fullest = own.get();
        for (Instance instance : instances) {
            HeapUsage host = hostOf(instance);
            fullest = isFuller(host, fullest) ? host : fullest;
        }
        return fullest;
    }

    /** The live share of the fullest heap, or null if no heap is measured. */
    public @Nullable Double liveRatio() {
        HeapUsage fullest = fullest();
        return fullest.isKnown() ? fullest.percent() / 100.0 : null;
    }

    /** One warning for each heap under pressure. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        HeapUsage jvm = own.get();
        if (jvm.pressure().isAtLeast(Pressure.HIGH)) {
            warnings.add("the heap is nearly full: " + jvm.describe()
                    + "; raise -Xmx in DSFM_JAVA_OPTS, or switch a service to the disk engine, with a rolling restart");
        }
        for (Instance instance : instances) {
            HeapUsage host = hostOf(instance);
            if (host.pressure().isAtLeast(Pressure.HIGH)) {
                warnings.add("the heap is nearly full: instance=" + instance + ", " + host.describe()
                        + "; raise -Xmx in the instance's process.options with a rolling restart");
            }
        }
        return warnings;
    }

    private static HeapUsage hostOf(Instance instance) {
        ProcessReplicas host = instance.store().process();
        return host == null ? HeapUsage.UNKNOWN : host.machines().liveHeap();
    }

    private static boolean isFuller(HeapUsage one, HeapUsage other) {
        int order = one.pressure().compareTo(other.pressure());
        return order > 0 || (order == 0 && one.percent() > other.percent());
    }
}

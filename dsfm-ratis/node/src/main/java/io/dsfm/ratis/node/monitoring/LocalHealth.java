package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.support.disk.DiskWatch;
import io.dsfm.ratis.tls.NodeTls;
import java.io.File;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The checks that need no other node: of the threads, the instances, the disk and the ports.
 *
 * <p>Threading: {@link #probe} under the lock of {@link Readiness}; the rest on any thread.
 */
public final class LocalHealth {

    /** How often the release thread and the disk are probed, and the lag from which a ready node mentions it. */
    static final long PROBE_NANOS = 1_000_000_000;
    /** With less space, the node may be unable to store a vote. */
    private static final long FREE_BYTES_MIN = 64 << 10;

    private final Execution execution;
    final File directory;
    private final DiskWatch disk;
    private final @Nullable NodeTls tls;
    final @Nullable Api api;
    private final BooleanSupplier isApiOpen;
    private final MethodGuard methods;
    private final Supplier<@Nullable String> whyUndecided;
    /** Why the shard is not open. The node is ready meanwhile, since an orchestrator may wait for it before it starts the others. */
    final Supplier<@Nullable String> shardWarning;

    private long probedNanos = System.nanoTime();
    private CompletableFuture<?> releaseTurn = CompletableFuture.completedFuture(null);
    /** When this thread and the release thread were last both known to be alive. */
    private volatile long checkedNanos = probedNanos;

    private volatile boolean isDiskFull;

    public LocalHealth(
            Execution execution,
            File directory,
            DiskWatch disk,
            @Nullable NodeTls tls,
            @Nullable Api api,
            BooleanSupplier isApiOpen,
            MethodGuard methods,
            Supplier<@Nullable String> shardWarning,
            Supplier<@Nullable String> whyUndecided) {
        this.whyUndecided = whyUndecided;
        this.execution = execution;
        this.directory = directory;
        this.disk = disk;
        this.tls = tls;
        this.api = api;
        this.isApiOpen = isApiOpen;
        this.methods = methods;
        this.shardWarning = shardWarning;
    }

    void probe(long nowNanos) {
        if (releaseTurn.isDone()) {
            checkedNanos = nowNanos;
            if (nowNanos - probedNanos >= PROBE_NANOS) {
                probedNanos = nowNanos;
                releaseTurn = execution.release().nextTurn();
                isDiskFull = directory.getUsableSpace() < FREE_BYTES_MIN && directory.getTotalSpace() > 0;
            }
        }
    }

    long silentNanos() {
        return System.nanoTime() - checkedNanos;
    }

    @Nullable
    Wait problem() {
        DiskWatch.Fault fault = disk.fault();
        if (fault != null && !isDiskFull) { // first, because it can cause the other problems
            return new Wait(fault.hasFailed() ? WaitReason.DISK_FAILED : WaitReason.DISK_STALLED, fault.text());
        }
        Wait held = execution.release().problem();
        if (held != null) {
            return held;
        }
        if (!execution.isFit() || execution.isStalled() || execution.isRepairing()) {
            String undecided = whyUndecided.get();
            return new Wait(
                    WaitReason.NO_INSTANCE,
                    "no healthy instance: "
                            + execution.instances().stream()
                                    .map(LocalHealth::describe)
                                    .collect(Collectors.joining(", "))
                            + (undecided == null ? "" : "; " + undecided));
        }

        if (isDiskFull) {
            return new Wait(WaitReason.DISK_FULL, "the disk is full: directory=" + directory);
        }
        if (api != null && !isApiOpen.getAsBoolean()) {
            return new Wait(WaitReason.NO_ACCESS, "the API port is starting: address=" + api.address());
        }
        String problem = tls == null ? null : tls.connectionProblem();
        problem = problem == null ? methods.pending() : problem;
        return problem == null ? null : new Wait(WaitReason.NO_ACCESS, problem);
    }

    private static String describe(Instance instance) {
        String storageFault = instance.faults().storageFault();
        Object fault = storageFault == null ? instance.faults().current() : storageFault;
        String ifTrusted = storageFault == null ? "stuck" : "rebuilding";
        String state =
                instance.isTrusted() ? ifTrusted : instance.state().name().toLowerCase(Locale.ROOT);
        return instance.provider().variant() + " is " + state + (fault == null ? "" : " (" + fault + ")");
    }
}

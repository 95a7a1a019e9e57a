package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.core.race.InstanceScore;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.StatusDigest;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.Released;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.support.thread.Daemons;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Collects the node's status for {@code dsfm status} and monitoring.
 *
 * <p>Threading: any thread; nothing blocks. Each instance is read on its own thread, so that its sequence and digest
 * are consistent. If it does not respond in time, its last known progress is reported with digest 0.
 */
public final class StatusReader {

    private static final long INSTANCE_TIMEOUT_MILLIS = 1_000;

    private final Raft log;
    private final Execution execution;
    private final Shadows shadows;
    private final NodeMetrics metrics;
    private final Consumer<Status.Builder> sections;
    private final DivergenceText divergenceText;
    private final List<StatusDigest> digests;
    private final long startedNanos = System.nanoTime();

    /** Reports the log and its execution. {@code sections} adds the rest. */
    public StatusReader(
            Raft log,
            Execution execution,
            DigestSchedule schedule,
            Shadows shadows,
            NodeMetrics metrics,
            Consumer<Status.Builder> sections) {
        this.log = log;
        this.execution = execution;
        this.shadows = shadows;
        this.metrics = metrics;
        this.sections = sections;
        this.digests = execution.instances().stream()
                .map(instance -> new StatusDigest(instance, schedule))
                .toList();
        this.divergenceText = new DivergenceText(execution, new LoggedInputs(log.reader()));
    }

    /** The full status, assembled on a background thread so that it does not delay instances or results. */
    public CompletableFuture<Status> read() {
        List<CompletableFuture<InstanceStatus.Builder>> instances =
                execution.instances().stream().map(this::ask).toList();
        return CompletableFuture.allOf(instances.toArray(CompletableFuture<?>[]::new))
                .thenCombineAsync(
                        execution.release().scores(),
                        (done, scores) -> {
                            Status.Builder status = status(
                                    instance ->
                                            instances.get(instance.ordinal()).join(),
                                    scores);
                            metrics.forEachValue(status::putMetrics);
                            return status.build();
                        },
                        Daemons.POOL);
    }

    private Status.Builder status(Function<Instance, InstanceStatus.Builder> describe, List<InstanceScore> scores) {
        Released released = execution.release().released();
        Progress reached = execution.mostAdvanced().progress();
        Status.Builder status = Status.newBuilder();
        sections.accept(status);
        status.setLastLogIndex(log.reader().lastIndex())
                .setCommitIndex(Math.max(0, log.commitIndex()))
                .setAppliedIndex(reached.index())
                .setExecutedAll(execution.executedAll() != null)
                .setReleasedIndex(released.index())
                .setReleasedSequence(released.sequence())
                .setSessions(reached.sessions())
                .setDivergences(execution.alarm().count())
                .setLastDivergence(execution.alarm().lastDescription())
                .setRestoring(execution.isRestoring())
                .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos))
                .setCaretaker(log.isLeader() && !execution.isFit() && !execution.isLoading())
                .setHalted(Wait.isHalt(execution.release().problem()))
                .addAllReleaseTimes(execution.release().times().counted());
        divergenceText.describe(status);
        for (Instance instance : execution.instances()) {
            InstanceStatus.Builder described = describe.apply(instance);
            status.addInstances(
                    scores.isEmpty() ? described.build() : withScore(described, scores.get(instance.ordinal())));
        }
        status.setHasAudiences(
                execution.instances().stream().anyMatch(each -> each.progress().hasAudiences()));
        long sequence = execution.mostAdvanced().progress().sequence();
        return status.addAllInstances(shadows.status(status.getInstancesCount(), sequence));
    }

    /** A cheaper status without digests and metrics, which does not interrupt the instances. */
    public CompletableFuture<Status> glance() {
        return execution
                .release()
                .scores()
                .completeOnTimeout(List.of(), INSTANCE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApplyAsync(scores -> status(this::describe, scores).build(), Daemons.POOL);
    }

    private CompletableFuture<InstanceStatus.Builder> ask(Instance instance) {
        if (execution.isLoading()) {
            return CompletableFuture.completedFuture(describe(instance));
        }
        return digests.get(instance.ordinal())
                .read()
                .thenApply(reading -> describe(instance)
                        .setAppliedIndex(reading.index())
                        .setSequence(reading.sequence())
                        .setDigest(reading.digest()))
                .completeOnTimeout(describe(instance), INSTANCE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> describe(instance));
    }

    private InstanceStatus.Builder describe(Instance instance) {
        State state = execution.isLoading() ? State.RESTORING : instance.state();
        InstanceStatus.Builder status = InstanceStatus.newBuilder();
        Optional.ofNullable(instance.faults().current()).map(Fault::toStatus).ifPresent(status::setStuck);
        Optional.ofNullable(instance.lastFallback()).map(Fault::toStatus).ifPresent(status::setLastFallback);
        return status.setOrdinal(instance.ordinal())
                .setVariant(instance.provider().variant())
                .setName(instance.profile().label())
                .setSpecificationVersion(instance.provider().specificationVersion())
                .setProcessId(instance.processId())
                .setState((state == State.LAGGING ? State.QUARANTINED : state)
                        .name()
                        .toLowerCase(Locale.ROOT))
                .setAppliedIndex(instance.progress().index())
                .setSequence(instance.progress().sequence())
                .setBehindInputs(execution.behind(instance))
                .setQuarantines(execution.alarm().quarantines(instance.ordinal()));
    }

    private static InstanceStatus withScore(InstanceStatus.Builder status, InstanceScore score) {
        return status.setWins(score.wins())
                .setDuplicates(score.duplicates())
                .setLeadMedianNanos(score.leadMedianNanos())
                .setLeadP99Nanos(score.leadP99Nanos())
                .build();
    }
}

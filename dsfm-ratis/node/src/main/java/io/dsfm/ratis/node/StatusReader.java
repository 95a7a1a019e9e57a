package io.dsfm.ratis.node;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.InstanceScore;
import io.dsfm.ratis.node.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.InstanceState;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.StatusDigest;
import io.dsfm.ratis.node.join.JoinCoordinator;
import io.dsfm.ratis.node.join.Rivals;
import io.dsfm.ratis.node.membership.MemberChanges;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.Released;
import io.dsfm.ratis.node.release.SkipAgent;
import io.dsfm.ratis.node.snapshot.SnapshotProblems;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.node.upgrade.VersionChange;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.tls.NodeTls;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the node's status for {@code dsfm status} and monitoring.
 *
 * <p>Threading: any thread; nothing blocks. Each instance is read on its own thread, so that its sequence and digest
 * are consistent. If it does not respond in time, its last known progress is reported with digest 0.
 */
final class StatusReader {

    private static final long INSTANCE_TIMEOUT_MILLIS = 1_000;

    private final NodeConfig config;
    private final VersionChange versions;
    private final Members members;
    private final @Nullable NodeTls tls;
    private final Raft log;
    private final Execution execution;
    private final SnapshotStore store;
    private final SnapshotProblems snapshotProblems;
    private final JoinCoordinator join;
    private final MetricRegistry metrics;
    private final IntSupplier connections;
    private final Supplier<ClientDenials> denials;
    private final DivergenceText divergenceText;
    private final List<StatusDigest> digests;
    private final Shadows shadows;
    private final MemberChanges changes;
    private final CatchUpProtocol catchUp;
    private final Readiness readiness;
    private final Rivals rivals;
    private final StopNotices stopNotices;
    private final SkipAgent skips;
    private final LearnerProgress learners;
    private final long startedNanos = System.nanoTime();

    StatusReader(NodeParts parts, IntSupplier connections, Supplier<ClientDenials> denials) {
        this.config = parts.config;
        this.versions = parts.versions;
        this.members = parts.members;
        this.tls = parts.surroundings.tls();
        this.log = parts.log;
        this.execution = parts.execution;
        this.store = parts.store;
        this.snapshotProblems = parts.snapshotProblems;
        this.join = parts.join;
        this.metrics = parts.metrics;
        this.changes = parts.peers.changes;
        this.learners = parts.learners;
        this.digests = execution.instances().stream()
                .map(instance -> new StatusDigest(instance, parts.digests))
                .toList();
        this.catchUp = parts.peers.catchUp;
        this.readiness = parts.readiness;
        this.rivals = parts.peers.rivals;
        this.stopNotices = parts.stopNotices;
        this.skips = parts.skips;
        this.shadows = parts.shadows;
        this.connections = connections;
        this.denials = denials;
        this.divergenceText = new DivergenceText(execution, new LoggedInputs(log.reader()));
    }

    /** The full status, assembled in the common pool so that it does not delay instances or results. */
    CompletableFuture<Status> read() {
        List<CompletableFuture<InstanceStatus.Builder>> instances = new ArrayList<>();
        for (Instance instance : execution.instances()) {
            instances.add(ask(instance));
        }
        return CompletableFuture.allOf(instances.toArray(CompletableFuture<?>[]::new))
                .thenCombineAsync(execution.release().scores(), (done, scores) -> {
                    Status.Builder status = status();
                    MetricValues.forEach(metrics, status::putMetrics);
                    for (int i = 0; i < instances.size(); i++) {
                        status.addInstances(withScore(instances.get(i).join(), scores.get(i)));
                    }
                    return withShadows(status);
                });
    }

    private Status.Builder status() {
        Released released = execution.release().released();
        Progress reached = execution.mostAdvanced().progress();
        Readiness.Verdict ready = readiness.ready();
        Status.Builder status = Status.newBuilder()
                .setGroup(config.group())
                .setNode(config.node())
                .setApplication(config.application())
                .setSpecificationVersion(versions.version())
                .setRole(log.role().name())
                .setLeaderReady(log.isLeaderReady())
                .setTerm(log.term())
                .setLeader(members.leader(catchUp.leaderId()))
                .setReady(ready.isHealthy())
                .setReadyReason(ready.reason())
                .setStopAnnounced(stopNotices.isAnnounced(System.nanoTime()))
                .setLastLogIndex(log.reader().lastIndex())
                .setCommitIndex(Math.max(0, log.commitIndex()))
                .setAppliedIndex(reached.index())
                .setExecutedAll(execution.executedAll() != null)
                .setReleasedIndex(released.index())
                .setReleasedSequence(released.sequence())
                .setSnapshotIndex(store.latestIndex())
                .setSessions(reached.sessions())
                .setDivergences(execution.alarm().count())
                .setLastDivergence(execution.alarm().lastDescription())
                .setSnapshotTrouble(snapshotProblems.describe())
                .setGroupIdentity(join.groupIdText())
                .addAllWarnings(join.warnings())
                .addAllWarnings(tls == null ? List.of() : tls.warnings())
                .addAllWarnings(rivals.warnings())
                .addAllSkippedInputs(skips.status())
                .setRestoring(execution.isRestoring())
                .setVotersChanging(changes.areVotersChanging())
                .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos))
                .setConnections(connections.getAsInt())
                .setHalted(execution.release().isHalted())
                .addAllReleaseTimes(execution.release().times());
        divergenceText.describe(status);
        denials.get().describe(status);
        String missing = versions.missing();
        if (!missing.isEmpty()) {
            status.addWarnings(missing);
        }
        String difference = members.difference(config.node());
        if (difference != null) {
            status.addWarnings(difference);
        }
        MemberList list = members.list();
        list.all()
                .map(member -> MemberStatus.newBuilder()
                        .setNode(member.node())
                        .setRaftAddress(member.raftAddress().toString())
                        .setClientAddress(member.clientAddress().toString())
                        .setVotes(!list.isObserver(member.node()))
                        .setObserver(member.role() == NodeConfig.Role.OBSERVER)
                        .setAway(changes.isUnavailable(member.node()))
                        .setHttpAddress(Objects.toString(member.httpAddress(), "")))
                .forEach(status::addMembers);
        changes.adding().map(learners::of).ifPresent(status::setAdding);
        for (MemberStatus.Builder member : status.getMembersBuilderList()) {
            if (log.isLeader() && !member.getVotes() && !member.getObserver()) {
                member.setCatchUp(learners.of(member.getNode()));
            }
        }
        return status;
    }

    /** A cheaper status without digests and metrics, which does not interrupt the instances. */
    CompletableFuture<Status> glance() {
        return execution
                .release()
                .scores()
                .completeOnTimeout(List.of(), INSTANCE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApplyAsync(scores -> {
                    Status.Builder status = status();
                    for (Instance instance : execution.instances()) {
                        InstanceStatus.Builder described = describe(instance);
                        status.addInstances(
                                scores.isEmpty()
                                        ? described.build()
                                        : withScore(described, scores.get(instance.ordinal())));
                    }
                    return withShadows(status);
                });
    }

    private Status withShadows(Status.Builder status) {
        long reached = execution.mostAdvanced().progress().sequence();
        return status.addAllInstances(shadows.status(status.getInstancesCount(), reached))
                .build();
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
        InstanceState state = execution.isLoading() ? InstanceState.RESTORING : instance.state();
        InstanceStatus.Builder status = InstanceStatus.newBuilder();
        Optional.ofNullable(instance.faults().current()).map(Fault::toStatus).ifPresent(status::setStuck);
        Optional.ofNullable(instance.lastFallback()).map(Fault::toStatus).ifPresent(status::setLastFallback);
        return status.setOrdinal(instance.ordinal())
                .setVariant(instance.provider().variant())
                .setName(instance.profile().label())
                .setSpecificationVersion(instance.provider().specificationVersion())
                .setProcessId(instance.processId())
                .setState(state.name().toLowerCase(Locale.ROOT))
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

package io.dsfm.ratis.node;

import com.codahale.metrics.Gauge;
import io.dsfm.ratis.core.KeyUsage;
import io.dsfm.ratis.node.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.election.LeaderChangeCounter;
import io.dsfm.ratis.node.input.InputPath;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.results.StreamAgent;
import io.dsfm.ratis.node.snapshot.SnapshotProblems;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.node.upgrade.shadow.ShadowAgent;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.raft.Durability;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.tls.NodeTls;
import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers the gauges of a node's components.
 *
 * <p>Threading: one thread registers; gauges run on whichever thread reads the registry.
 */
final class NodeMetrics {

    private final InstanceRegistry registry;

    private NodeMetrics(InstanceRegistry registry) {
        this.registry = registry;
    }

    static void register(NodeParts parts, Path directory) {
        JvmMetrics.register(parts.metrics);
        NodeMetrics metrics = new NodeMetrics(parts.metrics);
        metrics.ofExecution(parts.execution);
        metrics.ofKeys(() -> parts.execution.mostAdvanced().progress().keys());
        metrics.ofDigests(parts.digests);
        metrics.ofShadows(parts.shadows, parts.execution);
        metrics.ofInputPath(parts.inputPath);
        metrics.ofStream(parts.execution.stream());
        metrics.ofSnapshots(parts.snapshotProblems, parts.store);
        metrics.ofElections(parts.peers.catchUp, parts.leaderChanges);
        metrics.ofGroup(parts.members, parts.log);
        metrics.ofReadiness(parts.readiness);
        metrics.ofDisk(directory);
        metrics.ofTls(parts.surroundings.tls());
        metrics.ofDurability(parts.log);
    }

    private void ofExecution(Execution execution) {
        execution.release().register(registry);
        register("execution.index", () -> execution.mostAdvanced().progress().index());
        register("execution.sessions", () -> execution.mostAdvanced().progress().sessions());
        register("release.index", () -> execution.release().released().index());
        register("release.provisional", () -> execution.release().released().provisional());
        register("release.revoked", () -> execution.release().released().revoked());
        register("release.sequence", () -> execution.release().released().sequence());
        register("arbiter.divergences", () -> execution.alarm().count());
        register("arbiter.quarantines", () -> execution.alarm().quarantines());
        register("arbiter.halted", () -> execution.release().isHalted() ? 1 : 0);
        for (Instance instance : execution.instances()) {
            register(
                    "instance." + instance.ordinal() + ".sequence",
                    () -> instance.progress().sequence());
        }
        registry.instances(execution.instances());
        registry.registerPerInstance("instance.trusted.", instance -> instance.isTrusted() ? 1 : 0);
        registry.registerPerInstance(
                "instance.sequence.", instance -> instance.progress().sequence());
        registry.registerPerInstance("instance.fallbacks.", Instance::fallbacks);
        registry.registerPerInstance("instance.behind.", execution::behind);
    }

    private void ofKeys(Supplier<KeyUsage> usage) {
        register("idempotency.keys", () -> usage.get().keys());
        register("idempotency.bytes", () -> usage.get().bytes());
        register("idempotency.protectedBytes", () -> usage.get().protectedBytes());
        register("idempotency.maxBytes", () -> usage.get().limits().bytesMax());
        register("idempotency.oldestMillis", () -> usage.get().oldestAgeNanos() / 1_000_000);
    }

    private void ofDigests(DigestSchedule digests) {
        register("arbiter.digestsSkipped", digests::skipped);
        registry.registerPerInstance("instance.digestNanos.", instance -> digests.lastNanos(instance.ordinal()));
    }

    /** Registers the shadows' metrics, whose names start with {@code candidate} for compatibility. */
    private void ofShadows(Shadows shadows, Execution execution) {
        for (ShadowAgent agent : shadows.agents()) {
            String label = agent.profile().label();
            boolean isTaken = registry.getGauges().containsKey("candidate.compared." + label);
            String name = isTaken ? label + "#" + shadows.agents().indexOf(agent) : label;
            register("candidate.compared." + name, () -> agent.status().getCompared());
            register("candidate.leftOut." + name, () -> agent.status().getLeftOut());
            register("candidate.differences." + name, () -> agent.status().getUnintended());
            register("candidate.intended." + name, () -> agent.status().getIntended());
            register(
                    "candidate.behind." + name,
                    () -> Math.max(0, execution.mostAdvanced().progress().sequence() - agent.sequence()));
        }
    }

    /** An instance's unique name: its label, plus its ordinal if several instances share the label. */
    static String name(List<Instance> instances, Instance one) {
        String label = one.profile().label();
        long same = instances.stream()
                .filter(instance -> instance.profile().label().equals(label))
                .count();
        return same == 1 ? label : label + "#" + one.ordinal();
    }

    private void ofGroup(Members members, Raft log) {
        register("group.members", () -> members.list().all().count());
        register("raft.leader", () -> log.isLeaderReady() ? 1 : 0);

        register("raft.term", log::term);
        register("raft.lastIndex", () -> log.reader().lastIndex());
        register("raft.commitIndex", () -> Math.max(0, log.commitIndex()));
    }

    private void ofReadiness(Readiness readiness) {
        register("node.ready", () -> readiness.ready().isHealthy() ? 1 : 0);
        register("execution.behind", readiness::behind);
    }

    private void ofDisk(Path directory) {
        File file = directory.toFile(); // File reports 0 instead of throwing
        register("disk.freeBytes", file::getUsableSpace);
        register("disk.bytes", file::getTotalSpace);
    }

    private void ofInputPath(InputPath path) {
        register("input.waiting", path::waiting);
        register("input.entriesInFlight", path::entriesInFlight);
    }

    private void ofStream(StreamAgent stream) {
        register("stream.subscribers", stream::subscribers);
        register("stream.gaps", stream::gaps);
        register("stream.oldest", stream::oldest);
        register("stream.newest", stream::newest);
    }

    private void ofSnapshots(SnapshotProblems problems, SnapshotStore store) {
        register("snapshots.failures", problems::failures);
        register("snapshots.index", store::latestIndex);
        register("snapshots.bytes", () -> newest(store).map(File::length).orElse(0L));
        registry.register("snapshots.writtenMillis", (Gauge<@Nullable Long>)
                () -> newest(store).map(File::lastModified).orElse(null));
    }

    private static Optional<File> newest(SnapshotStore store) {
        return Optional.ofNullable(store.latest())
                .map(newest -> newest.name().file().toFile());
    }

    private void ofElections(CatchUpProtocol catchUp, LeaderChangeCounter leaders) {
        register("raft.leaderKnown", () -> catchUp.leaderId() == null ? 0 : 1);
        register("election.changes", leaders::changes);
        register("election.takeovers", leaders::electionsWon);
        register("election.leaderlessMillis", catchUp::leaderlessMillis);
    }

    private void ofTls(@Nullable NodeTls tls) {
        if (tls != null) {
            register("tls.daysLeft", () -> Instant.now().until(tls.expiry(), ChronoUnit.DAYS));
            register("tls.expiryMillis", () -> tls.expiry().toEpochMilli());
        }
    }

    private void ofDurability(Raft log) {
        boolean isForced = log.isForced();
        register(Durability.METRIC, () -> isForced ? 1 : 0);
    }

    private void register(String name, Gauge<? extends Number> gauge) {
        registry.register(name, gauge);
    }
}

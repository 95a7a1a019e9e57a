package io.dsfm.ratis.node.monitoring;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metered;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.node.group.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.group.coordination.RoomProtocol;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.NodeHeaps;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.node.request.input.InputPath;
import io.dsfm.ratis.node.snapshot.Retention;
import io.dsfm.ratis.node.upgrade.shadow.ShadowAgent;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.CandidateStatus;
import io.dsfm.ratis.raft.Durability;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.DiskWatch;
import io.dsfm.ratis.support.disk.Scrubber;
import io.dsfm.ratis.tls.NodeTls;
import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's metrics, with the gauges of its components. The name of a gauge per instance ends in the label of the build
 * that runs at that moment, which an activation changes.
 *
 * <p>Threading: one thread registers; gauges run on whichever thread reads the registry.
 */
public final class NodeMetrics extends MetricRegistry {

    private final Map<String, Function<Instance, Number>> perInstance = new ConcurrentHashMap<>();
    private volatile List<Instance> instances = List.of();
    private volatile Supplier<Map<String, Long>> perPeer = Map::of;
    private volatile Supplier<Map<String, Long>> perShadow = Map::of;

    @Override
    public Map<String, Metric> getMetrics() {
        Map<String, Metric> all = new HashMap<>(super.getMetrics());
        for (Instance instance : instances) {
            String name = name(instances, instance);
            perInstance.forEach((prefix, gauge) -> all.put(prefix + name, (Gauge<Number>) () -> gauge.apply(instance)));
        }
        perPeer.get().forEach((name, value) -> all.put(name, (Gauge<Long>) () -> value));
        perShadow.get().forEach((name, value) -> all.put(name, (Gauge<Long>) () -> value));
        return all;
    }

    /** Flattens the metrics into names and numbers; a histogram yields several. */
    public void forEachValue(BiConsumer<String, Double> reader) {
        getMetrics().forEach((name, metric) -> {
            if (metric instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number) {
                reader.accept(name, number.doubleValue());
            }
            if (metric instanceof Counting counting) {
                reader.accept(name, (double) counting.getCount());
            }
            if (metric instanceof Metered metered) {
                reader.accept(name + ".perSecond", metered.getOneMinuteRate());
            }
            if (metric instanceof Sampling sampling) {
                Snapshot snapshot = sampling.getSnapshot();
                Map.of("p50", 0.5, "p99", 0.99, "max", 1.0)
                        .forEach((suffix, quantile) -> reader.accept(name + "." + suffix, snapshot.getValue(quantile)));
            }
        });
    }

    public void ofExecution(Execution execution, DigestSchedule digests) {
        execution.release().times().register(this);
        add("execution.index", () -> execution.mostAdvanced().progress().index());
        add("execution.sessions", () -> execution.mostAdvanced().progress().sessions());
        add("release.index", () -> execution.release().released().index());
        add("release.provisional", () -> execution.release().released().provisional());
        add("release.revoked", () -> execution.release().released().revoked());
        add("release.sequence", () -> execution.release().released().sequence());
        add("arbiter.divergences", () -> execution.alarm().count());
        add("arbiter.quarantines", () -> execution.alarm().quarantines());
        add("arbiter.halted", () -> Wait.isHalt(execution.release().problem()) ? 1 : 0);
        for (Instance instance : execution.instances()) {
            add(
                    "instance." + instance.ordinal() + ".sequence",
                    () -> instance.progress().sequence());
        }
        instances = execution.instances();
        ofKeys(() -> execution.mostAdvanced().progress().keys());
        perInstance.put("instance.trusted.", instance -> instance.isTrusted() ? 1 : 0);
        perInstance.put("instance.sequence.", instance -> instance.progress().sequence());
        perInstance.put("instance.fallbacks.", Instance::fallbacks);
        perInstance.put("instance.behind.", execution::behind);
        add("arbiter.digestsSkipped", digests::skipped);
        perInstance.put("instance.digestNanos.", instance -> digests.lastNanos(instance.ordinal()));
        ofStream(execution.stream());
    }

    private void ofKeys(Supplier<KeyUsage> usage) {
        add("idempotency.keys", () -> usage.get().keys());
        add("idempotency.bytes", () -> usage.get().bytes());
        add("idempotency.protectedBytes", () -> usage.get().protectedBytes());
        add("idempotency.maxBytes", () -> usage.get().limits().bytesMax());
        add("idempotency.oldestMillis", () -> usage.get().oldestAgeNanos() / 1_000_000);
    }

    /** Registers the metrics of whichever shadows run when they are read, since a deploy adds and removes one. */
    public void ofShadows(Shadows shadows, Execution execution) {
        perShadow = () -> shadowValues(
                shadows.agents(), execution.mostAdvanced().progress().sequence());
    }

    /** The names start with {@code candidate} for compatibility. */
    private static Map<String, Long> shadowValues(List<ShadowAgent> agents, long reachedSequence) {
        Map<String, Long> values = new HashMap<>();
        for (ShadowAgent agent : agents) {
            String label = agent.profile().label();
            boolean isTaken = values.containsKey("candidate.compared." + label);
            String name = isTaken ? label + "#" + agents.indexOf(agent) : label;
            CandidateStatus status = agent.status();
            values.put("candidate.compared." + name, status.getCompared());
            values.put("candidate.leftOut." + name, status.getLeftOut());
            values.put("candidate.differences." + name, status.getUnintended());
            values.put("candidate.intended." + name, status.getIntended());
            values.put("candidate.behind." + name, Math.max(0, reachedSequence - agent.sequence()));
        }
        return values;
    }

    /** An instance's unique name: its label, plus its ordinal if several instances share the label. */
    static String name(List<Instance> instances, Instance one) {
        String label = one.profile().label();
        long same = instances.stream()
                .filter(instance -> instance.profile().label().equals(label))
                .count();
        return same == 1 ? label : label + "#" + one.ordinal();
    }

    public void ofGroup(Members members, Raft log, CatchUpProtocol catchUp) {
        add("group.members", () -> members.list().all().count());
        add("raft.leader", () -> log.isLeaderReady() && instances.stream().anyMatch(Instance::isTrusted) ? 1 : 0);

        boolean isForced = log.isForced();
        add(Durability.METRIC, () -> isForced ? 1 : 0);
        add("raft.term", log::term);
        add("raft.lastIndex", () -> log.reader().lastIndex());
        add("raft.commitIndex", () -> Math.max(0, log.commitIndex()));
        add("raft.leaderKnown", () -> catchUp.leaderId() == null ? 0 : 1);
        add("election.leaderlessMillis", catchUp::leaderlessMillis);
    }

    public void ofPriority(int priority) {
        add("election.priority", () -> priority);
    }

    public void ofReadiness(Readiness readiness) {
        add("node.ready", () -> readiness.waiting() == null ? 1 : 0);
        for (WaitReason reason : EnumSet.complementOf(EnumSet.of(WaitReason.UNKNOWN))) {
            add("node.waiting." + reason.code(), () -> {
                Wait wait = readiness.waiting();
                return wait != null && wait.reason() == reason ? 1 : 0;
            });
        }
        add("execution.behind", readiness::behind);
    }

    public void ofInputPath(InputPath path) {
        add("input.waiting", path::waiting);
        add("input.entriesInFlight", path::entriesInFlight);
    }

    private void ofStream(StreamAgent stream) {
        add("stream.subscribers", stream::subscribers);
        add("stream.gaps", stream::gaps);
        add("stream.incomplete", () -> stream.needsLog() ? 1 : 0);
        add("stream.oldest", stream::oldest);
        add("stream.newest", stream::newest);
    }

    public void ofStorage(Path directory, DiskWatch disk, SnapshotStore store, SnapshotProblems problems) {
        File file = directory.toFile(); // File reports 0 instead of throwing
        addRead("disk.freeBytes", disk, file::getUsableSpace);
        addRead("disk.bytes", disk, file::getTotalSpace);
        addRead("disk.damagedFiles", disk, new DamagedFiles(directory)::count);
        add("snapshots.failures", problems::failures);
        add("snapshots.failing", () -> problems.isOwnFailing() ? 1 : 0);
        add("snapshots.index", store::latestIndex);
        addRead("snapshots.bytes", disk, () -> newest(store).map(File::length).orElse(0L));
        addRead(
                "snapshots.writtenMillis",
                disk,
                () -> newest(store).map(File::lastModified).orElse(null));
    }

    private void addRead(String name, DiskWatch disk, Callable<@Nullable Long> reading) {
        register(name, (Gauge<@Nullable Long>) () -> disk.tryRead(reading));
    }

    public void ofRetention(Retention retention) {
        add("snapshots.unrestorable", () -> retention.isHolding() ? 1 : 0);
    }

    public void ofScrubber(Scrubber scrubber) {
        add("scrub.completedMillis", scrubber::completedMillis);
        add("scrub.damagedFiles", scrubber::damagedFiles);
    }

    private static Optional<File> newest(SnapshotStore store) {
        return Optional.ofNullable(store.latest())
                .map(newest -> newest.name().file().toFile());
    }

    public void ofHeaps(NodeHeaps heaps, RoomProtocol notices) {
        register("heap.liveRatio", (Gauge<@Nullable Double>) heaps::liveRatio);
        add("heap.refusing", () -> {
            RoomProtocol.Shortage shortage = notices.shortage();
            return shortage != null && shortage.isOfHeap() ? 1 : 0;
        });
    }

    public void ofCalls(CallReport calls) {
        perPeer = calls::gauges;
    }

    public void ofTls(@Nullable NodeTls tls) {
        if (tls != null) {
            add("tls.daysLeft", () -> Instant.now().until(tls.expiry(), ChronoUnit.DAYS));
            add("tls.expiryMillis", () -> tls.expiry().toEpochMilli());
        }
    }

    private void add(String name, Gauge<? extends Number> gauge) {
        register(name, gauge);
    }
}

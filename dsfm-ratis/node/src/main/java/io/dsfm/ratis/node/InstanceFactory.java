package io.dsfm.ratis.node;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.jvm.IsolationError;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionedReplicas;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.support.thread.Wake;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.LangUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a node's instances, in-process or out-of-process. A configuration mistake fails startup. A variant that throws or
 * hangs does so only if no other instance can start.
 */
final class InstanceFactory {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceFactory.class);

    private record Part(StateMachineProvider provider, InstanceProfile profile, ReplicaStore replicas) {
        void discard() {
            replicas.close();
            replicas.dispose();
        }
    }

    private InstanceFactory() {}

    /**
     * Creates all instances without starting them.
     *
     * @throws ConfigException if any instance cannot be created; all are closed in that case
     */
    static List<Instance> create(
            NodeConfig config,
            InstalledBuilds builds,
            SnapshotStore store,
            EntryFeed feed,
            EarlierVotes earlierVotes,
            LastCalls lastCalls,
            DigestSchedule digests,
            Fatal fatal)
            throws ConfigException {
        List<Instance> instances = new ArrayList<>();
        List<Part> parts = parts(config, builds, store, digests);
        try {
            List<CompletableFuture<Replica>> states =
                    createStates(parts, config.arbiter().stall());
            for (Part part : parts) {
                Wake wake = new Wake(config.threads().idle().pause());
                instances.add(new Instance(
                        instances.size(),
                        part.provider(),
                        part.profile(),
                        part.replicas(),
                        states.get(instances.size()),
                        feed,
                        earlierVotes,
                        lastCalls,
                        wake,
                        fatal));
            }
        } catch (ConfigException | RuntimeException | Error e) {
            parts.forEach(Part::discard);
            throw e;
        }
        return List.copyOf(instances);
    }

    /** Creates the machines one after another. With several, it waits at most {@code stall} for each. */
    private static List<CompletableFuture<Replica>> createStates(List<Part> parts, Duration stall)
            throws ConfigException {
        List<CompletableFuture<Replica>> states = new ArrayList<>();
        Throwable firstFailure = null;
        for (Part part : parts) {
            // A host process has its own timeout.
            boolean mayHang = parts.size() > 1 && part.profile().process() == null;
            Executor creator = mayHang ? task -> Daemons.start("create", task) : Runnable::run;
            CompletableFuture<Replica> state = CompletableFuture.supplyAsync(part.replicas()::create, creator);
            Throwable failure = state.handle((replica, thrown) -> thrown == null ? null : thrown.getCause())
                    .completeOnTimeout(
                            new TimeoutException("create() has not returned"), stall.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
            if (failure != null) {
                requireNoMistake(states.size(), part.profile(), failure);
            }
            if (failure != null && parts.size() > 1) {
                LOG.error(
                        "cannot create an instance, will retry: instance={}:{}",
                        states.size(),
                        part.profile().label(),
                        failure);
            }
            firstFailure = firstFailure == null ? failure : firstFailure;
            states.add(state);
        }
        if (states.stream().allMatch(CompletableFuture::isCompletedExceptionally)) {
            LangUtil.rethrowUnchecked(Objects.requireNonNull(firstFailure));
        }
        return states;
    }

    private static void requireNoMistake(int ordinal, InstanceProfile profile, Throwable failure)
            throws ConfigException {
        if (failure instanceof IsolationError isolation) {
            throw new ConfigException(problem(ordinal, isolation));
        }
        boolean isCustomized = profile.process() != null || !profile.settings().isEmpty();
        if (isCustomized && (failure instanceof MachineLostException || failure instanceof IllegalArgumentException)) {
            throw new ConfigException(problem(ordinal, profile, (Exception) failure));
        }
    }

    private static List<Part> parts(
            NodeConfig config, InstalledBuilds builds, SnapshotStore store, DigestSchedule digests)
            throws ConfigException {
        List<Part> parts = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        // start all host processes first, so that they boot in parallel
        for (int i = 0; i < builds.instances(); i++) {
            Build own = builds.of(i).get(0);
            try {
                VersionedReplicas replicas =
                        new VersionedReplicas(builds.of(i), builds.version(), config, store, digests.of(i));
                replicas.open();
                parts.add(new Part(own.provider(), own.profile(), replicas));
            } catch (IOException e) {
                problems.add(problem(i, own.profile(), e));
            }
        }

        if (!problems.isEmpty()) {
            parts.forEach(Part::discard);
            throw new ConfigException(problems);
        }
        return parts;
    }

    private static Problem problem(int ordinal, IsolationError e) {
        return new Problem(
                "configuration",
                "variants[" + ordinal + "]",
                String.valueOf(e.getMessage()),
                "instances that can share a JVM");
    }

    private static Problem problem(int ordinal, InstanceProfile profile, Exception e) {
        String accepted = profile.process() == null
                ? "settings that the variant supports"
                : "a process that runs the variant; see its output above";
        return new Problem("configuration", "variants[" + ordinal + "]", String.valueOf(e.getMessage()), accepted);
    }
}

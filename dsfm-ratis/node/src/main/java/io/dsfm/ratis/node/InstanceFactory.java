package io.dsfm.ratis.node;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.jvm.IsolationError;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionedReplicas;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.support.thread.Wake;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates a node's instances, in-process or out-of-process. An instance with a host process or custom settings gets a
 * trial state machine, so that a configuration mistake fails startup.
 */
final class InstanceFactory {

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
            for (Part part : parts) {
                Wake wake = new Wake(config.threads().idle().pause());
                instances.add(new Instance(
                        instances.size(),
                        part.provider(),
                        part.profile(),
                        part.replicas(),
                        feed,
                        earlierVotes,
                        lastCalls,
                        wake,
                        fatal));
            }
        } catch (IsolationError e) {
            parts.forEach(Part::discard);
            throw new ConfigException(problem(instances.size(), e));
        } catch (RuntimeException | Error e) {
            parts.forEach(Part::discard);
            throw e;
        }
        return List.copyOf(instances);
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
        for (int i = 0; i < parts.size() && problems.isEmpty(); i++) {
            Part part = parts.get(i);
            try {
                if (part.profile().process() != null
                        || !part.profile().settings().isEmpty()) {
                    part.replicas().create();
                }
            } catch (MachineLostException | IllegalArgumentException e) {
                problems.add(problem(i, part.profile(), e));
            } catch (IsolationError e) {
                problems.add(problem(i, e));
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

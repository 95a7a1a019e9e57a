package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.proto.Differences;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's shadows.
 *
 * <p>Threading: one thread starts and stops them; any thread may query them.
 */
public final class Shadows {

    /** No shadows, or none started yet. */
    public static final Shadows NONE = new Shadows(List.of());

    private final List<ShadowAgent> configured;
    private volatile @Nullable ShadowAgent deployed;

    private Shadows(List<ShadowAgent> agents) {
        this.configured = List.copyOf(agents);
    }

    /** Starts the shadows, with the {@code installed} builds as baselines. The log must be readable. */
    public static Shadows start(
            NodeConfig config,
            List<Build> shadows,
            List<Build> installed,
            EntryFeed feed,
            LongSupplier finalIndex,
            SnapshotStore store) {
        try {
            if (config.snapshots().erasure() != null) {
                FindingsFile.keepOnlyCounts(config.dataDirectory());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot erase the samples of earlier shadows", e);
        }
        List<ShadowAgent> agents = shadows.stream()
                .map(next -> new ShadowAgent(config, next, installed, feed, finalIndex, store))
                .toList();
        agents.forEach(ShadowAgent::start);
        return new Shadows(agents);
    }

    public List<ShadowAgent> agents() {
        return Stream.concat(configured.stream(), Stream.ofNullable(deployed)).toList();
    }

    /** Returns the shadow of the jar that is being deployed, or null. */
    public @Nullable ShadowAgent deployed() {
        return deployed;
    }

    /** Discards the deployed shadow, and starts the next one unless it is null. */
    public void deploy(@Nullable ShadowAgent next) throws IOException, InterruptedException {
        ShadowAgent last = deployed;
        deployed = next;
        if (last != null) {
            last.discard();
        }
        if (next != null) {
            next.start();
        }
    }

    /** Whether the deployed shadow has reached the end of the log, so that only an idle group leaves it nothing to compare. */
    public boolean isDeployedIdle() {
        ShadowAgent agent = deployed;
        return agent != null && agent.hasCaughtUp();
    }

    public void stop() throws InterruptedException {
        for (ShadowAgent agent : agents()) {
            agent.stop();
        }
    }

    /** {@code reachedSequence} is the last input that the node has executed. */
    public List<InstanceStatus> status(int firstOrdinal, long reachedSequence) {
        List<InstanceStatus> all = new ArrayList<>();
        agents().forEach(agent -> all.add(agent.describe(firstOrdinal + all.size(), reachedSequence)));
        return all;
    }

    /** Returns the findings of all shadows, without a correlation id. */
    public Differences differences(String node) {
        Differences.Builder differences = Differences.newBuilder().setNode(node);
        agents().forEach(agent -> differences.addComparisons(agent.differences()));
        return differences.build();
    }
}

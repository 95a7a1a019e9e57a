package io.dsfm.ratis.node.monitoring.live;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.http.EventFeed;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Polls all nodes of the group four times per second and publishes their status as events. Without subscribers it has
 * no threads or connections.
 *
 * <p>Threading: one thread calls the feed's methods; polling runs on a dedicated pool.
 */
final class GroupPoller implements EventFeed {

    private static final Logger LOG = LoggerFactory.getLogger(GroupPoller.class);
    /** Short enough that a failed node or instance shows within a second. */
    static final Duration PERIOD = Duration.ofMillis(250);

    /** One per possible node, since a poll may block. */
    private static final int THREADS = 9;

    /** Delays the first event until most nodes have responded. */
    private static final long FIRST_EVENT_MILLIS = 20;

    private final Supplier<NodeConfig> config;
    private final @Nullable ClientTls tls;
    private final Supplier<CompletableFuture<Status>> own;
    private final Supplier<List<MethodTimes>> methods;
    private final @Nullable Supplier<List<ResultLine>> results;
    private final Set<Consumer<byte[]>> sinks = new CopyOnWriteArraySet<>();
    private final RateLimitedWarning warnings = new RateLimitedWarning();
    private @Nullable Polling polling;

    /** Creates an idle poller. {@code config} supplies this node's configuration, with the current members. */
    GroupPoller(
            Supplier<NodeConfig> config,
            @Nullable ClientTls tls,
            Supplier<CompletableFuture<Status>> own,
            Supplier<List<MethodTimes>> methods,
            @Nullable Supplier<List<ResultLine>> results) {
        this.config = config;
        this.tls = tls;
        this.own = own;
        this.methods = methods;
        this.results = results;
    }

    @Override
    public void subscribe(Consumer<byte[]> sink) {
        sinks.add(sink);
        if (polling == null) {
            polling = new Polling();
        }
    }

    @Override
    public void unsubscribe(Consumer<byte[]> sink) {
        sinks.remove(sink);
        if (sinks.isEmpty() && polling != null) {
            polling.end();
            polling = null;
        }
    }

    /** The polling state from the first subscription until the last subscriber leaves. */
    private final class Polling {

        /** Changed by one thread at a time. */
        private final Map<NodeConfig.Member, Watched> nodes = new ConcurrentHashMap<>();

        private final ScheduledExecutorService executor =
                Executors.newScheduledThreadPool(THREADS, Daemons.named("dsfm-live"));

        /** {@code task} is the periodic poll; null for this node. */
        private record Watched(NodePoller node, @Nullable Future<?> task) {

            void end() {
                if (task != null) {
                    task.cancel(false);
                }
                node.close();
            }
        }

        Polling() {
            updateMembers(config.get());
            repeat(this::publish, FIRST_EVENT_MILLIS);
        }

        /** Starts and ends polls as the members change, and returns the pollers in member order. */
        private List<NodePoller> updateMembers(NodeConfig now) {
            for (NodeConfig.Member member : List.copyOf(nodes.keySet())) {
                if (!now.members().contains(member)) {
                    nodes.remove(member).end();
                }
            }
            return now.members().stream()
                    .map(member -> nodes.computeIfAbsent(member, added -> watch(added, now)).node)
                    .toList();
        }

        private Watched watch(NodeConfig.Member member, NodeConfig now) {
            NodePoller node = new NodePoller(member, now.group(), tls);
            return new Watched(node, member.node().equals(now.node()) ? null : repeat(node::poll, 0));
        }

        private Future<?> repeat(Runnable task, long delayMillis) {
            return executor.scheduleWithFixedDelay(
                    () -> {
                        try {
                            task.run();
                        } catch (RuntimeException e) {
                            warnings.log(LOG, Level.WARN, "live", "cannot update the live page: " + e);
                            LOG.debug("live page update failed", e);
                        }
                    },
                    delayMillis,
                    PERIOD.toMillis(),
                    TimeUnit.MILLISECONDS);
        }

        private void publish() {
            NodeConfig now = config.get();
            List<NodePoller> pollers = updateMembers(now);
            Status self = own.get().join();
            byte[] event = GroupJson.event(now, pollers, self, methods.get(), results == null ? null : results.get());
            sinks.forEach(sink -> sink.accept(event));
        }

        void end() {
            executor.execute(() -> nodes.values().forEach(Watched::end));
            executor.shutdown();
        }
    }
}

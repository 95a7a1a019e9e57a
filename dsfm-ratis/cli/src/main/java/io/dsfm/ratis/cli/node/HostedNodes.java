package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.NodeThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes that one {@code dsfm node} runs, each of another group. If there are several, each has its own {@link
 * NodeThreads}, which label its log lines.
 *
 * <p>Failure: the first node that fails ends the wait for all, so that the process exits and its supervisor restarts it.
 * Nothing else would restart that node. A node that is removed from its group stops alone.
 *
 * <p>Threading: one thread launches and waits; any thread may close.
 */
final class HostedNodes implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HostedNodes.class);

    /**
     * How long to wait for a failed node to close. It has nothing left to save, its supervisor should restart it
     * quickly, and Ratis can take a second to stop its threads.
     */
    private static final long FAILED_MILLIS = 100;

    /** A node that has passed its checks, and the action that starts it. */
    record Launch(NodeConfig config, Callable<DsfmNode> action) {}

    private record Hosted(DsfmNode node, @Nullable NodeThreads threads) {}

    @FunctionalInterface
    private interface Task {
        boolean run(DsfmNode node) throws Exception;
    }

    private final List<Hosted> hosted = new ArrayList<>();
    private final CompletableFuture<Void> firstFailure = new CompletableFuture<>();
    private List<CompletableFuture<Boolean>> endings = List.of();

    private HostedNodes() {}

    /**
     * Starts the nodes one after the other. They restore their snapshots in parallel. If one does not start, the others are
     * closed.
     *
     * @param isCancelled whether to leave out the nodes that have not started yet
     */
    static HostedNodes launch(List<Launch> launches, BooleanSupplier isCancelled) throws Exception {
        HostedNodes nodes = new HostedNodes();
        if (launches.size() == 1) {
            nodes.hosted.add(new Hosted(launches.get(0).action.call(), null));
            return nodes;
        }
        for (Launch launch : launches) {
            if (isCancelled.getAsBoolean()) {
                break;
            }
            try {
                nodes.hosted.add(launchInOwnThreads(launch));
            } catch (Exception | Error e) {
                logFailure(launch.config);
                nodes.close();
                throw e;
            }
        }
        return nodes;
    }

    private static Hosted launchInOwnThreads(Launch launch) throws Exception {
        String node = launch.config.node();
        // Ratis starts the names of a server's threads with the node's name.
        NodeThreads threads = new NodeThreads(
                launch.config.group() + "/" + node,
                thread -> thread.getName().startsWith(node + "@")
                        || thread.getName().startsWith(node + "-"));
        FutureTask<DsfmNode> start = new FutureTask<>(launch.action);
        threads.run("start", start);
        try {
            return new Hosted(start.get(), threads);
        } catch (ExecutionException e) {
            throw causeOf(e);
        }
    }

    List<DsfmNode> nodes() {
        return hosted.stream().map(Hosted::node).toList();
    }

    /**
     * Waits until every node has restored its snapshot or has ended.
     *
     * @param onRestored hears of each node as soon as it is restored, on any thread
     * @return whether any node is running
     */
    boolean awaitRestored(Consumer<DsfmNode> onRestored) throws Exception {
        // Watched from now on, because a node may fail while another is still restoring.
        endings = onEach("watch", reportingFailure(node -> {
            node.awaitTermination();
            node.close(); // a removed node frees its ports and data while the others run
            return true;
        }));
        List<CompletableFuture<Boolean>> restored = onEach("restore", reportingFailure(node -> {
            boolean isRestored = node.awaitRestored();
            if (isRestored) {
                onRestored.accept(node);
            }
            return isRestored;
        }));
        awaitAllOrFailure(restored);
        return restored.stream().anyMatch(CompletableFuture::join);
    }

    /** Waits until all nodes are closed or removed, or one fails. Call it after {@link #awaitRestored}. */
    void awaitTermination() throws Exception {
        awaitAllOrFailure(endings);
    }

    private void awaitAllOrFailure(List<CompletableFuture<Boolean>> tasks) throws Exception {
        try {
            CompletableFuture.anyOf(firstFailure, allOf(tasks)).get();
        } catch (ExecutionException e) {
            throw causeOf(e);
        }
    }

    private Task reportingFailure(Task task) {
        return node -> {
            try {
                return task.run(node);
            } catch (Exception | Error e) {
                if (hosted.size() > 1) {
                    logFailure(node.config());
                }
                firstFailure.completeExceptionally(e);
                throw e;
            }
        };
    }

    private static void logFailure(NodeConfig config) {
        LOG.error(
                "stopping all nodes of this process, because one has failed; to run the others without it, leave out"
                        + " its --config: node={}, group={}",
                config.node(),
                config.group());
    }

    /** Shuts all nodes down in parallel, so that their leadership transfers share one timeout. */
    @Override
    public void close() {
        List<CompletableFuture<Boolean>> closing = onEach("close", node -> {
            node.close();
            return true;
        });
        for (int i = 0; i < closing.size(); i++) {
            if (hosted.get(i).node.termination().isCompletedExceptionally()) {
                closing.set(
                        i,
                        closing.get(i)
                                .exceptionally(failure -> false)
                                .completeOnTimeout(false, FAILED_MILLIS, TimeUnit.MILLISECONDS));
            }
        }
        allOf(closing).join();
    }

    /** Runs the task for each node, on a new thread of that node. */
    private List<CompletableFuture<Boolean>> onEach(String name, Task task) {
        List<CompletableFuture<Boolean>> results = new ArrayList<>();
        for (Hosted one : hosted) {
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            Daemons.of(one.threads, name)
                    .newThread(() -> {
                        try {
                            result.complete(task.run(one.node));
                        } catch (Exception | Error e) {
                            MemoryWatchdog.haltIfOutOfMemory(e);
                            result.completeExceptionally(e);
                        }
                    })
                    .start();
            results.add(result);
        }
        return results;
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<Boolean>> tasks) {
        return CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new));
    }

    private static Exception causeOf(ExecutionException wrapper) {
        if (wrapper.getCause() instanceof Error error) {
            throw error;
        }
        return wrapper.getCause() instanceof Exception cause ? cause : wrapper;
    }
}

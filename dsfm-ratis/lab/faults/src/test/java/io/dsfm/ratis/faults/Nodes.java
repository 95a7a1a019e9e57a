package io.dsfm.ratis.faults;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryNetwork;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.wire.LocalTransport;
import io.dsfm.ratis.wire.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Whole nodes in this process, with real files, over the in-memory network. They can be killed and restarted.
 * Use it where a fault must strike at a chosen message of a node or client; otherwise use {@code TestGroup}.
 *
 * <p>Threading: any thread.
 */
public abstract class Nodes implements AutoCloseable {

    static final int CLIENT_PORT = 1;
    private static final int RAFT_PORT = 2;

    private final Path directory;
    private final MemoryNetwork.Hub hub = new MemoryNetwork.Hub();
    private final LocalTransport transport = new LocalTransport();
    private final Map<String, DsfmNode> running = new ConcurrentSkipListMap<>();
    /** For each node that was killed: completes when it can be started again. */
    private final Map<String, CompletableFuture<Void>> killed = new ConcurrentHashMap<>();

    /** The same for each node that has exited or was shut down. Its lock makes that change of state atomic. */
    private final Map<String, CompletableFuture<Void>> stopped = new HashMap<>();

    private final Set<String> known = ConcurrentHashMap.newKeySet();
    private final Queue<CompletableFuture<Void>> closing = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    /** {@code callsOthers} says whether the node has clients of its own, which pass through the links too. */
    public record Launch(NodeConfig config, StateMachineCatalog catalog, boolean isJoining, boolean callsOthers) {}

    protected Nodes(Path directory) {
        this.directory = directory;
    }

    /** Prepares the next run of a node. */
    protected abstract Launch prepare(String node);

    /** Ends whatever the test keeps a killed node's threads waiting for. */
    protected abstract void endCalls(String node);

    /** Called before a node is closed that has exited or was shut down. */
    protected void onStopping(String node) {}

    /** Called with a node that has been launched, and may still be restoring its state. */
    protected void onLaunched(String node, DsfmNode launched) {}

    /** Called with each attempt to copy a killed node's files. The last call has the copy that counts. */
    protected void onCopied(String node, Path original, Path copy) throws IOException {}

    public static Member member(String node) {
        return new Member(node, new HostPort(node, RAFT_PORT), new HostPort(node, CLIENT_PORT));
    }

    public Path file(String name) {
        return directory.resolve(name);
    }

    public MemoryNetwork.Hub hub() {
        return hub;
    }

    public MemoryLinks links() {
        return hub.links();
    }

    /** The transport of a client with this name. */
    public Transport transport(String client) {
        return new ClientLinks(client, transport, links());
    }

    public List<String> running() {
        return List.copyOf(running.keySet());
    }

    /** The fatal errors of nodes. No enumerated case may cause one. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    public Optional<DsfmNode> node(String id) {
        return Optional.ofNullable(running.get(id));
    }

    /** Starts a node, and waits until it has restored its state or has failed. */
    final void start(String node) {
        known.add(node);
        Launch launch = prepare(node);
        NodeConfig config = launch.config();
        Surroundings surroundings = new Surroundings(
                        hub.network(
                                node,
                                config.members().stream().map(Member::node).toList()),
                        launch.callsOthers() ? transport(node) : transport,
                        Surroundings::machineNanos)
                .withOnly(config.limits());
        try {
            DsfmNode started = DsfmNode.launch(config, launch.isJoining(), launch.catalog(), surroundings);
            running.put(node, started);
            onLaunched(node, started);
            started.termination().whenComplete((done, failure) -> onExit(node, started, failure));
            synchronized (links()) {
                if (killed.containsKey(node) && running.remove(node, started)) { // during its start
                    killed.put(node, bury(node, started));
                }
            }
            started.awaitRestored();
        } catch (Exception e) {
            if (e instanceof RuntimeException) {
                LoggerFactory.getLogger(Nodes.class).error("{} does not start", node, e); // a bug, whose place matters
            }
            failures.add(node + " does not start: " + e);
        }
    }

    /** A node that fails or is removed from the group exits. */
    private void onExit(String node, DsfmNode exited, Throwable failure) {
        synchronized (stopped) {
            if (running.remove(node, exited)) {
                if (failure != null) {
                    failures.add(node + " failed: " + failure.getMessage());
                }
                stopped.put(node, closeInBackground(node, exited));
            }
        }
    }

    /**
     * Acts like {@code kill -9}: the node's connections are reset, and it restarts from a copy of its files as they are
     * now. What it still writes while it is being closed is discarded.
     */
    void kill(String node) {
        synchronized (links()) {
            links().unplug(node);
            DsfmNode victim = running.remove(node);
            if (victim != null || known.contains(node) && !Files.exists(image(node))) {
                copy(node, directory.resolve(node), image(node));
                killed.put(node, victim == null ? CompletableFuture.completedFuture(null) : bury(node, victim));
            }
        }
    }

    /** Kills a node if it is running, and returns whether it was. */
    protected final boolean tryKill(String node) {
        synchronized (links()) {
            synchronized (stopped) {
                boolean isRunning = running.containsKey(node);
                if (isRunning) {
                    kill(node);
                }
                return isRunning;
            }
        }
    }

    /** Starts a graceful shutdown if the node is running, and returns whether it was. */
    protected final boolean tryShutDown(String node) {
        synchronized (stopped) {
            DsfmNode one = running.remove(node);
            if (one != null) {
                stopped.put(node, closeInBackground(node, one));
            }
            return one != null;
        }
    }

    private CompletableFuture<Void> closeInBackground(String node, DsfmNode one) {
        return inBackground(() -> {
            onStopping(node);
            one.close();
        });
    }

    /** Whether a node's last run has ended completely, so that it can be started again. */
    protected final boolean isDown(String node) {
        synchronized (stopped) {
            return !running.containsKey(node)
                    && Stream.of(killed.get(node), stopped.get(node)).allMatch(end -> end == null || end.isDone());
        }
    }

    /** Starts a node that {@linkplain #isDown is down}. */
    protected final void restart(String node) {
        CompletableFuture<Void> buried = killed.remove(node);
        if (buried != null) {
            buried.join(); // throws if its files could not be put back
        }
        start(node);
    }

    /** Kills all nodes simultaneously. */
    void killAll() {
        synchronized (links()) {
            List<String> victims = running();
            victims.forEach(links()::unplug);
            victims.forEach(this::kill);
        }
    }

    private CompletableFuture<Void> bury(String node, DsfmNode victim) {
        return inBackground(() -> {
            victim.fail("killed by the test", new Killed());
            endCalls(node);
            victim.close();
            try {
                FileTree.delete(directory.resolve(node));
                Files.move(image(node), directory.resolve(node));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private Path image(String node) {
        return directory.resolve(node + ".killed");
    }

    /** Repeats the copy until no file has changed during it. */
    private void copy(String node, Path from, Path to) {
        for (int attempt = 1; ; attempt++) {
            try {
                FileTree.delete(to);
                List<FileState> before = list(from);
                for (FileState file : before) {
                    Files.copy(file.path(), to.resolve(from.relativize(file.path())));
                }
                onCopied(node, from, to);
                if (before.equals(list(from))) {
                    return;
                }
            } catch (IOException | UncheckedIOException e) {
                if (attempt > 100) { // otherwise the node has just renamed or deleted a file
                    throw new AssertionError("cannot copy " + from, e);
                }
            }
        }
    }

    private record FileState(Path path, long sizeBytes, Object modified) {}

    private static List<FileState> list(Path root) throws IOException {
        List<FileState> files = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted().toList()) {
                files.add(new FileState(path, Files.size(path), Files.getLastModifiedTime(path)));
            }
        }
        return files;
    }

    /** Kills a node that the caller will start again. It does not count as killed. */
    void stop(String node) {
        kill(node);
        Operator.require("the shutdown of " + node, killed.remove(node));
    }

    /** Stops a node, and deletes its data. */
    void wipe(String node) throws IOException {
        stop(node);
        FileTree.delete(directory.resolve(node));
    }

    /** Heals all links, and restarts the nodes that were killed. */
    void heal() {
        links().heal();
        for (String node : List.copyOf(killed.keySet())) {
            Operator.require("the shutdown of " + node, killed.remove(node));
            start(node);
        }
    }

    private CompletableFuture<Void> inBackground(Runnable task) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(task, Threads::start);
        closing.add(done);
        return done;
    }

    @Override
    public void close() {
        running().forEach(links()::unplug);
        // A node that exits by itself leaves the running ones before its shutdown is registered.
        synchronized (stopped) {
            for (String node : running()) {
                DsfmNode one = running.remove(node);
                if (one != null) {
                    inBackground(one::close);
                }
            }
        }
        known.forEach(this::endCalls);
        if (!Threads.await(Stage.BOUND, CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new)))) {
            failures.add("a node does not shut down");
        }
    }

    /** Has no stack trace, which would only clutter the log. */
    private static final class Killed extends Exception {
        Killed() {
            super("killed", null, false, false);
        }
    }
}

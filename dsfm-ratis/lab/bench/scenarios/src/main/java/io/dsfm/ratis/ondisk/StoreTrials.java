package io.dsfm.ratis.ondisk;

import static io.dsfm.ratis.ondisk.StoreGroup.NODES;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.process.Polling;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Fills a {@link StoreGroup} with random values under keys in random order, and measures its restarts and rollbacks.
 *
 * <p>Threading: one thread.
 */
final class StoreTrials {

    static final String SECONDS = "seconds";
    static final String WRITTEN = "writtenMegabytes";
    static final String REOPEN = "reopenMillis";
    static final String REPLAYED = "replayedEntries";

    private static final int VALUE_BYTES = 4_000;
    private static final byte PUT = 1;
    /** An odd multiplier permutes the row numbers. */
    private static final long SCATTER = 0x9e3779b97f4a7c15L;

    /** The rows that are overwritten between a snapshot and each trial. */
    private static final int CHANGES = 250;

    /** Writes count for this long after a launch or a resume, so that deferred work counts too. */
    private static final Duration OBSERVED = Duration.ofSeconds(6);

    private static final long IDLE_POLL_MILLIS = 2_000;
    private static final long IDLE_BYTES_MAX = 1_000_000;

    private static final Pattern ROLLBACK =
            Pattern.compile("rolled back by restoring .*source=(.*), millis=(\\d+), entriesToReplay=(\\d+)");

    private final StoreGroup group;
    private final long rows;
    private final SplittableRandom random = new SplittableRandom();

    StoreTrials(StoreGroup group, int megabytes) {
        this.group = group;
        this.rows = megabytes * 1_000_000L / VALUE_BYTES;
    }

    /** Starts the nodes, loads the rows unless an earlier run has, and waits until their background work has ended. */
    void prepare() throws IOException, InterruptedException {
        group.start(NODES);
        boolean isLoaded = overwrite(NODES, 1) > rows;
        if (!isLoaded) {
            awaitAll(put(NODES, rows, new AtomicLong()::getAndIncrement));
            snapshotAll();
        }
        for (int node : NODES) {
            AtomicLong written = new AtomicLong();
            boolean isIdle = Polling.until(StoreGroup.TIMEOUT, IDLE_POLL_MILLIS, () -> {
                long before = written.getAndSet(group.writtenBytes(node));
                return written.get() - before < IDLE_BYTES_MAX;
            });
            if (!isIdle) {
                throw new IOException("a node keeps writing: log=" + group.log(node));
            }
        }
    }

    /** Times a follower from its launch until it has executed an input that it missed. */
    Figures restart(boolean isKilled) throws IOException, InterruptedException {
        change();
        int node = others(leader()).get(0);
        if (isKilled) {
            group.server(node).kill();
        } else {
            group.stop(node);
        }
        long sequence = overwrite(others(node), 1);

        long startNanos = System.nanoTime();
        group.start(List.of(node));
        awaitExecuted(node, sequence);
        return figures(node, startNanos, 0);
    }

    /** Times all three nodes from their launch until the group has answered an input. */
    Figures restartAll() throws IOException, InterruptedException {
        change();
        for (int node : NODES) {
            group.stop(node);
        }

        long startNanos = System.nanoTime();
        group.start(NODES);
        overwrite(NODES, 1);
        return figures(NODES.get(0), startNanos, 0);
    }

    /** Lets the leader execute an input that no follower stores, replaces the leader, and times how it catches up. */
    Figures rollBack() throws IOException, InterruptedException {
        change();
        int leader = leader();
        List<Integer> followers = others(leader);
        try (GroupClient doomed = group.connect(List.of(leader))) {
            long sequence = doomed.submit(input(0)).join().sequence();
            for (int follower : followers) {
                group.server(follower).process().suspend();
            }
            var unused = doomed.submit(input(0));
            awaitExecuted(leader, sequence + 1);
            group.server(leader).process().suspend();
            for (int follower : followers) {
                group.server(follower).kill(); // which also drops the entry from its socket
            }
        }
        group.start(followers);
        long sequence = overwrite(followers, 2);
        int rollbacks = rollbacks(leader).size();
        long writtenBefore = group.writtenBytes(leader);

        long startNanos = System.nanoTime();
        group.server(leader).process().resume();
        awaitExecuted(leader, sequence);
        Figures figures = figures(leader, startNanos, writtenBefore);

        List<MatchResult> lines = rollbacks(leader);
        if (lines.size() != rollbacks + 1 || !lines.get(rollbacks).group(1).equals("local snapshot")) {
            throw new IOException("the leader did not roll back once to its checkpoint: log=" + group.log(leader));
        }
        return figures.add(REOPEN, Long.parseLong(lines.get(rollbacks).group(2)))
                .add(REPLAYED, Long.parseLong(lines.get(rollbacks).group(3)));
    }

    private List<MatchResult> rollbacks(int node) throws IOException {
        return ROLLBACK.matcher(Files.readString(group.log(node))).results().toList();
    }

    private Figures figures(int node, long startNanos, long writtenBefore) throws IOException, InterruptedException {
        Figures figures = new Figures().add(SECONDS, (System.nanoTime() - startNanos) / 1e9);
        LoadClock.SYSTEM.awaitNanos(startNanos + OBSERVED.toNanos());
        return figures.add(WRITTEN, (group.writtenBytes(node) - writtenBefore) / 1e6);
    }

    /** Gives every size the same replay. */
    private void change() throws IOException, InterruptedException {
        awaitAll(overwrite(NODES, 1));
        snapshotAll();
        awaitAll(overwrite(NODES, CHANGES));
    }

    private void snapshotAll() {
        NODES.forEach(node -> group.ask(node, client -> client.snapshot(true)));
    }

    private int leader() throws IOException {
        for (int node : NODES) {
            if (group.ask(node, NodeClient::status).getLeaderReady()) {
                return node;
            }
        }
        throw new IOException("the group has lost its leader: log=" + group.log(0));
    }

    private static List<Integer> others(int node) {
        return NODES.stream().filter(other -> other != node).toList();
    }

    private void awaitAll(long sequence) throws IOException, InterruptedException {
        for (int node : NODES) {
            awaitExecuted(node, sequence);
        }
    }

    private void awaitExecuted(int node, long sequence) throws IOException, InterruptedException {
        group.await(node, status -> status.getInstances(0).getSequence() >= sequence);
    }

    private long overwrite(List<Integer> nodes, int count) {
        return put(nodes, count, () -> random.nextLong(rows));
    }

    /** Returns the sequence of the last input. */
    private long put(List<Integer> nodes, long count, LongSupplier row) {
        try (GroupClient client = group.connect(nodes)) {
            Deque<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
            for (long i = 0; i < count; i++) {
                if (inFlight.size() == StoreGroup.WINDOW) {
                    inFlight.removeFirst().join();
                }
                inFlight.add(client.submit(input(row.getAsLong())).thenApply(result -> {
                    if (result.reply()[0] != 0) {
                        throw new IllegalStateException("the store rejected a put: status=" + result.reply()[0]);
                    }
                    return result.sequence();
                }));
            }
            return inFlight.stream().mapToLong(CompletableFuture::join).max().orElseThrow();
        }
    }

    /** Encodes a put, as the sample's {@code Command} does. */
    private byte[] input(long row) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return ByteBuffer.allocate(1 + Character.BYTES + Long.BYTES + Character.BYTES + VALUE_BYTES)
                .put(PUT)
                .putChar((char) Long.BYTES)
                .putLong(row * SCATTER)
                .putChar((char) VALUE_BYTES)
                .put(value)
                .array();
    }
}

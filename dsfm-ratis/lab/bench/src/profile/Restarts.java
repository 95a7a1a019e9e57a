import io.dsfm.ratis.client.ClientOptions;
import java.util.concurrent.CompletionException;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.proto.Status;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * Times snapshots, failovers and restarts of a group that runs {@link Ballast}, and checks every reply.
 *
 * <p>Threading: the main thread sends one request at a time, while other threads take snapshots or restart a node.
 */
public final class Restarts {

    private static final int NODES = 3;
    private static final int KILLS = 3;
    private static final int SETTLE_SECONDS = 10;
    private static final int SPARE_HEAP_MEGABYTES = 512;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final LocalCluster cluster;
    private final GroupClient client;
    private long inputs;

    private Restarts(LocalCluster cluster, GroupClient client) {
        this.cluster = cluster;
        this.client = client;
    }

    /** Arguments: an empty directory, and the size of the state in mebibytes. */
    public static void main(String[] arguments) {
        int mebibytes = Integer.parseInt(arguments[1]);
        ClusterOptions options = ClusterOptions.of(
                        Ballast.NAME, Path.of(arguments[0]), Collections.nCopies(NODES, List.of(Ballast.NAME)))
                .withHeapMegabytes(2 * mebibytes + SPARE_HEAP_MEGABYTES);
        try (LocalCluster cluster = LocalCluster.start(options);
                GroupClient client = GroupClient.connect(ClientOptions.builder(cluster.clientAddresses())
                        .deadline(TIMEOUT)
                        .build())) {
            new Restarts(cluster, client).run(mebibytes);
        }
    }

    private void run(int mebibytes) {
        System.err.println("filling the state ...");
        submit(0);
        for (int i = 0; i < mebibytes; i++) {
            submit(1);
        }
        for (NodeProcess node : cluster.nodes()) {
            boolean leads = node.equals(cluster.awaitLeader(TIMEOUT));
            time("snapshot of " + (leads ? "the leader" : "a follower"), () -> snapshot(node));
        }
        for (int i = 0; i < KILLS; i++) {
            settle();
            NodeProcess leader = cluster.awaitLeader(TIMEOUT);
            long startNanos = System.nanoTime();
            leader.kill();
            submit(0);
            System.out.printf(Locale.ROOT, "failover: %.3f s%n", secondsSince(startNanos));
            leader.awaitExit();
            CompletableFuture<Double> joined = timeUntilInQuorum(leader);
            time("restart until caught up", () -> restart(leader));
            System.out.printf(Locale.ROOT, "restart until it counts for the quorum: %.2f s%n", joined.join());
        }
    }

    /** Lets a restarted node finish JIT compilation, which would otherwise slow down the next restart. */
    private void settle() {
        long startNanos = System.nanoTime();
        while (secondsSince(startNanos) < SETTLE_SECONDS) {
            submit(0);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void time(String what, Runnable action) {
        long startNanos = System.nanoTime();
        CompletableFuture<Double> seconds =
                CompletableFuture.runAsync(action).thenApply(done -> secondsSince(startNanos));
        double slowest = 0;
        do {
            long sentNanos = System.nanoTime();
            submit(0);
            slowest = Math.max(slowest, secondsSince(sentNanos));
            LockSupport.parkNanos(PAUSE_NANOS);
        } while (!seconds.isDone());
        System.out.printf(Locale.ROOT, "%s: %.2f s, slowest result %.3f s%n", what, seconds.join(), slowest);
    }

    /** A follower's commit index never exceeds what it has fsynced and acknowledged. */
    private CompletableFuture<Double> timeUntilInQuorum(NodeProcess node) {
        submit(0);
        long missed = cluster.awaitLeader(TIMEOUT).status().orElseThrow().getCommitIndex();
        long startNanos = System.nanoTime();
        return CompletableFuture.supplyAsync(
                () -> {
                    while (commitIndex(node) < missed && secondsSince(startNanos) < TIMEOUT.toSeconds()) {
                        LockSupport.parkNanos(POLL_NANOS);
                    }
                    return secondsSince(startNanos);
                },
                task -> new Thread(task).start());
    }

    private static long commitIndex(NodeProcess node) {
        try (NodeClient admin = NodeClient.connect(node.clientAddress(), node.config().group(), TIMEOUT)) {
            return admin.status().join().getCommitIndex();
        } catch (CompletionException e) {
            return -1; // not listening yet
        }
    }

    private static void snapshot(NodeProcess node) {
        try (NodeClient admin = NodeClient.connect(node.clientAddress(), node.config().group(), TIMEOUT)) {
            admin.snapshot().join();
        }
    }

    private void restart(NodeProcess node) {
        node.restart(TIMEOUT, UnaryOperator.identity());
        long committed = cluster.awaitLeader(TIMEOUT).status().orElseThrow().getCommitIndex();
        long startNanos = System.nanoTime();
        while (node.status().map(Status::getAppliedIndex).orElse(-1L) < committed) {
            if (secondsSince(startNanos) > TIMEOUT.toSeconds()) {
                throw new IllegalStateException("a node did not catch up: node=" + node.id() + "\n" + node.logTail());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void submit(int mebibytes) {
        byte[] reply = client.submit(new byte[] {(byte) mebibytes}).join().reply();
        long count = ByteBuffer.wrap(reply).getLong();
        inputs++;
        if (count != inputs) {
            throw new IllegalStateException("wrong reply: count=" + count + ", expected=" + inputs);
        }
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}

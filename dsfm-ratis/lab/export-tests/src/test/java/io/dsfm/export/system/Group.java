package io.dsfm.export.system;

import io.dsfm.export.system.proto.TransferRequest;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.service.wire.Envelope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Three node processes with a {@link FeeLedger}, and a client that submits transfers in the background. Every four
 * transfers emit four events, and the n-th transfer has sequence n.
 */
final class Group implements AutoCloseable {

    private static final int WINDOW = 2_048;
    private static final int ACCOUNTS = 1_000;
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final List<String> MEMOS =
            List.of("rent", "'); DROP TABLE dsfm_events; --", "\"a\"\\\n\t", "Zo\u00eb \ud83d\ude00", "");

    private final int accounts;
    private final LocalCluster cluster;
    private final GroupClient client;
    private final ExecutorService submitter = Executors.newSingleThreadExecutor();
    private final AtomicLong executed = new AtomicLong();
    private long requested;
    private volatile @Nullable Throwable failure;

    Group(Path directory, List<String> flags) {
        this(directory, flags, ACCOUNTS);
    }

    /** Spreads the transfers over this many accounts. An account exists from its first transfer on. */
    Group(Path directory, List<String> flags, int accounts) {
        this.accounts = accounts;
        ClusterOptions options = ClusterOptions.of(
                        FeeLedger.APPLICATION, directory, Collections.nCopies(3, List.of("heap")))
                .withStartTimeout(Await.TIMEOUT)
                .withFlags(flags);
        cluster = LocalCluster.start(options);
        client =
                GroupClient.connect(new ClientOptions(cluster.clientAddresses(), options.group(), 1, WINDOW, DEADLINE));
    }

    /** The value for {@code --nodes}. */
    String addresses() {
        return cluster.clientAddresses().stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    /** Queues transfers at a rate, and returns the number of transfers that were queued before them. */
    synchronized long submit(int count, int perSecond) {
        long before = requested;
        requested += count;
        submitter.execute(() -> {
            long startNanos = System.nanoTime();
            for (int i = 0; i < count && !submitter.isShutdown(); i++) {
                if (i * 1_000_000_000L / perSecond > System.nanoTime() - startNanos) {
                    LockSupport.parkNanos(1_000_000);
                }
                var unused = client.submit(transfer(before + i + 1)).whenComplete((result, thrown) -> {
                    if (thrown == null) {
                        executed.incrementAndGet();
                    } else {
                        failure = thrown;
                    }
                });
            }
        });
        return before;
    }

    synchronized long requested() {
        return requested;
    }

    /** Throws if a transfer has failed or a node has died. */
    void requireHealthy() {
        if (failure != null || !cluster.deaths().isEmpty()) {
            throw new AssertionError("the group failed: deaths=" + cluster.deaths(), failure);
        }
    }

    /** Returns the number of results so far. */
    long executed() {
        requireHealthy();
        return executed.get();
    }

    /** Sends SIGKILL to the leader, and waits until that node is back. */
    void killAndRestartLeader() {
        NodeProcess leader = cluster.awaitLeader(Await.TIMEOUT);
        leader.kill();
        leader.restart();
    }

    private byte[] transfer(long sequence) {
        TransferRequest request = TransferRequest.newBuilder()
                .setFrom(sequence % accounts)
                .setTo(sequence * 7 % accounts)
                .setCents(sequence % 4 == 2 ? 0 : sequence)
                .setFee(sequence % 4 == 3 ? 25 : 0)
                .setMemo(MEMOS.get((int) (sequence % MEMOS.size())))
                .build();
        return new Envelope("Transfer", request.toByteArray()).encode();
    }

    @Override
    public void close() {
        submitter.shutdownNow();
        client.close();
        cluster.close();
    }
}

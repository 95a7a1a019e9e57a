package io.dsfm.ratis.ledger;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Three node processes with the default configuration, and one client. */
final class LedgerGroup implements AutoCloseable {

    private static final int NODES = 3;
    private static final int OPENS_IN_FLIGHT = 16;
    private static final int HEAP_MEGABYTES = 1024;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final SplittableRandom random = new SplittableRandom(1);
    private final Requests requests;
    private final LocalCluster cluster;
    private final GroupClient client;
    private int accounts;

    LedgerGroup(String application, String variant, Requests requests, Path directory, int window) {
        this(application, variant, requests, directory, window, UnaryOperator.identity());
    }

    LedgerGroup(
            String application,
            String variant,
            Requests requests,
            Path directory,
            int window,
            UnaryOperator<NodeConfig> change) {
        this.requests = requests;
        ClusterOptions options =
                ClusterOptions.of(application, directory, Collections.nCopies(NODES, List.of(variant)));
        cluster = LocalCluster.start(options.withHeapMegabytes(HEAP_MEGABYTES).withConfiguration(change));
        client = GroupClient.connect(new ClientOptions(cluster.clientAddresses(), options.group(), 1, window, TIMEOUT));
    }

    LocalCluster cluster() {
        return cluster;
    }

    void openAccounts(int count) {
        cluster.awaitLeader(TIMEOUT);
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (; accounts < count; accounts += Requests.ACCOUNTS_PER_OPEN) {
            if (inFlight.size() == OPENS_IN_FLIGHT) {
                inFlight.removeFirst().join();
            }
            inFlight.add(client.submit(requests.open()));
        }
        inFlight.forEach(CompletableFuture::join);
    }

    /** Returns the transfers per second in a closed loop. */
    double measure(int inFlight, Duration time) throws InterruptedException {
        Measurement measured =
                new LoadGenerator(this::transfer, TIMEOUT, 1, LoadClock.SYSTEM).closedLoop(inFlight, time);
        if (measured.failed() + measured.unanswered() > 0) {
            throw new IllegalStateException("transfers failed or were rejected: ledger=" + requests + ", failed="
                    + measured.failed() + ", unanswered=" + measured.unanswered());
        }
        return measured.perSecond();
    }

    CompletableFuture<?> transfer() {
        return client.submit(requests.randomTransfer(random, accounts)).thenAccept(result -> {
            if (result.events().size() != 1) {
                throw new IllegalStateException("a transfer was rejected");
            }
        });
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}

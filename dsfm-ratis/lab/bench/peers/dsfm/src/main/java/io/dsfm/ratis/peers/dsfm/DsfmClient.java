package io.dsfm.ratis.peers.dsfm;

import io.dsfm.ratis.bench.driver.DsfmDriver;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * One {@link GroupClient}. At {@code local}, a request completes with its provisional result, and {@link #close}
 * prints how many of those were revoked.
 *
 * <p>Threading: see {@link ClusterClient}. {@link #submit} blocks while the client's window is full.
 */
final class DsfmClient implements ClusterClient {

    private static final long CLIENT_ID = 1;
    private static final int WINDOW = 4_096;
    private static final Duration DEADLINE = Duration.ofSeconds(25);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final int UNKNOWN = -1;

    private final List<HostPort> addresses;
    private final GroupClient client;
    private final DsfmDriver driver;
    private final LongAdder revoked = new LongAdder();

    DsfmClient(Cluster cluster) {
        addresses = cluster.nodes().stream().map(DsfmSystem::clientAddress).toList();
        client = GroupClient.connect(new ClientOptions(addresses, DsfmSystem.GROUP, CLIENT_ID, WINDOW, DEADLINE));
        driver = new DsfmDriver(client, DsfmSystem.release(cluster), this::onUnconfirmed);
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] request) {
        return driver.submit(request).thenApply(Result::reply);
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] request, Duration deadline) {
        CompletableFuture<Result> sent = client.trySubmit(request, SubmitOptions.DEFAULT.withDeadline(deadline));
        return sent == null
                ? CompletableFuture.failedFuture(new IllegalStateException("the window is full"))
                : sent.thenApply(Result::reply);
    }

    private void onUnconfirmed(DsfmDriver.Unconfirmed reason) {
        if (reason == DsfmDriver.Unconfirmed.REVOKED) {
            revoked.increment();
        }
    }

    @Override
    public int leader() {
        int leader = UNKNOWN;
        long term = 0;
        for (int i = 0; i < addresses.size(); i++) {
            try (NodeClient node = NodeClient.connect(addresses.get(i), DsfmSystem.GROUP, STATUS_TIMEOUT)) {
                Status status = node.status().join();
                if (status.getRole().equals("LEADER") && status.getTerm() > term) {
                    leader = i;
                    term = status.getTerm();
                }
            } catch (GroupClientException | CompletionException e) {
                // The node is down or still starting, so it is not the leader.
            }
        }
        return leader;
    }

    @Override
    public void close() {
        client.close();
        if (revoked.sum() > 0) {
            System.err.println("provisional results revoked: " + revoked.sum());
        }
    }
}

package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.bench.ledger.proto.TransferRequest;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.config.Overrides;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.harness.process.GcLogs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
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
    private final Map<NodeProcess, GrpcSender> ports = new LinkedHashMap<>();
    private final GcLogs gcLogs;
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
        gcLogs = new GcLogs(LedgerBench.scratchDirectory());
        cluster = LocalCluster.start(options.withFlags(List.of("-Xlog:async", gcLogs.jvmOption(variant)))
                .withHeapMegabytes(HEAP_MEGABYTES)
                .withConfiguration(change));
        client = GroupClient.connect(new ClientOptions(cluster.clientAddresses(), options.group(), 1, window, TIMEOUT));
    }

    /** Starts the ledger on heap tables, with an API port on each node. */
    static LedgerGroup withApiPorts(int window) {
        return new LedgerGroup(
                TableLedger.APPLICATION,
                LedgerBench.EngineName.HEAP.variant(),
                Requests.TABLES,
                LedgerBench.scratchDirectory(),
                window,
                LedgerGroup::addApiPort);
    }

    private static NodeConfig addApiPort(NodeConfig config) {
        String address = "127.0.0.1:" + FreePorts.find(1).get(0);
        try {
            return NodeConfigReader.parse(
                    NodeConfigWriter.format(config),
                    config.dataDirectory().resolveSibling("node.yaml"),
                    new Overrides(Map.of(), Map.of("api.address", address), true));
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a connection to each API port, starting with the current leader's. */
    List<GrpcSender> ports() {
        List<NodeProcess> nodes = new ArrayList<>(cluster.nodes());
        Collections.rotate(nodes, -nodes.indexOf(cluster.awaitLeader(TIMEOUT)));
        return nodes.stream()
                .map(node -> ports.computeIfAbsent(node, LedgerGroup::connect))
                .toList();
    }

    private static GrpcSender connect(NodeProcess node) {
        return new GrpcSender(Objects.requireNonNull(node.config().api()).address());
    }

    GcLogs gcLogs() {
        return gcLogs;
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
        return Comparison.measure(nativeClient(false), inFlight, time).perSecond();
    }

    TransferRequest nextRequest(boolean isHot) {
        return isHot ? Requests.hotRequest(random, accounts) : Requests.randomRequest(random, accounts);
    }

    /** Returns a random UUID, as most callers use, without the cost of a secure generator. */
    String nextKey() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    Sender leaderPortWithKeys(boolean isHot) {
        GrpcSender leader = ports().get(0);
        return () -> leader.send(nextRequest(isHot), nextKey());
    }

    Sender nativeClient(boolean isHot) {
        return () -> client.submit(requests.encode(nextRequest(isHot))).thenAccept(result -> {
            if (result.events().size() != 1) {
                throw new IllegalStateException("a transfer was rejected");
            }
        });
    }

    @Override
    public void close() {
        ports.values().forEach(GrpcSender::close);
        client.close();
        cluster.close();
    }
}

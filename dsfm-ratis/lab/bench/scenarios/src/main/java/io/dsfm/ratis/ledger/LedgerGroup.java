package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.bench.ledger.proto.Account;
import io.dsfm.bench.ledger.proto.TransferRequest;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.scenario.ScenarioCommand;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Three node processes with the default configuration, and one client. */
final class LedgerGroup implements Servers, AutoCloseable {

    private static final int NODES = 3;
    private static final int OPENS_IN_FLIGHT = 16;
    private static final int HEAP_MEGABYTES = 1024;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SNAPSHOT_MESSAGE = "snapshot taken:";

    private final SplittableRandom random = new SplittableRandom(1);
    private final Requests requests;
    private final LocalCluster cluster;
    private final GroupClient client;
    private final Map<NodeProcess, GrpcSender> ports = new LinkedHashMap<>();
    private int accounts;

    LedgerGroup(Requests requests, String variant, Path directory, int window, UnaryOperator<NodeConfig> change) {
        String application = requests == Requests.TABLES ? TableLedger.APPLICATION : SpiLedger.APPLICATION;
        this.requests = requests;
        ClusterOptions options =
                ClusterOptions.of(application, directory, Collections.nCopies(NODES, List.of(variant)));

        cluster = LocalCluster.start(options.withHeapMegabytes(HEAP_MEGABYTES).withConfiguration(change));
        client = GroupClient.connect(new ClientOptions(cluster.clientAddresses(), options.group(), 1, window, TIMEOUT));
    }

    /** Starts the ledger on heap tables, with an API port on each node. */
    static LedgerGroup withApiPorts(int window) {
        return new LedgerGroup(
                Requests.TABLES, "heap", ScenarioCommand.scratchDirectory(), window, LedgerGroup::addApiPort);
    }

    private static NodeConfig addApiPort(NodeConfig config) {
        int port = FreePorts.find(1).get(0);
        return config.withApi(Api.at(new HostPort("127.0.0.1", port)));
    }

    private static GrpcSender connect(NodeProcess node) {
        return new GrpcSender(Objects.requireNonNull(node.config().api()).address());
    }

    void openAccounts(int count) {
        cluster.awaitLeader(TIMEOUT);
        accounts = Requests.roundedUp(count);
        submitAll(client, accounts / Requests.ACCOUNTS_PER_OPEN, OPENS_IN_FLIGHT, requests::open);
    }

    /** Submits this many inputs, and waits for their results. */
    static void submitAll(GroupClient client, int count, int window, Supplier<byte[]> inputs) {
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            if (inFlight.size() == window) {
                inFlight.removeFirst().join();
            }
            inFlight.add(client.submit(inputs.get()));
        }
        inFlight.forEach(CompletableFuture::join);
    }

    /** Sums all accounts in one query, and throws unless transfers have left the sum as it was. */
    void requireConstantTotal() {
        byte[] answer =
                client.query(new Envelope("Total", new byte[0]).encode()).join();
        Account total =
                Account.newBuilder().setCents(accounts * Requests.OPENING_CENTS).build();
        if (!Arrays.equals(answer, Reply.ok("Total", total.toByteArray()).encode())) {
            throw new IllegalStateException(
                    "the scan failed, or found a wrong sum: " + Reply.decode(ByteBuffer.wrap(answer)));
        }
    }

    private TransferRequest nextRequest(boolean isHot) {
        return isHot ? Requests.hotRequest(random, accounts) : Requests.randomRequest(random, accounts);
    }

    /** Returns a random UUID, as most callers use, without the cost of a secure generator. */
    private String nextKey() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    Sender leaderPortWithKeys(boolean isHot) {
        GrpcSender leader = ports.computeIfAbsent(cluster.awaitLeader(TIMEOUT), LedgerGroup::connect);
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
    public void checkpoint() {
        for (NodeProcess node : cluster.nodes()) {
            try (NodeClient admin =
                    NodeClient.connect(node.clientAddress(), node.config().group(), TIMEOUT)) {
                admin.snapshot().join();
            }
        }
    }

    @Override
    public long checkpoints() throws IOException {
        long snapshots = 0;
        for (NodeProcess node : cluster.nodes()) {
            try (Stream<String> lines = Files.lines(node.logFile())) {
                snapshots +=
                        lines.filter(line -> line.contains(SNAPSHOT_MESSAGE)).count();
            }
        }
        return snapshots;
    }

    @Override
    public boolean hasJitCompiler() {
        return true;
    }

    @Override
    public void close() {
        ports.values().forEach(GrpcSender::close);
        client.close();
        cluster.close();
    }
}

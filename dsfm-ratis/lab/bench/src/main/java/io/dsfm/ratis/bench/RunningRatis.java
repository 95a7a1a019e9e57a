package io.dsfm.ratis.bench;

import static io.dsfm.ratis.bench.BenchOptions.START_TIMEOUT;

import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.raft.Durability;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.VersionInfo;
import org.jspecify.annotations.Nullable;

/** The baseline: Apache Ratis servers that execute each input at commit, used through the Ratis client. */
final class RunningRatis implements RunningSystem {

    private static final long POLL_MILLIS = 100;
    private static final long LEADER_POLL_MILLIS = 20;
    private static final int CLIENT_ID_BYTES = 8;
    /** The total number of blocking client threads, if the transport needs them. */
    private static final int CLIENT_THREADS = 16;

    private final BenchOptions options;
    private final PlainProcesses servers;
    private final List<PlainClient> clients = new ArrayList<>();
    /** Asks individual servers for their role and commit index. */
    private final RaftClient observer;

    private long submitted;

    private RunningRatis(BenchOptions options, PlainProcesses servers) {
        this.options = options;
        this.servers = servers;
        PlainTransport transport = options.baseline().transport();
        NodeConfig first = servers.configs().get(0);
        int count = options.subject().clients();
        for (int i = 0; i < count; i++) {
            clients.add(connect(first, transport, Math.max(1, CLIENT_THREADS / count)));
        }
        this.observer = PlainSettings.client(first, transport)
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }

    /** Connects to a server's group in the mode that suits the transport; see {@link PlainClient}. */
    private static PlainClient connect(NodeConfig server, PlainTransport transport, int blockingThreads) {
        boolean isBlocking = transport == PlainTransport.NETTY;
        return new PlainClient(
                () -> PlainSettings.client(server, transport), isBlocking ? blockingThreads : 1, isBlocking);
    }

    /** Starts the servers with default options, for the demo's comparisons. */
    static RunningRatis start(Subject subject, Path directory) throws InterruptedException {
        Schedule none = new Schedule(1, Duration.ofSeconds(1), Duration.ZERO, 2, List.of(), false, 0);
        return start(new BenchOptions(subject, Baseline.DEFAULT, none, Durability.SYNCED), directory);
    }

    /** Starts the servers, and waits until a leader responds. */
    static RunningRatis start(BenchOptions options, Path directory) throws InterruptedException {
        RunningRatis started = new RunningRatis(options, PlainProcesses.start(options, directory));
        try {
            started.awaitService();
            return started;
        } catch (BenchException | InterruptedException e) {
            started.close();
            throw e;
        }
    }

    private void awaitService() throws InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        // Until the ports are open, the Ratis client would log every attempt, over Netty with a stack trace.
        if (!servers.await(START_TIMEOUT, servers::areListening)) {
            throw new BenchException("the plain Ratis servers did not start in time: timeout=" + START_TIMEOUT);
        }
        CompletableFuture<Void> answered = CompletableFuture.runAsync(() -> clients.forEach(PlainClient::awaitLeader));
        if (!servers.await(Duration.ofNanos(deadline - System.nanoTime()), answered::isDone)) {
            throw new BenchException("timed out waiting for a plain Ratis leader: timeout=" + START_TIMEOUT);
        }
        try {
            answered.get();
        } catch (ExecutionException e) {
            throw new BenchException("the plain Ratis servers rejected the first request: " + e.getCause(), e);
        }
    }

    @Override
    public String name() {
        return "plain";
    }

    @Override
    public Map<String, String> settings() {
        NodeConfig config = servers.configs().get(0);
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("what", "Apache Ratis " + VersionInfo.getSoftwareInfoVersion());
        settings.put("durability", options.durability().label());
        settings.put("transport", options.baseline().transport().name());
        settings.put("tls", config.tls() == null ? "none" : "Ratis gRPC; mutual on all connections");
        settings.put(
                "client",
                (clients.size() == 1 ? "" : clients.size() + " times ")
                        + clients.get(0).description());
        var variants =
                servers.configs().stream().map(server -> server.variants().get(0));
        settings.put("variants", variants.toList().toString());
        settings.put("execution", "at commit, on the apply thread");
        settings.put("settings", options.baseline().settings().name().toLowerCase(Locale.ROOT));
        settings.putAll(PlainSettings.describe(options.baseline()
                .settings()
                .server(config, options.baseline().transport(), config.dataDirectory(), options.durability())));
        return settings;
    }

    @Override
    public int clients() {
        return clients.size();
    }

    @Override
    public CompletableFuture<Result> submit(int client, byte[] input) {
        long number = ++submitted;
        ByteBuffer id = ByteBuffer.allocate(CLIENT_ID_BYTES).putLong(0, RunningSystem.clientId(client));
        ByteString request = UnsafeByteOperations.unsafeWrap(id).concat(UnsafeByteOperations.unsafeWrap(input));
        return clients.get(client)
                .send(Message.valueOf(request))
                .thenApply(reply -> PlainResult.decode(
                        number, reply.getMessage().getContent().asReadOnlyByteBuffer()));
    }

    @Override
    public List<Long> serverProcesses() {
        return servers.ids();
    }

    @Override
    public int awaitLeader() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            for (int node = 0; node < options.subject().nodes(); node++) {
                GroupInfoReply info = ask(node);
                if (info != null && info.getRoleInfoProto().hasLeaderInfo()) {
                    return node;
                }
            }
            TimeUnit.MILLISECONDS.sleep(LEADER_POLL_MILLIS);
        }
        throw new BenchException("timed out waiting for a plain Ratis leader");
    }

    @Override
    public void kill(int server) throws InterruptedException {
        servers.kill(server);
    }

    @Override
    public void restart(int server) throws InterruptedException {
        servers.restart(server);
        long target = commitIndex(awaitLeader());
        if (!Polling.until(RECOVERY_TIMEOUT, POLL_MILLIS, () -> commitIndex(server) >= target)) {
            throw new BenchException("a restarted plain Ratis server did not catch up: node="
                    + servers.configs().get(server).node());
        }
    }

    /** The commit index that a server reports for itself, or -1 if it does not respond. */
    private long commitIndex(int node) {
        GroupInfoReply info = ask(node);
        if (info == null) {
            return -1;
        }
        String id = servers.configs().get(node).node();
        return info.getCommitInfos().stream()
                .filter(commit -> commit.getServer().getId().toStringUtf8().equals(id))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .findFirst()
                .orElse(-1);
    }

    private @Nullable GroupInfoReply ask(int node) {
        RaftPeerId id = RaftPeerId.valueOf(servers.configs().get(node).node());
        try {
            return observer.getGroupManagementApi(id).info(observer.getGroupId());
        } catch (IOException | RuntimeException e) {
            return null; // the server is down or starting; gRPC reports that with unchecked exceptions
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(observer);
        clients.forEach(PlainClient::close);
        servers.close();
    }
}

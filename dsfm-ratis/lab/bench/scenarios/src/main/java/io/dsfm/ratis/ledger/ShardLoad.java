package io.dsfm.ratis.ledger;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.dsfm.bench.ledger.proto.Account;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ShardedClient;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.proto.Calls;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.ShardHash;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.LongStream;

/** The client of {@link ShardHosts}. It sends the same load to every shard, and measures the CPU time of complete transfers. */
final class ShardLoad implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int DRAIN_POLL_MILLIS = 20;
    private static final int CENTS_MAX = 10_000;

    private final ShardHosts hosts;
    /** The load on each shard. */
    private final StrictLoad load;

    private final List<GroupClient> shards = new ArrayList<>();
    private final Function<byte[], CompletableFuture<Result>> router;
    private final Runnable disconnect;
    /** By shard. */
    private final List<long[]> accounts = new ArrayList<>();

    private final SplittableRandom seeds = new SplittableRandom(1);

    ShardLoad(ShardHosts hosts, boolean isSharded, StrictLoad load) {
        this.hosts = hosts;
        this.load = load;
        if (isSharded) {
            ShardedClient client = ShardedClient.connect(hosts.map(), this::configure);
            hosts.map().names().forEach(name -> shards.add(client.shard(name)));
            router = client::submit;
            disconnect = client::close;
        } else {
            NamedGroup group = hosts.map().shards().get(0);
            GroupClient client = GroupClient.connect(
                    configure(ClientOptions.builder(group.addresses())).build());
            shards.add(client);
            router = client::submit;
            disconnect = client::close;
        }
    }

    private ClientOptions.Builder configure(ClientOptions.Builder options) {
        return options.window(load.window()).deadline(TIMEOUT);
    }

    /** Waits until every shard is open. */
    void awaitOpen() {
        shards.forEach(shard -> shard.ready().join());
    }

    /** Opens this many accounts on each shard, rounded up to thousands. They get the first ids that hash to the shard. */
    void openAccounts(int count) {
        int calls = Requests.roundedUp(count) / Requests.ACCOUNTS_PER_OPEN;
        for (GroupClient shard : shards) {
            for (int call = 0; call < calls; call++) {
                response(shard.submit(Requests.TABLES.open()).join().reply());
            }
            int place = accounts.size();
            accounts.add(LongStream.iterate(1, id -> id + 1)
                    .filter(id -> ShardHash.ofInteger(id, shards.size()) == place)
                    .limit((long) calls * Requests.ACCOUNTS_PER_OPEN)
                    .toArray());
        }
    }

    /**
     * Starts and ends with empty outboxes, so the CPU time includes the credit and the reply handler of every counted transfer. The
     * backlog is the pending calls per shard when the client had its last reply.
     */
    Figures measure(boolean isAcross, Duration time) throws InterruptedException {
        long nodeNanos = hosts.cpuNanos();
        long clientNanos = ownCpuNanos();
        long startNanos = System.nanoTime();
        List<CompletableFuture<Long>> loads = new ArrayList<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            Sender sender = sender(shard, isAcross, seeds.split());
            loads.add(CompletableFuture.supplyAsync(() -> generate(sender, time), task -> Daemons.start("load", task)));
        }
        double transfers = loads.stream().mapToLong(CompletableFuture::join).sum();
        clientNanos = ownCpuNanos() - clientNanos;
        double backlog = isAcross ? pendingCalls() : 0;
        if (isAcross && !Polling.until(TIMEOUT, DRAIN_POLL_MILLIS, () -> pendingCalls() == 0)) {
            throw new IllegalStateException(
                    "the calls between the shards were not delivered: pending=" + pendingCalls());
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        nodeNanos = hosts.cpuNanos() - nodeNanos;
        return new Figures()
                .add("nodeMicros", nodeNanos / 1e3 / transfers)
                .add("clientMicros", clientNanos / 1e3 / transfers)
                .add(Figures.PER_SECOND, transfers / seconds)
                .add("backlog", backlog / shards.size());
    }

    private static long ownCpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private long generate(Sender sender, Duration time) {
        try {
            return load.apply(sender, time).sent();
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    /** Pays from a shard to itself, or to any of the others. */
    private Sender sender(int shard, boolean isAcross, SplittableRandom random) {
        long[] payers = accounts.get(shard);
        return () -> {
            int from = random.nextInt(payers.length);
            int to = (from + random.nextInt(1, payers.length)) % payers.length;
            long[] payees =
                    isAcross ? accounts.get((shard + random.nextInt(1, shards.size())) % shards.size()) : payers;
            return router.apply(Requests.TABLES.transfer(payers[from], payees[to], random.nextInt(1, CENTS_MAX)))
                    .thenAccept(result -> response(result.reply()));
        };
    }

    private long pendingCalls() {
        long pending = 0;
        for (byte[] response : queryAll("$Outbox")) {
            for (Calls.Pair pair : parse(Calls.Pairs.parser(), response).getPairsList()) {
                pending += pair.getPendingCalls() + pair.getUnresolvedCalls();
            }
        }
        return pending;
    }

    /** Throws unless the transfers have left the sum of all accounts as it was. */
    void requireConstantTotal() {
        long cents = queryAll("Total").stream()
                .mapToLong(response -> parse(Account.parser(), response).getCents())
                .sum();
        long opened = accounts.stream().mapToLong(ids -> ids.length).sum() * Requests.OPENING_CENTS;
        if (cents != opened) {
            throw new IllegalStateException("the total has changed: opened=" + opened + ", now=" + cents);
        }
    }

    private List<byte[]> queryAll(String method) {
        byte[] query = new Envelope(method, new byte[0]).encode();
        List<CompletableFuture<byte[]>> replies =
                shards.stream().map(shard -> shard.query(query)).toList();
        return replies.stream().map(reply -> response(reply.join())).toList();
    }

    private static byte[] response(byte[] encoded) {
        Reply reply = Reply.decode(ByteBuffer.wrap(encoded));
        if (reply.code() != null) {
            throw new IllegalStateException("a call was rejected: " + reply);
        }
        return reply.response();
    }

    private static <T> T parse(Parser<T> parser, byte[] bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a response is malformed", e);
        }
    }

    @Override
    public void close() {
        disconnect.run();
    }
}

package io.dsfm.export.soak;

import io.dsfm.export.system.proto.FeeLedgerProto;
import io.dsfm.export.system.proto.TransferReply;
import io.dsfm.export.system.proto.TransferRequest;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.service.client.ServiceCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends transfers between a fixed set of accounts at a steady rate, each with a new idempotency key, and sums up what the tables
 * must contain. It often replaces its client, and each new client repeats the last call of the one before.
 *
 * <p>Threading: one thread runs {@link #call}. Any thread may use {@link #stop} and {@link #acknowledged}.
 */
final class Load implements Callable<Map<String, Map<Long, Long>>> {

    static final int PER_SECOND = 200;

    private static final int ACCOUNTS = 2_000;
    private static final int BATCH_MAX = 200;
    private static final int CALLS_PER_CLIENT = 2_000;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final int ATTEMPTS = 5;

    /** Makes the stored results large enough for local snapshots. */
    private static final String MEMO = "m".repeat(60);

    private record Call(String key, TransferRequest request) {}

    private final ServiceCodec codec = ServiceCodec.of(FeeLedgerProto.class);
    private final Random random = new Random(1);
    private final Map<Long, Long> debits = new TreeMap<>();
    private final Map<Long, Long> credits = new TreeMap<>();
    private final List<String> addresses;
    private final Journal journal;
    private GroupClient client;
    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean isStopped;

    Load(List<String> addresses, Journal journal) {
        this.addresses = addresses;
        this.journal = journal;
        client = connect(addresses);
    }

    static GroupClient connect(List<String> addresses) {
        return GroupClient.connect(ClientOptions.builder(addresses.toArray(String[]::new))
                .deadline(Deployment.DEADLINE)
                .build());
    }

    /** Runs until it is stopped, and returns the cents that each account must have in each table. */
    @Override
    public Map<String, Map<Long, Long>> call() throws InterruptedException, ExecutionException {
        long startNanos = System.nanoTime();
        long nextReconnect = CALLS_PER_CLIENT;
        try {
            while (!isStopped) {
                Thread.sleep(PAUSE.toMillis());
                long due = Duration.ofNanos(System.nanoTime() - startNanos).toMillis() * PER_SECOND / 1_000;
                List<Call> batch = nextBatch(Math.min(due - acknowledged(), BATCH_MAX));
                List<Result> results = send(batch);
                acknowledged.addAndGet(batch.size());
                if (acknowledged() >= nextReconnect) {
                    nextReconnect += CALLS_PER_CLIENT;
                    reconnect();
                    repeat(batch.get(0), results.get(0));
                }
            }
        } finally {
            client.close();
        }
        return Map.of(DelayedLedger.DEBITS, debits, DelayedLedger.CREDITS, credits);
    }

    void stop() {
        isStopped = true;
    }

    long acknowledged() {
        return acknowledged.get();
    }

    /** The amounts are random, so that a lost call and a repeated one do not cancel out. */
    private List<Call> nextBatch(long size) {
        List<Call> batch = new ArrayList<>();
        while (batch.size() < size) {
            TransferRequest request = TransferRequest.newBuilder()
                    .setFrom(random.nextInt(ACCOUNTS))
                    .setTo(random.nextInt(ACCOUNTS))
                    .setCents(random.nextInt(1, Integer.MAX_VALUE))
                    .setMemo(MEMO)
                    .build();
            debits.merge(request.getFrom(), request.getCents(), Long::sum);
            credits.merge(request.getTo(), request.getCents(), Long::sum);
            batch.add(new Call("call-" + (acknowledged() + batch.size()), request));
        }
        return batch;
    }

    private void repeat(Call call, Result first) throws InterruptedException, ExecutionException {
        long sequence = send(List.of(call)).get(0).sequence();
        if (sequence != first.sequence()) {
            journal.fail("a retry was executed again: key=" + call.key() + ", first=" + first.sequence() + ", second="
                    + sequence);
        }
    }

    private List<Result> send(List<Call> batch) throws InterruptedException, ExecutionException {
        for (int attempt = 1; ; attempt++) {
            try {
                return sendOnce(batch);
            } catch (ExecutionException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                journal.note("retrying calls with a new client: " + e.getCause());
                reconnect();
            }
        }
    }

    private List<Result> sendOnce(List<Call> batch) throws InterruptedException, ExecutionException {
        List<CompletableFuture<Result>> pending = new ArrayList<>();
        for (Call call : batch) {
            pending.add(client.submit(
                    codec.encode("Transfer", call.request()), SubmitOptions.DEFAULT.withIdempotencyKey(call.key())));
        }
        List<Result> results = new ArrayList<>();
        for (CompletableFuture<Result> future : pending) {
            Result result = future.get();
            codec.reply(result.reply(), TransferReply.class); // throws if the call was rejected
            results.add(result);
        }
        return results;
    }

    private void reconnect() {
        client.close();
        client = connect(addresses);
    }
}

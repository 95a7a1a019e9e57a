package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.harness.load.Pace;
import io.dsfm.ratis.harness.load.StallRecorder;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends paced transfers to the sample ledger in one session, and checks every reply against a model. A lost or repeated
 * transfer would show in the sequence numbers and in the balances.
 *
 * <p>Threading: one thread calls {@link #transfer}, and the others read its findings after it has returned. Any thread
 * may call {@link #stop} and use {@link #stalls}.
 */
final class LedgerLoad {

    static final long OPENING_CENTS = 1_000_000_000;

    private static final int QUERIES_IN_FLIGHT = 500;

    final StallRecorder stalls = new StallRecorder(System.nanoTime());
    /** The longest wait among the transfers of the first 100 ms after each version change. */
    final List<Long> switchWaitNanos = new ArrayList<>();

    private final GroupClient client;
    private final int window;
    private final int perSecond;
    /** By account id, which starts at 1. */
    private final long[] cents;
    /** The field that version 2 adds, by account id. */
    private final long[] changes;

    private volatile boolean isStopped;
    private long sequence;
    private long transfers;
    private boolean isSecondVersion;
    private int leftAtSwitch;

    private record Answer(Result result, long waitNanos) {}

    private record Transfer(int from, int to, long cents, CompletableFuture<Answer> answer) {}

    LedgerLoad(GroupClient client, int window, int accounts, int perSecond) {
        this.perSecond = perSecond;
        this.client = client;
        this.window = window;
        this.cents = new long[accounts + 1];
        this.changes = new long[accounts + 1];
    }

    /** Encodes a request whose fields are numbers, from field 1 on. */
    static byte[] request(String method, long... values) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < values.length; i++) {
            message.mergeVarintField(i + 1, Math.toIntExact(values[i]));
        }
        return new Envelope(method, message.build().toByteArray()).encode();
    }

    /** Returns a numeric field of a successful reply. */
    static long field(byte[] bytes, int number) {
        Reply reply = Reply.decode(ByteBuffer.wrap(bytes));
        if (reply.code() != null) {
            throw new AssertionError("rejected: " + reply.code() + ", " + reply.message());
        }
        try {
            List<Long> values =
                    UnknownFieldSet.parseFrom(reply.response()).getField(number).getVarintList();
            return values.isEmpty() ? 0 : values.get(0);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static void requireEqual(String what, long actual, long expected) {
        if (actual != expected) {
            throw new AssertionError(what + ": found=" + actual + ", expected=" + expected);
        }
    }

    void openAccounts() {
        Queue<CompletableFuture<Result>> inFlight = new ArrayDeque<>();
        for (int id = 1; id < cents.length; id++) {
            inFlight.add(client.submit(request("Open", id, OPENING_CENTS)));
            while (inFlight.size() >= (id == cents.length - 1 ? 1 : window)) {
                Result result = inFlight.remove().join();
                requireEqual("opening balance", field(result.reply(), 2), OPENING_CENTS);
                sequence = result.sequence();
            }
        }
        Arrays.fill(cents, 1, cents.length, OPENING_CENTS);
    }

    /** Sends transfers until {@link #stop}, and returns how many were executed per second. */
    double transfer() {
        Random random = new Random(1);
        Queue<Transfer> inFlight = new ArrayDeque<>();
        long startNanos = System.nanoTime();
        Pace pace = Pace.fixed(perSecond, startNanos);
        stalls.endPeriod(startNanos);
        while (!isStopped) {
            long dueNanos = pace.next(System.nanoTime());
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            int from = 1 + random.nextInt(cents.length - 1);
            int to = 1 + (from + random.nextInt(cents.length - 2)) % (cents.length - 1);
            long amount = 1L + random.nextInt(100);
            inFlight.add(new Transfer(
                    from,
                    to,
                    amount,
                    client.submit(request("Transfer", from, to, amount)).thenApply(result -> {
                        long nowNanos = System.nanoTime();
                        stalls.record(dueNanos, nowNanos, true);
                        return new Answer(result, nowNanos - dueNanos);
                    })));
            while (inFlight.size() >= window
                    || !inFlight.isEmpty() && inFlight.element().answer.isDone()) {
                check(inFlight.remove());
            }
        }
        inFlight.forEach(this::check);
        return transfers * 1e9 / (System.nanoTime() - startNanos);
    }

    void stop() {
        isStopped = true;
    }

    private void check(Transfer transfer) {
        Answer answer = transfer.answer.join();
        byte[] reply = answer.result.reply();
        transfers++;
        requireEqual("sequence", answer.result.sequence(), ++sequence);
        cents[transfer.from] -= transfer.cents;
        cents[transfer.to] += transfer.cents;
        requireEqual("remaining cents", field(reply, 1), cents[transfer.from]);

        long counted = field(reply, 2);
        if (isSecondVersion != (counted != 0)) {
            isSecondVersion = !isSecondVersion;
            leftAtSwitch = perSecond / 10;
            switchWaitNanos.add(0L);
        }
        if (leftAtSwitch-- > 0) {
            int last = switchWaitNanos.size() - 1;
            switchWaitNanos.set(last, Math.max(switchWaitNanos.get(last), answer.waitNanos));
        }
        if (isSecondVersion) {
            changes[transfer.to]++;
            requireEqual("changes", counted, ++changes[transfer.from]);
        }
    }

    long transfers() {
        return transfers;
    }

    /** Compares every account with the model, and returns the sum of the balances. Version 2 must be active. */
    long audit() {
        long sum = 0;
        for (int first = 1; first < cents.length; first += QUERIES_IN_FLIGHT) {
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            for (int id = first; id < Math.min(cents.length, first + QUERIES_IN_FLIGHT); id++) {
                answers.add(client.query(request("GetAccount", id)));
            }
            int id = first;
            for (CompletableFuture<byte[]> answer : answers) {
                long balance = field(answer.join(), 2);
                requireEqual("balance of account " + id, balance, cents[id]);
                requireEqual("changes of account " + id, field(answer.join(), 3), changes[id]);
                sum += balance;
                id++;
            }
        }
        assertThat(transfers).isPositive();
        return sum;
    }
}

package io.dsfm.ratis.peers;

import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.peers.CountingStateMachine.State;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Generates the requests and tallies their outcomes, to check them against the servers' final state. */
final class Ledger {

    /** One request in this many always does the work, so that the JIT compiler does not treat it as dead code. */
    private static final int WORK_WHILE_SKIPPING = 1_000;

    private final AtomicLong submitted = new AtomicLong();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder sumOfCounts = new LongAdder();
    private final LongAccumulator highestCount = new LongAccumulator(Math::max, 0);
    private volatile @Nullable Throwable lastFailure;
    private volatile boolean skipsWork;
    private volatile int laggingNode = Lag.NO_NODE;

    /** Sets whether almost all following requests skip the service's {@link Work}. */
    void skipWork(boolean skips) {
        skipsWork = skips;
    }

    /** Makes one node execute the following requests late, or none for {@link Lag#NO_NODE}. */
    void lag(int node) {
        laggingNode = node;
    }

    CompletableFuture<byte[]> send(ClusterClient client) {
        return send(request -> client.submit(request));
    }

    CompletableFuture<byte[]> send(ClusterClient client, Duration deadline) {
        return send(request -> client.submit(request, deadline));
    }

    private CompletableFuture<byte[]> send(Function<byte[], CompletableFuture<byte[]>> submit) {
        byte[] request = nextRequest();
        return Sender.catching(() -> submit.apply(request)).whenComplete((output, failure) -> {
            if (failure == null) {
                acknowledge(output);
            } else {
                lastFailure = failure;
                unknown.increment();
            }
        });
    }

    /** Returns a unique request. */
    private byte[] nextRequest() {
        long number = submitted.incrementAndGet();
        ByteBuffer request = ByteBuffer.allocate(CountingStateMachine.REQUEST_LENGTH);
        while (request.hasRemaining()) {
            request.putLong(number * 0x9E3779B97F4A7C15L + request.position());
        }
        if (skipsWork && number % WORK_WHILE_SKIPPING != 0) {
            request.putLong(0, Work.SKIP);
        }
        int lagging = laggingNode;
        if (lagging != Lag.NO_NODE) {
            Lag.mark(request, lagging);
        }
        return request.array();
    }

    private void acknowledge(byte[] output) {
        if (output.length != CountingStateMachine.OUTPUT_LENGTH) {
            throw new IllegalArgumentException("output has the wrong length: bytes=" + output.length);
        }
        long count = State.fromBytes(output).count();
        sumOfCounts.add(count);
        highestCount.accumulate(count);
        acknowledged.increment();
    }

    long acknowledged() {
        return acknowledged.sum();
    }

    /** The highest count in any answer so far. */
    long highestCount() {
        return highestCount.get();
    }

    long unknown() {
        return unknown.sum();
    }

    @Nullable
    Throwable lastFailure() {
        return lastFailure;
    }

    private long outstanding() {
        return submitted.get() - acknowledged() - unknown();
    }

    /** Waits until no request is in flight, or the timeout expires. */
    void drain(Duration timeout) throws InterruptedException {
        Polling.until(timeout, 10, () -> outstanding() <= 0);
    }

    /** Waits until the servers agree, and checks their state. Returns "ok", or a description of the violation. */
    String verify(ServerCluster servers) throws Exception {
        List<State> states = servers.states();
        for (int i = 0; i < 200 && !agree(states); i++) {
            Thread.sleep(100);
            states = servers.states();
        }
        long count = states.get(0).count();
        long acked = acknowledged();
        if (!agree(states)) {
            return "the servers differ: " + states;
        }
        if (outstanding() > 0) {
            return outstanding() + " requests unanswered";
        }
        if (count < acked || count > acked + unknown()) {
            return "count " + count + " with " + acked + " acknowledged and " + unknown() + " unknown";
        }
        if (highestCount.get() > count) {
            return "count " + highestCount.get() + " was acknowledged, the servers have " + count;
        }
        if (unknown() == 0 && sumOfCounts.sum() != acked * (acked + 1) / 2) {
            return "outputs are not 1 to " + acked + " each once";
        }
        return "ok";
    }

    private static boolean agree(List<State> states) {
        return states.stream().distinct().count() == 1;
    }
}

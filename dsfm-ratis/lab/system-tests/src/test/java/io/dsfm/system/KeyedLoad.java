package io.dsfm.system;

import io.dsfm.system.LedgerCaller.OverJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Calls the API ports of all nodes, and records every reply in a {@link TransferBook}. Each caller repeats one round: a
 * new transfer with a key, a query of the payer's balance on the next node, and a retry of a random earlier transfer on
 * the third. A call that fails moves on to the next node.
 */
final class KeyedLoad implements AutoCloseable {

    private static final int CALLERS = 6;
    private static final int ROUNDS_PER_STEP = 40;
    private static final int PAUSE_MILLIS = 100;
    /** A starting node needs the processors, and takes longer than all other steps together. */
    private static final int PAUSE_DURING_START_MILLIS = 500;

    private final LedgerProject project;
    private final TransferBook book;
    private final List<OverJson> ports;
    private final AtomicLong lastNumber = new AtomicLong();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> callers = new ArrayList<>();
    private volatile boolean isFinished;
    private volatile int pauseMillis = PAUSE_MILLIS;

    interface Step {
        void run() throws Exception;
    }

    private interface Call<T> {
        T on(OverJson port) throws IOException, InterruptedException;
    }

    KeyedLoad(LedgerProject project, TransferBook book) {
        this.project = project;
        this.book = book;
        ports = project.apiPorts().stream().map(OverJson::new).toList();
        for (int i = 0; i < CALLERS; i++) {
            Random random = new Random(i);
            callers.add(threads.submit(() -> callUntilFinished(random)));
        }
    }

    /** Waits for some more rounds, and throws if a caller has failed. */
    void awaitProgress() throws Exception {
        long goal = lastNumber.get() + ROUNDS_PER_STEP;
        project.await("the load has reached transfer " + goal, () -> {
            for (Future<?> caller : callers) {
                if (caller.isDone()) {
                    caller.get();
                }
            }
            return lastNumber.get() >= goal;
        });
    }

    /** Waits until every running node is serving, and calls less often meanwhile. */
    void awaitServing() throws Exception {
        throttleDuring(project::awaitServing);
    }

    /** Runs a step that needs the processors, and calls less often meanwhile. */
    void throttleDuring(Step step) throws Exception {
        pauseMillis = PAUSE_DURING_START_MILLIS;
        step.run();
        pauseMillis = PAUSE_MILLIS;
    }

    /** Lets the callers end their rounds, and then retries every transfer once more. */
    void finish() throws Exception {
        isFinished = true;
        for (Future<?> caller : callers) {
            caller.get();
        }
        AtomicLong left = new AtomicLong(lastNumber.get());
        Callable<Void> retry = () -> {
            for (long number = left.getAndDecrement(); number > 0; number = left.getAndDecrement()) {
                transfer(number, number);
            }
            return null;
        };
        for (Future<Void> caller : threads.invokeAll(Collections.nCopies(CALLERS, retry))) {
            caller.get();
        }
        System.out.println(lastNumber + " transfers and queries, " + book.repeats() + " retries");
    }

    private Void callUntilFinished(Random random) throws InterruptedException {
        while (!isFinished) {
            long number = lastNumber.incrementAndGet();
            transfer(number, number);
            book.addRead(
                    number,
                    call(
                            number + 1,
                            port -> port.balance(TransferBook.transfer(number).from())));
            transfer(1 + random.nextLong(number), number + 2);
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        }
        return null;
    }

    private void transfer(long number, long turn) throws InterruptedException {
        book.add(number, call(turn, port -> port.call(TransferBook.transfer(number), TransferBook.key(number))));
    }

    private <T> T call(long firstTurn, Call<T> call) throws InterruptedException {
        long startNanos = System.nanoTime();
        for (long turn = firstTurn; ; turn++) {
            try {
                return call.on(ports.get((int) (turn % ports.size())));
            } catch (IOException e) {
                if (System.nanoTime() - startNanos > LedgerProject.TIMEOUT.toNanos()) {
                    throw new AssertionError("a call keeps failing", e);
                }
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

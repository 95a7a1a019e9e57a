package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.system.LedgerCaller.OverGrpc;
import io.dsfm.system.LedgerCaller.OverJson;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sends a range of transfers through load balancers, and kills and restarts one node on the way.
 *
 * <ol>
 *   <li>Callers send the transfers with keys, half by gRPC and half as JSON. They retry every failure, and also repeat
 *       earlier transfers that succeeded.
 *   <li>After a quarter of the transfers, the load balancers start to drop the victim's replies.
 *   <li>Once each protocol has lost a reply, the victim is killed. The kill thus always hits calls in flight.
 * </ol>
 *
 * <p>Meanwhile two more callers go straight to a surviving node, without keys or retries, and must see no error.
 */
final class KillRound implements AutoCloseable {

    private static final int CALLERS_PER_PROTOCOL = 64;
    private static final int TRANSFERS_PER_REPEAT = 8;
    /** Numbers the transfers without a key, above all others. */
    private static final AtomicLong UNKEYED = new AtomicLong(100_000);

    private record Route(RoundRobinProxy proxy, LedgerCaller caller, LongAdder failures) {}

    private final LedgerProject project;
    private final TransferBook book;
    private final int victim;
    private final long last;
    private final long killAt;
    private final AtomicLong next;
    private final List<Route> routes;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletionService<Void> tasks = new ExecutorCompletionService<>(threads);
    private final CompletableFuture<Void> killIsDue = new CompletableFuture<>();
    private volatile boolean isKilled;
    private int running;

    /** Prepares the transfers with the numbers {@code first} to {@code last}. */
    KillRound(LedgerProject project, TransferBook book, int victim, long first, long last) throws IOException {
        this.project = project;
        this.book = book;
        this.victim = victim;
        this.last = last;
        this.killAt = first + (last - first) / 4;
        this.next = new AtomicLong(first);
        RoundRobinProxy grpc = new RoundRobinProxy(project.apiPorts());
        RoundRobinProxy json = new RoundRobinProxy(project.apiPorts());
        routes = List.of(
                new Route(grpc, new OverGrpc(grpc.port(), LedgerProject.NODES.size()), new LongAdder()),
                new Route(json, new OverJson(json.port()), new LongAdder()));
    }

    /** Returns when every transfer has a reply, and the victim is serving again. */
    void run() throws Exception {
        int survivor = project.apiPort(victim % LedgerProject.NODES.size() + 1);
        start(this::killAndRestart);
        start(() -> sendWithoutKeys(new OverGrpc(survivor, 1)));
        start(() -> sendWithoutKeys(new OverJson(survivor)));
        for (int i = 0; i < CALLERS_PER_PROTOCOL; i++) {
            routes.forEach(route -> start(() -> sendWithKeys(route)));
        }
        for (; running > 0; running--) {
            tasks.take().get();
        }
        List<Long> failures = routes.stream().map(route -> route.failures.sum()).toList();
        System.out.println("killed n" + victim + "; failed attempts by gRPC and JSON: " + failures);
        assertThat(failures).as("calls that the kill hit").doesNotContain(0L);
        project.awaitServing();
    }

    private void start(Callable<Void> task) {
        tasks.submit(task);
        running++;
    }

    private boolean isOver() {
        return isKilled && next.get() > last;
    }

    private Void killAndRestart() throws Exception {
        killIsDue.get();
        CompletableFuture.allOf(routes.stream()
                        .map(route -> route.proxy.dropReplies(project.apiPort(victim)))
                        .toArray(CompletableFuture<?>[]::new))
                .get(LedgerProject.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        project.kill(victim);
        routes.forEach(route -> route.proxy.reset(project.apiPort(victim)));
        isKilled = true;
        project.start(victim);
        return null;
    }

    private Void sendWithKeys(Route route) throws InterruptedException {
        while (!isOver()) {
            long number = next.getAndIncrement();
            if (number == killAt) {
                killIsDue.complete(null);
            }
            if (number <= last) {
                send(route, number);
            }
            if (number > last || number % TRANSFERS_PER_REPEAT == 0) {
                // Usually an old transfer, but sometimes one that another caller has in flight.
                send(route, 1 + ThreadLocalRandom.current().nextLong(Math.min(number, last)));
                send(route, Math.min(number + 1, last));
            }
        }
        return null;
    }

    private void send(Route route, long number) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                book.add(number, route.caller.call(TransferBook.transfer(number), TransferBook.key(number)));
                return;
            } catch (IOException e) {
                route.failures.increment();
                if (System.nanoTime() - startNanos > LedgerProject.TIMEOUT.toNanos()) {
                    throw new AssertionError("transfer " + number + " keeps failing", e);
                }
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
    }

    private Void sendWithoutKeys(LedgerCaller caller) throws IOException, InterruptedException {
        try (caller) {
            while (!isOver()) {
                long number = UNKEYED.incrementAndGet();
                book.add(number, caller.call(TransferBook.transfer(number), null));
            }
        }
        return null;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        for (Route route : routes) {
            route.caller.close();
            route.proxy.close();
        }
    }
}

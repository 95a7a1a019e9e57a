package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.faults.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * A load of costly calls beside the usual one.
 *
 * <p>Threading: any thread, and one of its own.
 */
final class HeavyLoad {

    /** So the group's capacity is 20 calls per second, which is independent of this machine. */
    static final Duration OVERLOAD_CALL = Duration.ofMillis(50);

    static final Duration BULK_CALL = Duration.ofMillis(10);

    private static final Duration DEADLINE = Duration.ofSeconds(1);
    private static final int OVERLOAD_CLIENTS = 4;

    private final Clients clients;
    private final AtomicLong answered = new AtomicLong();
    private volatile boolean isStopped;

    private HeavyLoad(Clients clients) {
        this.clients = clients;
    }

    /** Offers a multiple of the capacity, however few calls are answered. */
    static HeavyLoad overload(Clients clients, int times) {
        HeavyLoad load = new HeavyLoad(clients);
        Threads.start(() -> load.offer(times));
        return load;
    }

    /** Keeps this many calls of one client in flight. */
    static HeavyLoad bulk(Clients clients, int window) {
        HeavyLoad load = new HeavyLoad(clients);
        Threads.start(() -> load.fill(window));
        return load;
    }

    private void offer(int times) {
        List<GroupClient> senders =
                Stream.generate(clients::newClient).limit(OVERLOAD_CLIENTS).toList();
        SubmitOptions options = SubmitOptions.DEFAULT.withDeadline(DEADLINE);
        long startMillis = Patience.paceMillis();
        for (int sent = 0; !isStopped; Patience.pace(OVERLOAD_CALL)) {
            long due = (Patience.paceMillis() - startMillis) * times / OVERLOAD_CALL.toMillis();
            for (; sent < due; sent++) {
                clients.write(senders.get(sent % OVERLOAD_CLIENTS), Call.COSTLY, options)
                        .thenRun(answered::incrementAndGet);
            }
        }
    }

    private void fill(int window) {
        GroupClient client = clients.newClient();
        Semaphore room = new Semaphore(window);
        for (; !isStopped; Patience.pace(OVERLOAD_CALL)) {
            for (int left = room.drainPermits(); left > 0; left--) {
                clients.write(client, Call.COSTLY).whenComplete((result, failure) -> room.release());
            }
        }
    }

    /** How many calls of an overload have been answered within their deadline. */
    long answered() {
        return answered.get();
    }

    void stop() {
        isStopped = true;
    }
}

package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.peer.MemoryLinks;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;

/**
 * Gives every path between two endpoints a delay, jitter and a limited bandwidth. Each path keeps its order.
 *
 * <p>Threading: any thread, and one of its own. It uses the links' lock.
 */
final class LongLinks implements AutoCloseable {

    /** 40 Mbit/s. */
    private static final long NANOS_PER_BYTE = 200;

    private record Sent(Message message, long dueNanos) {}

    private final MemoryLinks links;
    private final Random random;
    private final Map<List<String>, ArrayDeque<Sent>> paths = new HashMap<>();
    private final ScheduledThreadPoolExecutor clock = new ScheduledThreadPoolExecutor(1, new DiscardPolicy());

    /** The least time that a message takes. Jitter adds up to half of it. */
    volatile Duration delay = Duration.ZERO;

    LongLinks(MemoryLinks links, long seed) {
        this.links = links;
        this.random = new Random(seed);
    }

    /** Call it with the links' lock. */
    void send(Message message) {
        ArrayDeque<Sent> path =
                paths.computeIfAbsent(List.of(message.from(), message.to()), unused -> new ArrayDeque<>());
        long delayNanos = delay.toNanos();
        if (delayNanos == 0 && path.isEmpty()) {
            links.pass(message);
            return;
        }
        long nowNanos = System.nanoTime();
        long earliestNanos = nowNanos + delayNanos + random.nextLong(delayNanos / 2 + 1);
        long transferNanos = delayNanos == 0 ? 0 : sizeBytes(message) * NANOS_PER_BYTE;
        long dueNanos = Math.max(
                        earliestNanos,
                        path.isEmpty() ? nowNanos : path.getLast().dueNanos())
                + transferNanos;
        path.add(new Sent(message, dueNanos));
        var unused = clock.schedule(() -> deliverNext(path), dueNanos - nowNanos, TimeUnit.NANOSECONDS);
    }

    private static int sizeBytes(Message message) {
        if (message.type() == null || message.part() != MemoryLinks.Part.REPLY) {
            return message.body().length;
        }
        return message.answer() == null ? 0 : message.answer().length;
    }

    private void deliverNext(ArrayDeque<Sent> path) {
        synchronized (links) {
            links.pass(path.remove().message());
        }
    }

    @Override
    public void close() {
        delay = Duration.ZERO;
        clock.shutdown();
    }
}

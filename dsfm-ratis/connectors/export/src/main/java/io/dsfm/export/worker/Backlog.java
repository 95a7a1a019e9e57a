package io.dsfm.export.worker;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.Message;
import io.dsfm.export.ExportStatus;
import io.dsfm.export.Position;
import io.dsfm.ratis.stream.StreamResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished events, and which of them is attempted next. Finished events take no memory.
 *
 * <p>Threading: thread-safe.
 */
final class Backlog {

    static final Duration LEASE = Duration.ofSeconds(4);
    static final Position START = new Position("", 0, Position.UNKNOWN_DIGEST);

    private static final int EVENTS_MAX = 10_000;
    private static final long BYTES_MAX = 32 << 20;

    /** All unfinished tasks, in the order of their events. */
    private final Set<Task> pending = new LinkedHashSet<>();
    /** The tasks that are ready for their first attempt. */
    private final Queue<Task> fresh = new ArrayDeque<>();
    /** The failed tasks whose backoff has ended. */
    private final Queue<Task> due = new ArrayDeque<>();
    /** Has the call key of each task that may be attempted, and the later tasks that wait for it to finish. */
    private final Map<String, Deque<Task>> waiting = new HashMap<>();
    /** Retries get half of the slots, so that calls that always time out leave room for new events. */
    private final int retryingMax;

    private Position head = START;
    private long bytes;
    private int running;
    private int retrying;
    private long leaseEndNanos = System.nanoTime();
    private boolean isDraining;
    private long finished;
    private long rejected;
    private long failures;

    /** One event. Between {@link #take} and the end of the attempt, only the attempt's thread writes to it. */
    static final class Task {
        /** The answer's idempotency key, which belongs to this one event. */
        final String key;
        /** What the outside system sees: a business key, which other events may share, or else {@link #key}. */
        final String callKey;

        final Message event;
        final Instant time;
        final int bytes;
        /** Replaced by its answer once it has succeeded. */
        Callable<byte @Nullable []> call;
        /** The position before the event's result. */
        Position before = START;
        /** The number of events that were read before this one. */
        long number;

        int failures;
        String problem = "";

        Task(String key, String callKey, StreamResult result, Message event, Callable<byte @Nullable []> call) {
            this.key = key;
            this.callKey = callKey;
            this.time = Instant.EPOCH.plusNanos(result.timestampNanos());
            this.event = event;
            this.bytes = event.getSerializedSize();
            this.call = call;
        }

        @Override
        public String toString() {
            return "sequence=" + (before.sequence() + 1) + ", key=" + callKey;
        }
    }

    Backlog(int concurrency) {
        retryingMax = Math.max(1, concurrency / 2);
    }

    /** Forgets all events. Attempts that still run are not retried. */
    synchronized void reset(Position position) {
        List.of(pending, fresh, due).forEach(Collection::clear);
        waiting.clear();
        bytes = 0;
        head = position;
    }

    /**
     * Adds the unfinished events of the next result. A repeat of an event that still waits for its turn is finished immediately,
     * because that event's call will come after both. A failing request that a timer repeats would otherwise fill the backlog.
     */
    synchronized void add(Position result, List<Task> tasks) {
        for (Task task : tasks) {
            Deque<Task> sameKey = waiting.get(task.callKey);
            if (sameKey != null && !sameKey.isEmpty() && sameKey.getLast().event.equals(task.event)) {
                finished++;
                continue;
            }
            task.before = new Position(result.groupId(), result.sequence() - 1, head.chainDigest());
            pending.add(task);
            bytes += task.bytes;
            if (sameKey == null) {
                waiting.put(task.callKey, new ArrayDeque<>(0));
                fresh.add(task);
                notify();
            } else {
                sameKey.add(task);
            }
        }
        head = result;
    }

    /** Returns the last result that was read. */
    synchronized Position head() {
        return head;
    }

    synchronized List<Task> pending() {
        return List.copyOf(pending);
    }

    synchronized boolean isFull() {
        return pending.size() >= EVENTS_MAX || bytes >= BYTES_MAX;
    }

    /** Lets attempts start until this time. */
    synchronized void onLease(long endNanos) {
        leaseEndNanos = endNanos;
        notifyAll();
    }

    /** Waits for a task that may start: a due retry while those have a slot left, or else the oldest new event. */
    synchronized Task take() throws InterruptedException {
        while (true) {
            boolean isRetry = retrying < retryingMax && !due.isEmpty();
            Queue<Task> next = isRetry ? due : fresh;
            boolean mayStart = !isDraining && leaseEndNanos - System.nanoTime() > 0;
            if (mayStart && !next.isEmpty()) {
                running++;
                if (isRetry) {
                    retrying++;
                }
                return next.remove();
            }
            wait();
        }
    }

    synchronized void onFinished(Task task, boolean isAccepted) {
        endAttempt(task);
        if (pending.remove(task)) {
            bytes -= task.bytes;
            admitNext(task.callKey);
        }
        finished++;
        if (!isAccepted) {
            rejected++;
        }
    }

    private void admitNext(String callKey) {
        Task next = waiting.get(callKey).poll();
        if (next == null) {
            waiting.remove(callKey);
        } else {
            fresh.add(next);
            notify();
        }
    }

    synchronized void onFailed(Task task, Throwable cause) {
        endAttempt(task);
        failures++;
        task.failures++;
        task.problem = task + ", attempts=" + task.failures + ", cause=" + cause;
    }

    synchronized void retry(Task task) {
        if (pending.contains(task)) {
            due.add(task);
            notify();
        }
    }

    private void endAttempt(Task task) {
        running--;
        if (task.failures > 0) {
            retrying--;
        }
        if (isDraining) {
            notifyAll();
        }
    }

    /** Starts no more attempts, and waits for the running ones. */
    synchronized void drain(Duration timeout) {
        isDraining = true;
        long endNanos = System.nanoTime() + timeout.toNanos();
        try {
            while (running > 0 && endNanos - System.nanoTime() > 0) {
                NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized WorkerStatus status(ExportStatus stream) {
        Task first = pending.isEmpty() ? null : pending.iterator().next();
        long sequence = (first == null ? head : first.before).sequence();
        Duration age = first == null ? Duration.ZERO : Duration.between(first.time, Instant.now());
        var failing = pending.stream().filter(task -> task.failures > 0).findFirst();
        String problem = failing.map(task -> task.problem).orElse("");
        return new WorkerStatus(stream, sequence, pending.size(), age, finished, rejected, failures, problem);
    }
}

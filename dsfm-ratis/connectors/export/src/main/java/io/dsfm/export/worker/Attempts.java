package io.dsfm.export.worker;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.RefusedException.Reason;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.service.wire.Reply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls of a {@link Backlog}, and submits their answers.
 *
 * <p>Threading: each slot has a thread, which waits for the call on another thread, so that it can abandon the call.
 */
final class Attempts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final Set<Reason> FINAL_REFUSALS = Set.of(Reason.KEY_REUSED, Reason.TOO_LARGE, Reason.INVALID);
    private static final long BACKOFF_MILLIS_FIRST = 100;
    /** Enough to exceed the longest backoff, which is below a day, and too few to overflow. */
    private static final int DOUBLINGS_MAX = 20;
    /** Jitter shortens a backoff by up to one part in this many. */
    private static final int JITTER_DIVISOR = 4;

    /** Bounds the calls that ignore their interrupt. Any further one keeps its slot until it returns. */
    private static final int ABANDONED_MAX = 256;

    private final Backlog backlog;
    private final StreamOptions group;
    private final int slots;
    private final Duration timeout;
    private final Duration backoff;
    private final Semaphore abandoned = new Semaphore(ABANDONED_MAX);
    private final ExecutorService threads = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "dsfm-worker");
        thread.setDaemon(true);
        return thread;
    });
    private @Nullable GroupClient client;

    Attempts(Backlog backlog, StreamOptions group, int slots, Duration timeout, Duration backoff) {
        this.backlog = backlog;
        this.group = group;
        this.slots = slots;
        this.timeout = timeout;
        this.backoff = backoff;
    }

    void start() {
        for (int i = 0; i < slots; i++) {
            var unused = threads.submit(() -> {
                while (!threads.isShutdown()) {
                    attempt(backlog.take());
                }
                return null;
            });
        }
    }

    private void attempt(Backlog.Task task) {
        try {
            byte[] answer = call(task);
            task.call = () -> answer; // if the submission fails, its retry does not repeat the call
            String rejection = answer == null ? null : submit(task, answer);
            if (rejection != null) {
                LOG.warn("the answer was rejected, and is not retried: {}, cause={}", task, rejection);
            }
            backlog.onFinished(task, rejection == null);
        } catch (Exception | OutOfMemoryError e) { // the latter if no thread can be created
            backlog.onFailed(task, e instanceof ExecutionException ? e.getCause() : e);
            boolean isWarningDue = Integer.bitCount(task.failures) == 1; // after 1, 2, 4, 8, ... failures
            if (isWarningDue && !threads.isShutdown()) {
                LOG.warn("the attempt failed, retrying: {}", task.problem);
            }
            CompletableFuture.delayedExecutor(backoffMillis(task.failures), MILLISECONDS, Runnable::run)
                    .execute(() -> backlog.retry(task));
        }
    }

    private long backoffMillis(int failures) {
        int doublings = Math.min(failures - 1, DOUBLINGS_MAX);
        long millis = Math.min(backoff.toMillis(), BACKOFF_MILLIS_FIRST << doublings);
        return millis - ThreadLocalRandom.current().nextLong(millis / JITTER_DIVISOR + 1);
    }

    private byte @Nullable [] call(Backlog.Task task) throws Exception {
        var call = new FutureTask<>(task.call);
        CompletableFuture<Void> returned = CompletableFuture.runAsync(call, threads);
        try {
            return call.get(timeout.toMillis(), MILLISECONDS);
        } catch (TimeoutException e) {
            call.cancel(true);
            if (abandoned.tryAcquire()) {
                var unused = returned.thenRun(abandoned::release);
            } else {
                returned.get();
            }
            throw new TimeoutException("the call timed out: timeoutMillis=" + timeout.toMillis());
        }
    }

    /** Returns why the answer was rejected, or null. It waits for the commit, because the position moves next. */
    private @Nullable String submit(Backlog.Task task, byte[] answer) throws Exception {
        GroupClient used = client(task.before.groupId());
        try {
            var result = used.submit(answer, new SubmitOptions(Release.COMMITTED, null, task.key, ""));
            Reply reply = Reply.decode(ByteBuffer.wrap(result.get().reply()));
            return reply.code() == null ? null : reply.toString();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RefusedException refused && FINAL_REFUSALS.contains(refused.reason())) {
                return refused.reason() == Reason.KEY_REUSED ? "it differs from the first one" : refused.getMessage();
            }
            if (e.getCause() instanceof SessionLostException) {
                discard(used);
            }
            throw e;
        }
    }

    private synchronized GroupClient client(String groupId) throws InterruptedException {
        if (threads.isShutdown()) {
            throw new InterruptedException();
        }
        if (client == null) {
            var options = ClientOptions.builder(group.addresses()).group(group.group());
            client = GroupClient.connect(options.groupId(groupId)
                    .tls(group.tls())
                    .token(group.token())
                    .build());
        }
        return client;
    }

    private synchronized void discard(@Nullable GroupClient used) {
        if (used != null && used == client) {
            client = null;
            used.close();
        }
    }

    @Override
    public synchronized void close() {
        threads.shutdownNow();
        discard(client);
    }
}

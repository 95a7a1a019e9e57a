package io.dsfm.export.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import io.dsfm.export.ExportException;
import io.dsfm.export.Exporter;
import io.dsfm.export.Sink;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.service.client.ServiceCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls an outside system for each committed event of one type, and submits the answer. Calls are at least once.
 * They are concurrent and unordered, except among events with the same {@linkplain Builder#key business key}. Of the workers that share a position, one is active and the others stand by.
 *
 * <p>Threading: one thread calls {@link #run}, once. Any thread may call the other methods.
 */
public final class Worker {

    private final Backlog backlog;
    private final Attempts attempts;
    private final Exporter exporter;
    private final Duration timeout;
    private volatile CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

    /** The outside call. Several threads make it at the same time. */
    @FunctionalInterface
    public interface Call<E> {

        /**
         * Returns the command to submit, from {@link ServiceCodec#encode}, or null for none. Throw to be called again.
         *
         * @param key for the outside system to deduplicate by: the {@linkplain Builder#key business key}, or else a UUID
         *     that is the same on every attempt, but differs each time that the event is emitted
         */
        byte @Nullable [] call(E event, String key) throws Exception;
    }

    private Worker(Builder<?> builder, StreamOptions group, Sink store, int ownerCharsMax) {
        timeout = builder.timeout;
        backlog = new Backlog(builder.concurrency);
        attempts = new Attempts(backlog, group, builder.concurrency, timeout, builder.backoff);
        Sink sink = new WorkerSink(builder.name, store, ownerCharsMax, builder.skipped, backlog, builder::tasks);
        exporter = Exporter.builder(group, sink).lease(Backlog.LEASE).build();
    }

    /** Returns a builder. The name is part of every generated key, so it must never change. */
    public static <E extends Message> Builder<E> builder(String name, ServiceCodec codec, Class<E> type, Call<E> call) {
        require(name.matches("[a-z0-9-]{1,64}"), "name", name, "1 to 64 characters of a-z, 0-9 and '-'");
        return new Builder<>(name, codec, type, call);
    }

    /**
     * Works until {@link #stop} is called.
     *
     * @throws ExportException if the worker needs an operator, as when unfinished events have left the stream
     */
    public void run() throws ExportException, InterruptedException {
        ended = new CompletableFuture<>();
        try (attempts) {
            attempts.start();
            exporter.run();
        } finally {
            ended.complete(null);
        }
    }

    /** Gives the running calls one timeout to finish, and returns once {@link #run} has given up the lease. */
    public void stop() {
        backlog.drain(timeout);
        exporter.stop();
        ended.join();
    }

    /** Returns the current state. */
    public WorkerStatus status() {
        return backlog.status(exporter.status());
    }

    private static void require(boolean holds, String name, Object value, String accepted) {
        if (!holds) {
            throw new IllegalArgumentException("invalid option: " + name + "=" + value + ", accepted: " + accepted);
        }
    }

    /** Builds a {@link Worker}, which connects only in {@link Worker#run}. Not thread-safe. */
    public static final class Builder<E extends Message> {

        private final String name;
        private final ServiceCodec codec;
        private final Class<E> type;
        private final Call<E> call;
        private @Nullable Function<? super E, String> businessKey;
        private int concurrency = 16;
        private Duration timeout = Duration.ofSeconds(30);
        private Duration backoff = Duration.ofSeconds(30);
        private long skipped;

        private Builder(String name, ServiceCodec codec, Class<E> type, Call<E> call) {
            this.name = name;
            this.codec = codec;
            this.type = type;
            this.call = call;
        }

        /**
         * Lets each event name the key that its call receives, such as {@code "payout-" + event.getId()}. A request that
         * is emitted again then keeps its key, also after a restore. Events with the same key are handled one at a time,
         * in order, and each submits its own answer.
         *
         * @param businessKey must depend on the event alone. If it throws or returns null or a blank key, the event
         *     stays unfinished without a call, and {@link WorkerStatus#problem} says why
         */
        public Builder<E> key(Function<? super E, String> businessKey) {
            this.businessKey = Objects.requireNonNull(businessKey, "businessKey");
            return this;
        }

        /** Sets how many calls run at a time, 16 by default. */
        public Builder<E> concurrency(int calls) {
            require(calls >= 1 && calls <= 1_024, "concurrency", calls, "1 to 1024");
            concurrency = calls;
            return this;
        }

        /** Sets when an attempt is interrupted and counts as failed, after 30 seconds by default. */
        public Builder<E> timeout(Duration limit) {
            require(limit.toDays() == 0 && limit.toMillis() > 0, "timeout", limit, "1ms to less than 24h");
            timeout = limit;
            return this;
        }

        /** Sets the longest wait before a retry, 30 seconds by default. The wait starts at 100 ms and doubles. */
        public Builder<E> maxBackoff(Duration limit) {
            require(limit.toDays() == 0 && limit.toMillis() > 0, "maxBackoff", limit, "1ms to less than 24h");
            backoff = limit;
            return this;
        }

        /** Moves a stored position forward to this sequence, which gives up the unfinished events up to it. */
        public Builder<E> skipThrough(long sequence) {
            skipped = sequence;
            return this;
        }

        /** Builds a worker with its position in a directory. For {@code group}, see {@link Exporter#builder}. */
        public Worker build(StreamOptions group, Path directory) {
            return new Worker(this, group, new FileStore(directory, name + ".position"), Integer.MAX_VALUE);
        }

        /** Builds a worker with its position in a sink of its own, which receives no results. */
        public Worker build(StreamOptions group, Sink store) {
            return new Worker(this, group, store, WorkerSink.OWNER_CHARS_MAX);
        }

        List<Backlog.Task> tasks(String groupId, StreamResult result) {
            List<Backlog.Task> tasks = new ArrayList<>();
            for (E event : codec.events(result, type)) {
                // Two restores of one backup have the same group id, so the log time and the digest count too.
                String identity = name + " " + groupId + " " + result.sequence() + " " + result.timestampNanos() + " "
                        + result.chainDigest() + " "
                        + event.getDescriptorForType().getFullName() + " " + tasks.size();
                String key = UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)).toString();
                tasks.add(task(event, key, result));
            }
            return tasks;
        }

        private Backlog.Task task(E event, String eventKey, StreamResult result) {
            try {
                String key = businessKey == null ? eventKey : businessKey.apply(event);
                if (key == null || key.isBlank()) {
                    throw new IllegalArgumentException("the key is null or blank");
                }
                return new Backlog.Task(eventKey, key, result, event, () -> call.call(event, key));
            } catch (RuntimeException e) {
                // Fails like a call, so that one bad event neither stops the others nor is lost.
                return new Backlog.Task(eventKey, eventKey, result, event, () -> {
                    throw new IllegalStateException(
                            "the event has no business key, so correct the key function: " + e, e);
                });
            }
        }
    }
}

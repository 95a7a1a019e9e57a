package io.dsfm.export;

import io.dsfm.ratis.client.StreamOptions;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a group's results to a {@link Sink}, exactly once and in order. It resumes after outages of either side, and
 * never skips a result. Several exporters may share a sink: the last one to start is active, and the others stand by.
 *
 * <pre>{@code
 * Exporter.builder(StreamOptions.builder("10.0.0.1:8000").build(), sink).build().run();
 * }</pre>
 *
 * <p>Threading: one thread calls {@link #run}, which makes all calls to the sink. Any thread may call the other methods.
 */
public final class Exporter {

    private final StatusPoller poller;
    private final ExportLoop loop;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile boolean isStopped;

    private Exporter(Builder builder) {
        poller = new StatusPoller(builder.options);
        loop = new ExportLoop(
                new GroupFeed(builder.options, poller),
                builder.sink,
                builder.options,
                builder.versionCheck,
                UUID.randomUUID().toString(),
                builder.lease.toMillis());
    }

    /**
     * Returns a builder.
     *
     * @param options the group to export, without a filter. Their start applies only while the sink has no position,
     *     and the default, {@link StreamOptions#NEXT}, means sequence 1 here.
     */
    public static Builder builder(StreamOptions options, Sink sink) {
        if (!options.filter().isAll()) {
            throw new IllegalArgumentException("an export cannot have a filter; let the sink ignore events instead");
        }
        return new Builder(options, sink);
    }

    /**
     * Exports until {@link #stop} is called. An unchecked exception from the sink ends the export too.
     *
     * @throws ExportException if the export cannot continue without an operator
     */
    public void run() throws ExportException, InterruptedException {
        if (isStarted.getAndSet(true)) {
            throw new IllegalStateException("an exporter runs only once");
        }
        try (poller) {
            poller.start();
            while (!isStopped) {
                loop.step();
            }
        } finally {
            loop.stop();
        }
    }

    /** Makes {@link #run} finish its transaction, give up the lease and return. Does not wait for that. */
    public void stop() {
        isStopped = true;
    }

    /** Whether the exporter has reached both the sink and the group, and has been active or fenced since. */
    public boolean hasStarted() {
        return loop.hasStarted();
    }

    /** Returns the current state. */
    public ExportStatus status() {
        return loop.status();
    }

    /**
     * Builds an {@link Exporter}.
     *
     * <p>Threading: not thread-safe.
     */
    public static final class Builder {

        private static final Duration LEASE_MIN = Duration.ofSeconds(1);
        private static final Duration LEASE_MAX = Duration.ofHours(1);

        private final StreamOptions options;
        private final Sink sink;
        private Duration lease = Duration.ofSeconds(4);
        private @Nullable VersionCheck versionCheck;

        private Builder(StreamOptions options, Sink sink) {
            this.options = options;
            this.sink = sink;
        }

        /**
         * Sets how long a standby waits for a transaction of the active exporter before it takes over: 1 second to 1
         * hour, 4 seconds by default. It must exceed the time that the sink needs for one result.
         */
        public Builder lease(Duration duration) {
            if (duration.compareTo(LEASE_MIN) < 0 || duration.compareTo(LEASE_MAX) > 0) {
                throw new IllegalArgumentException("invalid lease: lease=" + duration + ", accepted: 1s to 1h");
            }
            lease = duration;
            return this;
        }

        /** Sets a check of the application's version. It delays results by about 50 ms. By default there is none. */
        public Builder versionCheck(VersionCheck check) {
            versionCheck = check;
            return this;
        }

        /** Builds the exporter, which connects only in {@link Exporter#run}. */
        public Exporter build() {
            return new Exporter(this);
        }
    }
}

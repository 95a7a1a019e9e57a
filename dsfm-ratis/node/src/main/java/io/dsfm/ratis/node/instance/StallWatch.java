package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.UncommittedTail;
import io.dsfm.ratis.node.log.EntryFeed;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches how long an instance stays in one call of its state machine. It reports a call that stalls, abandons a query
 * that exceeds its deadline, and restarts an instance that is stuck on an input which it no longer has to execute.
 *
 * <p>Threading: one thread calls {@link #tick} periodically.
 */
public final class StallWatch {

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    /** Leaves a service's work limit time to fail the query, which costs no rebuild. */
    private static final long QUERY_NANOS_MIN = TimeUnit.SECONDS.toNanos(7);
    /** A longer gap between ticks is a pause of the whole process, and does not count against the call. */
    private static final long TICK_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Instance instance;
    private final EntryFeed feed;
    private final long stallNanos;

    private CallMarker.@Nullable Sample watched;
    private long watchedNanos;
    private long lastTickNanos;
    private boolean isReported;

    public static final class AbandonedQueryException extends Exception {
        private static final long serialVersionUID = 1;

        private final transient @Nullable Thread thread;

        private AbandonedQueryException(String message, @Nullable Thread thread) {
            super(message, null, false, false);
            this.thread = thread;
        }

        /** Whether the query still occupies a thread. */
        public boolean isRunning() {
            return thread != null && thread.isAlive();
        }
    }

    public StallWatch(Instance instance, EntryFeed feed, Duration stall) {
        this.instance = instance;
        this.feed = feed;
        this.stallNanos = stall.toNanos();
    }

    public void tick(long nowNanos) {
        CallMarker.Sample sample = instance.calls().sample();
        if (sample != null && watched != null && sample.marker().isIn(watched)) {
            watchedNanos += Math.min(nowNanos - lastTickNanos, TICK_NANOS_MAX);
        } else {
            watchedNanos = 0;
            isReported = false;
        }
        watched = sample;
        lastTickNanos = nowNanos;
        reviewFault(sample);
        if (sample == null || watchedNanos == 0) {
            return;
        }
        if (sample.call().kind() == MachineCall.Kind.QUERY && watchedNanos >= queryNanos()) {
            abandonQuery(sample);
        } else if (isSkipped(sample.call()) || watchedNanos >= stallNanos && isTruncated(sample.call())) {
            instance.tryAbandon(
                    sample,
                    () -> LOG.warn(
                            "abandoning an input that was skipped or truncated, and rebuilding the instance:"
                                    + " instance={}, sequence={}",
                            instance,
                            sample.call().sequence()));
        } else if (watchedNanos >= stallNanos && !isReported) {
            report(sample);
        }
    }

    /** A host process is killed after {@code arbiter.stall} in any case, so its query must be abandoned before that. */
    private long queryNanos() {
        long nanos = stallNanos / 10 * 7;
        return isInProcess() ? Math.max(QUERY_NANOS_MIN, nanos) : nanos;
    }

    private boolean isInProcess() {
        return instance.profile().process() == null;
    }

    /** Clears the instance's fault once it is over. An input remains a fault while a rebuild tries it again. */
    private void reviewFault(CallMarker.@Nullable Sample sample) {
        Fault fault = instance.faults().current();
        if (fault == null) {
            return;
        }
        MachineCall call = fault.call();
        boolean isOver = fault.kind() == Fault.Kind.STALLED && !call.isSkippable()
                ? sample == null || !isReported
                : instance.progress().index() >= call.index() && instance.state() != InstanceState.STOPPED;
        if (isSkipped(call) || isTruncated(call)) {
            instance.allowAnySnapshot();
            instance.faults().clear(fault);
        } else if (isOver) {
            LOG.info("instance is no longer stuck: instance={}, it had {}", instance, fault);
            instance.faults().clear(fault);
        }
    }

    private boolean isSkipped(MachineCall call) {
        return call.isSkippable() && feed.skips().isFinal(call.term(), call.position());
    }

    private boolean isTruncated(MachineCall call) {
        long term = call.isSkippable() ? feed.termAt(call.index()) : UncommittedTail.NO_TERM;
        return term != call.term() && term != UncommittedTail.NO_TERM;
    }

    private void report(CallMarker.Sample sample) {
        Fault fault = stalled(sample);
        if (sample.marker().isIn(sample)) { // so the stack belongs to this call
            isReported = true;
            instance.faults().set(fault);
            LOG.warn(
                    "instance {}, instance={}, millis={}{}",
                    fault,
                    instance,
                    TimeUnit.NANOSECONDS.toMillis(watchedNanos),
                    sample.call().isSkippable() ? "; if no node can finish it, see 'dsfm skip --help'" : "",
                    fault.cause());
        }
    }

    private void abandonQuery(CallMarker.Sample sample) {
        Fault fault = stalled(sample);
        String text = "the query exceeded its deadline and was abandoned: method=" + fault.method()
                + ", deadlineMillis=" + TimeUnit.NANOSECONDS.toMillis(queryNanos());
        instance.tryAbandon(sample, () -> {
            LOG.error("{}, instance={}; the instance will be rebuilt", text, instance, fault.cause());
            Objects.requireNonNull(sample.task())
                    .completeExceptionally(
                            new AbandonedQueryException(text, isInProcess() ? sample.marker().thread : null));
        });
    }

    private static Fault stalled(CallMarker.Sample sample) {
        return new Fault(Fault.Kind.STALLED, sample.call(), Fault.stackOf(sample.marker().thread));
    }
}

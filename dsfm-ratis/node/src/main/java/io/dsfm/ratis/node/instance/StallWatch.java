package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.support.thread.Runaways;
import io.dsfm.statemachine.internal.MachineInternals;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches how long an instance stays in one call of its state machine. It reports a call that stalls, and gets the instance
 * out of an input that it no longer has to execute. The limits of calls are left to {@link LimitWatch} and
 * {@link QueryWatch}.
 *
 * <p>Threading: one thread calls {@link #tick} every few milliseconds. Any thread may call the other public methods.
 */
public final class StallWatch {

    /** How long a service may take to abort and undo a call. After that, the call hangs where it cannot be stopped. */
    static final long ABORT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    /** A longer gap between ticks is a pause of the whole process, and does not count against the call. */
    static final long TICK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /** An aborted call normally ends, and a lock is normally released, long before this. */
    static final long RUNAWAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long NOT_ABORTED = -1;

    private final Instance instance;
    private final CallGate gate;
    private final LimitWatch limits;
    private final QueryWatch queries;
    private final long stallNanos;

    private CallMarker.@Nullable Sample watched;
    private long watchedNanos;
    /** The value of {@code watchedNanos} when the call was aborted. */
    private long abortedNanos = NOT_ABORTED;

    private long lastTickNanos;
    private boolean isReported;

    public StallWatch(Instance instance, Duration stall) {
        this.instance = instance;
        this.gate = instance.gate();
        this.stallNanos = stall.toNanos();
        this.limits = new LimitWatch(instance);
        this.queries = new QueryWatch(instance, stallNanos);
    }

    public Instance instance() {
        return instance;
    }

    /** Returns the service's input or timer that the instance cannot finish within its limits, or null. */
    public @Nullable Trouble trouble() {
        Trouble trouble = limits.trouble();
        return trouble == null || gate.honored.isOutdated(trouble.call(), trouble.skips()) ? null : trouble;
    }

    /** Returns the instance's fault, unless a decision about an earlier call has outdated it. */
    public @Nullable Fault fault() {
        Skips known = gate.honored.current(); // first, since an outdated fault is cleared before this changes
        Fault fault = instance.faults().current();
        return fault == null || gate.honored.isOutdated(fault.call(), known) ? null : fault;
    }

    public void tick(long nowNanos) {
        gate.slot.onTick();
        CallMarker.Sample sample = instance.calls().sample();
        if (sample != null && watched != null && sample.marker().isIn(watched)) {
            watchedNanos += countedNanos(sample.marker().thread, nowNanos - lastTickNanos);
        } else {
            watchedNanos = 0;
            abortedNanos = NOT_ABORTED;
            isReported = false;
        }
        watched = sample;
        lastTickNanos = nowNanos;
        if (sample != null && watchedNanos > 0 && CrashReport.OF_THIS_PROCESS.exists()) {
            onFatal(sample);
            return; // a stack trace would block now
        }
        // This also makes a service check the call's memory, and abort the call if necessary.
        boolean isAborting = sample != null
                && MachineInternals.of(sample.marker().replica().machine()).watchCall();
        if (isAborting) {
            onAborting(sample, nowNanos);
        }
        limits.tick(sample, watchedNanos, nowNanos);
        reviewFault(sample);
        if (sample != null && isBlockingRestore(sample.call())) {
            instance.tryAbandon(
                    sample,
                    () -> LOG.warn("abandoning a stalled input to restore the instance: instance={}", instance));
        } else if (gate.waiting() != null) {
            abortedNanos = NOT_ABORTED; // another attempt may follow
        } else if (sample != null && watchedNanos > 0) {
            onRunning(sample);
        }
    }

    /** Returns how much of the time since the last tick counts against the thread's call. */
    static long countedNanos(Thread thread, long elapsedNanos) {
        return Breakpoints.isHolding(thread) ? 0 : Math.min(elapsedNanos, TICK_NANOS_MAX);
    }

    private boolean isBlockingRestore(MachineCall call) {
        return call.kind() != MachineCall.Kind.QUERY
                && watchedNanos >= stallNanos
                && (instance.state() == State.RESTORING || instance.life().isCallGivenUp());
    }

    /** The call may be filling the heap, so this process may end before the call notices that it is aborted. */
    private void onAborting(CallMarker.Sample sample, long nowNanos) {
        if (!sample.marker().isIn(sample)) {
            return;
        }
        gate.slot.suspect();
        QueryWatch.ban(sample);
        limits.onAborting(sample.call(), nowNanos);
        if (abortedNanos == NOT_ABORTED) {
            abortedNanos = watchedNanos;
        }
        if (watchedNanos - abortedNanos >= RUNAWAY_NANOS) {
            Runaways.add(sample.marker().thread, () -> sample.marker().isIn(sample));
        }
    }

    /** Blames the current call if it is the one that shuts the node down. */
    public void onShutdown() {
        CallMarker.Sample sample = instance.calls().sample();
        if (sample != null && Fault.isExiting(sample.marker().thread)) {
            LOG.error(
                    "the state machine has called System.exit: instance={}",
                    instance,
                    stalled(sample).cause());
            onFatal(sample);
        }
    }

    /** After a fatal error, the JVM's other threads run for a moment more. */
    private void onFatal(CallMarker.Sample sample) {
        gate.slot.suspect();
        if (sample.call().kind() == MachineCall.Kind.QUERY) {
            QueryWatch.onFatal(sample);
        }
    }

    private void onRunning(CallMarker.Sample sample) {
        MachineCall call = sample.call();
        if (watchedNanos >= RUNAWAY_NANOS) {
            instance.abandoned.requireNotBlocking(instance, sample.marker().thread);
        }
        if (call.kind() == MachineCall.Kind.QUERY) {
            queries.onRunning(sample, watchedNanos);
        } else if (sample.marker().isFailing() && call.isSkippable()) {
            return;
        }
        boolean isOverdue = watchedNanos >= stallNanos || isOverLimit(call);
        boolean isLeftBehind = isOverdue && canAbort(call) && isUnwanted();
        boolean isObsolete =
                gate.skipOf(call) != null || (isOverdue && (gate.isTruncated(call) || gate.isOutdated(call)));
        if (isObsolete) {
            end(sample);
        } else if (isLeftBehind) {
            abort(sample);
        } else if (isOverdue && !isReported) {
            report(sample);
        }
    }

    /** A lagging instance may finish any call that is within the service's time limit. */
    private boolean isUnwanted() {
        return instance.state() == State.QUARANTINED
                || instance.state() == State.LAGGING
                        && watchedNanos >= instance.provider().callTimeLimit().toNanos();
    }

    private boolean isOverLimit(MachineCall call) {
        Trouble trouble = limits.trouble();
        return trouble != null && trouble.call().equals(call);
    }

    /** Aborts the call, which keeps the instance's state. Abandons it if that is impossible, or has no effect. */
    private void end(CallMarker.Sample sample) {
        if (canAbort(sample.call())) {
            abort(sample);
            // A call that has had little time has little to undo.
            long undoNanosMax = Math.min(ABORT_NANOS, Math.max(RUNAWAY_NANOS, abortedNanos));
            if (watchedNanos - abortedNanos < undoNanosMax) {
                return;
            }
        }
        instance.tryAbandon(
                sample,
                () -> LOG.warn(
                        "abandoning an input that was skipped, failed or truncated, and rebuilding the instance:"
                                + " instance={}, sequence={}",
                        instance,
                        sample.call().sequence()));
    }

    private boolean canAbort(MachineCall call) {
        return call.isSkippable()
                && instance.profile().process() == null
                && !instance.provider().callTimeLimit().isZero();
    }

    private void abort(CallMarker.Sample sample) {
        if (abortedNanos == NOT_ABORTED) {
            abortedNanos = watchedNanos;
        }
        sample.marker().abort(sample); // again at each tick, since the first may have come between two attempts
    }

    /** Clears the instance's fault once it is over. An input remains a fault while a rebuild tries it again. */
    private void reviewFault(CallMarker.@Nullable Sample sample) {
        Fault fault = instance.faults().current();
        if (fault == null) {
            return;
        }
        MachineCall call = fault.call();
        boolean isOver = isOver(fault, sample);
        if (gate.skipOf(call) != null || gate.isTruncated(call) || gate.isOutdated(call) || isLimitLifted(fault)) {
            instance.allowAnySnapshot();
            instance.faults().clear(fault);
        } else if (isOver) {
            LOG.info("instance is no longer stuck: instance={}, it had {}", instance, fault);
            instance.faults().clear(fault);
        }
    }

    /** Whether the call has exceeded an output limit that the group has lifted since. */
    private boolean isLimitLifted(Fault fault) {
        int exceededBytes = fault.exceededOutputBytes();
        return exceededBytes > 0
                && exceededBytes < OutputLimit.BYTES_MAX
                && gate.feed.skips().covers(Skips.Skip.of(fault.call(), SkipKind.LIFT_OUTPUT_LIMIT));
    }

    private boolean isOver(Fault fault, CallMarker.@Nullable Sample sample) {
        if (fault.kind() == Fault.Kind.STALLED && !fault.call().isSkippable()) {
            // A call such as a query leaves no progress behind. It is over when the reported call is no longer sampled.
            return sample == null || !isReported;
        }
        return instance.progress().index() >= fault.call().index() && instance.state() != State.STOPPED;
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
                    advice(sample.call()),
                    fault.cause());
        }
    }

    private String advice(MachineCall call) {
        if (!call.isSkippable() || instance.isOvertakenAt(call.position())) {
            return "";
        }
        return instance.provider().callTimeLimit().isZero()
                ? "; if no node can finish it, see 'dsfm skip --help'"
                : "; if no node can finish it, the group fails it; fix the handler, or raise @Service(timeLimitMillis)";
    }

    static Fault stalled(CallMarker.Sample sample) {
        return new Fault(Fault.Kind.STALLED, sample.call(), Fault.stackOf(sample.marker().thread));
    }
}

package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.wire.Envelopes;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects that an instance has {@link Trouble} with a service's input or timer. It decides nothing. A call is over its
 * limits if it has taken the time limit, was aborted, has stopped the instance, or has crashed the node.
 *
 * <p>Threading: the thread of the {@link StallWatch}. Any thread may call {@link #trouble}.
 */
final class LimitWatch {

    /** The limit of a request that has just failed, and of a method that keeps failing. Otherwise, each queued retry would stop the group for a whole limit. */
    private static final long REDUCED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** This many failures within the period reduce a method's limit. */
    private static final int FAILURES_TO_REDUCE = 2;

    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** Enough for a decision. If the group does not fail a call that has stopped the instance, the instance tries once more. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A client's request. The method is empty if the input names none. */
    private record Request(String method, long inputDigest) {}

    private record Failure(Request request, long nanos) {}

    /** What is known about the call that the instance has yet to get past. It outlasts a rebuild. */
    private static final class Watched {
        private final MachineCall call;
        private final Skips skips;
        private final long sinceNanos;
        private boolean isOver;
        /** Null until the call is slow, and for a call that no client could retry. */
        private @Nullable Request request;

        private boolean isLookedUp;
        private @Nullable Fault lastStop;
        private int stops;

        private Watched(MachineCall call, Skips skips, long sinceNanos) {
            this.call = call;
            this.skips = skips;
            this.sinceNanos = sinceNanos;
        }
    }

    private final Instance instance;
    private final CallGate gate;
    private final ArrayDeque<Failure> failures = new ArrayDeque<>();

    private @Nullable Watched watched;
    private volatile @Nullable Trouble trouble;

    LimitWatch(Instance instance) {
        this.instance = instance;
        this.gate = instance.gate();
    }

    @Nullable
    Trouble trouble() {
        return trouble;
    }

    /**
     * Updates the {@link #trouble}.
     *
     * @param sample the call in progress, which has been running for {@code runningNanos}
     */
    void tick(CallMarker.@Nullable Sample sample, long runningNanos, long nowNanos) {
        forgetIfOver(sample, nowNanos);
        CallGate.Wait wait = gate.waiting();
        Fault fault = instance.faults().current();
        if (wait != null) {
            watch(wait.call(), nowNanos).isOver = true;
        } else if (sample != null && sample.call().isSkippable() && runningNanos >= REDUCED_NANOS) {
            onRunning(sample, runningNanos, nowNanos);
        } else if (fault != null && hasStoppedInstance(fault) && limitNanos() > 0) {
            onStopped(fault, nowNanos);
        }
        publish(nowNanos);
    }

    /** The service is aborting the call, but may be unable to end it. */
    void onAborting(MachineCall call, long nowNanos) {
        if (call.isSkippable() && gate.skipOf(call) == null) {
            watch(call, nowNanos).isOver = true;
        }
    }

    private Watched watch(MachineCall call, long sinceNanos) {
        if (watched == null || !watched.call.equals(call)) {
            watched = new Watched(call, gate.honored.current(), sinceNanos);
        }
        return watched;
    }

    private void onRunning(CallMarker.Sample sample, long runningNanos, long nowNanos) {
        if (limitNanos() == 0 || gate.skipOf(sample.call()) != null) {
            return;
        }
        Watched running = watch(sample.call(), nowNanos - runningNanos);
        if (!running.isLookedUp && sample.call().kind() == MachineCall.Kind.INPUT) {
            running.isLookedUp = true;
            running.request =
                    findRequest(sample.call().index(), sample.marker().replica().inputDigest());
        }
        running.isOver |= runningNanos >= limitNanosOf(running);
    }

    /** Reads the method from the log, since the stack of an out-of-process instance does not show it. */
    private @Nullable Request findRequest(long index, long inputDigest) {
        InputBatch entry;
        try {
            entry = gate.feed.read(index - 1, index);
        } catch (IOException e) {
            return null; // the call keeps its whole limit
        }
        if (entry == null) {
            return null;
        }
        for (Input input : entry.inputs()) {
            if (input instanceof Input.Submit submit
                    && Digest64.append(Digest64.EMPTY, entry.bytes(), submit.offset(), submit.length())
                            == inputDigest) {
                ByteBuffer envelope = ByteBuffer.wrap(entry.bytes(), submit.offset(), submit.length());
                // A call from another group, or the reply to one, is executed once and never retried.
                return Envelopes.isReserved(envelope) ? null : new Request(Envelopes.name(envelope), inputDigest);
            }
        }
        return null;
    }

    private static boolean hasStoppedInstance(Fault fault) {
        if (!fault.call().isSkippable()) {
            return false;
        }
        return fault.kind() == Fault.Kind.LOST
                || (fault.kind() == Fault.Kind.THREW && !StorageFaults.isOne(fault.cause()));
    }

    /** A host process that is lost once may just have been killed, and is replaced in any case. */
    @SuppressWarnings("ReferenceEquality") // each stop has a fault of its own
    private void onStopped(Fault fault, long nowNanos) {
        if (gate.skipOf(fault.call()) != null || gate.isTruncated(fault.call())) {
            return;
        }
        Watched stopped = watch(fault.call(), nowNanos);
        if (stopped.lastStop != fault) {
            stopped.lastStop = fault;
            stopped.stops++;
        }
        if (stopped.stops > 1) {
            stopped.isOver = true;
        } else if (fault.kind() == Fault.Kind.THREW) {
            stopped.isOver = true;
            boolean isDue = nowNanos - stopped.sinceNanos >= RETRY_NANOS;
            if (isDue && instance.state() == State.STOPPED && instance.isNeeded()) {
                instance.allowAnySnapshot(); // the rebuild is a replay, and so has wider limits
            }
        }
    }

    private void forgetIfOver(CallMarker.@Nullable Sample sample, long nowNanos) {
        while (!failures.isEmpty() && nowNanos - failures.getFirst().nanos > PERIOD_NANOS) {
            failures.removeFirst();
        }
        if (watched == null) {
            return;
        }
        MachineCall call = watched.call;
        SkipKind skip = gate.skipOf(call);
        // A failure under the reduced limit must not extend it, or sound calls would keep their method failing for
        // ever.
        if (skip == SkipKind.FAIL && watched.request != null && limitNanosOf(watched) != REDUCED_NANOS) {
            failures.add(new Failure(watched.request, nowNanos));
        }
        boolean isPassed = instance.progress().position() >= call.position()
                || (sample != null && sample.call().position() > call.position());
        if (skip != null || isPassed || gate.isTruncated(call) || gate.honored.isOutdated(call, watched.skips)) {
            watched = null;
        }
    }

    private void publish(long nowNanos) {
        trouble = watched != null && watched.isOver
                ? new Trouble(watched.call, nowNanos - watched.sinceNanos >= limitNanosOf(watched), watched.skips)
                : null;
    }

    /** Returns 0 unless the instance runs a service. */
    private long limitNanos() {
        return instance.provider().callTimeLimit().toNanos();
    }

    /** Returns the reduced limit if the same request has failed recently, or its method has done so repeatedly. */
    private long limitNanosOf(Watched call) {
        Request request = call.request;
        if (request == null) {
            return limitNanos();
        }
        long recent = failures.stream()
                .filter(failure -> failure.request.method.equals(request.method))
                .count();
        boolean isRetry = failures.stream().anyMatch(failure -> failure.request.equals(request));
        return isRetry || recent >= FAILURES_TO_REDUCE ? REDUCED_NANOS : limitNanos();
    }
}

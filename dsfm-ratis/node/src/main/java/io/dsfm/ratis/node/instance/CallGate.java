package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds an instance back at an input or timer until the group has decided about it: before a call that has crashed the
 * node, and after an attempt that was aborted.
 *
 * <p>Threading: the instance's thread. Any thread may call {@link #waiting}.
 */
final class CallGate {

    /** Operators filter these lines by the instance's logger. */
    private static final Logger LOG = LoggerFactory.getLogger(Instance.class);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Enough for a decision. If the group does not fail an aborted call, an attempt with wider limits follows. */
    private static final long ABORTED_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Enough for {@code dsfm skip}. The cause of a crash may also pass, so the call is then tried again. */
    private static final long CRASHED_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Enough for a commit. Without a leader, the call must go ahead so that this node can be elected. */
    private static final long COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Why the instance waits. */
    enum Reason {
        /** The previous process ended in the call. */
        CRASHED,
        /** The call exceeded a limit, and was undone. */
        ABORTED,
        /** The call was aborted despite the wider limits of a replay. */
        ABORTED_IN_REPLAY,
        /** Version 1.0 may have failed or skipped the call. */
        BLOCKED
    }

    record Wait(MachineCall call, Reason reason) {}

    /** The instance cannot continue from the middle of its entry, and must be rebuilt. */
    static final class GivenUp extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final LastCalls.Slot slot;
    final EntryFeed feed;
    final HonoredSkips honored;

    private final Instance instance;
    private final EarlierVotes earlierVotes;
    private final LastCalls lastCalls;
    /** The crashes of the previous process whose call this instance has yet to reach. */
    private final List<LastCalls.Crash> crashes;

    private final long lastCrashPosition;

    /** The input in which the previous process ended, until it comes again. */
    private OptionalLong fatalInput;

    private volatile @Nullable Wait waiting;

    CallGate(Instance instance, EntryFeed feed, EarlierVotes earlierVotes, LastCalls lastCalls) {
        this.instance = instance;
        this.feed = feed;
        this.honored = new HonoredSkips(feed, instance.faults());
        this.earlierVotes = earlierVotes;
        this.lastCalls = lastCalls;
        this.slot = lastCalls.slot(instance.ordinal());
        this.fatalInput = lastCalls.fatalInput();
        this.crashes = new ArrayList<>(lastCalls.crashes());
        crashes.removeIf(crash -> !crash.call().isSkippable());
        this.lastCrashPosition = crashes.stream()
                .mapToLong(crash -> crash.call().position())
                .max()
                .orElse(0);
    }

    @Nullable
    Wait waiting() {
        return waiting;
    }

    /** Whether a call can pass without a closer look. This is all that an ordinary call pays. */
    boolean isOpenAt(long position) {
        return position > earlierVotes.blocked().lastPosition()
                && position > feed.skips().lastPosition()
                && position > lastCrashPosition;
    }

    /**
     * Notes the input of the next call. If the previous process ended in that input, lets its entry commit first. A crash can
     * be quicker than an append. Each resend would then crash another leader, and leave no entry to decide about.
     */
    void beforeInput(long digest, long index, boolean isReplay) {
        slot.onInput(digest);
        if (fatalInput.isEmpty() || fatalInput.getAsLong() != digest || isReplay) {
            return;
        }
        fatalInput = OptionalLong.empty();
        long startNanos = System.nanoTime();
        while (feed.committed().index() < index && System.nanoTime() - startNanos < COMMIT_NANOS) {
            LockSupport.parkNanos(this, POLL_NANOS);
        }
    }

    /** Precedes the first attempt, and returns whether the group has failed the call. */
    boolean beforeCall(MachineCall call) {
        boolean isHeldBack = skipOf(call) == null && takeCrash(call);
        if (isHeldBack) {
            Fault fault = Fault.crashed(call);
            instance.faults().set(fault);
            LOG.error(
                    "instance {}, instance={}; waiting for up to {} s before it is tried again, see 'dsfm skip --help'",
                    fault,
                    instance,
                    TimeUnit.NANOSECONDS.toSeconds(CRASHED_NANOS));
            await(new Wait(call, Reason.CRASHED), CRASHED_NANOS);
        }
        if (skipOf(call) == null && earlierVotes.isBlocked(call)) {
            instance.faults().set(new Fault(Fault.Kind.STALLED, call, Fault.stackOf(Thread.currentThread())));
            await(new Wait(call, Reason.BLOCKED), Long.MAX_VALUE);
        }
        return skipOf(call) == SkipKind.FAIL;
    }

    /** A service's call is held back after one real crash, because the group then decides about it within seconds. */
    private boolean takeCrash(MachineCall call) {
        boolean isService = !instance.provider().callTimeLimit().isZero();
        return crashes.removeIf(
                crash -> crash.call().equals(call) && (crash.isRepeated() || (crash.isSuspect() && isService)));
    }

    /** Returns whether the group has failed the call, or false if it is to be attempted again. */
    boolean afterAbort(MachineCall call, Throwable cause, boolean wasReplay) {
        if (skipOf(call) == null && !isTruncated(call) && !isQuarantined()) {
            Fault fault = new Fault(Fault.Kind.ABORTED, call, cause);
            instance.faults().set(fault);
            LOG.warn("instance {}, instance={}; the group decides whether it fails", fault, instance, cause);
        }
        if (wasReplay) {
            await(new Wait(call, Reason.ABORTED_IN_REPLAY), Long.MAX_VALUE);
        } else {
            await(new Wait(call, Reason.ABORTED), ABORTED_NANOS);
        }
        if (skipOf(call) == SkipKind.FAIL) {
            return true;
        }
        if (wasReplay || isQuarantined() || instance.isOvertakenAt(call.position())) {
            throw new ExecutionException(
                    "this instance cannot finish a call that may have a result: sequence=" + call.sequence() + ", "
                            + cause.getMessage(),
                    cause);
        }
        return false;
    }

    /** Gives up a call that the group has failed or skipped while it ran. */
    void afterCall(MachineCall call) {
        if (skipOf(call) != null) {
            throw new GivenUp();
        }
    }

    /** Returns when the call is kept or failed, the instance has no say any more, or the time is up. */
    private void await(Wait wait, long timeoutNanos) {
        MachineCall call = wait.call;
        slot.onIdle(); // the call is not to blame if the process ends now
        waiting = wait;
        try {
            long startNanos = System.nanoTime();
            while (true) {
                boolean isKept = isKept(call); // first, because a checkpoint also follows a skip
                SkipKind skip = skipOf(call); // read once, or a failure that arrives now would count as a skip
                if (skip == SkipKind.FAIL) {
                    return;
                }
                if (skip != null
                        || isTruncated(call)
                        || isOutdated(call)
                        || instance.isEnded()
                        || instance.state() == State.RESTORING) {
                    throw new GivenUp();
                }
                if (isKept || System.nanoTime() - startNanos > timeoutNanos || isQuarantinedIn(wait)) {
                    return;
                }
                LockSupport.parkNanos(this, POLL_NANOS);
            }
        } finally {
            waiting = null;
        }
    }

    /** Whether the call has an outcome elsewhere, so that the group will not fail it. */
    private boolean isKept(MachineCall call) {
        return earlierVotes.isKept(call)
                || instance.isOvertakenAt(call.position())
                || feed.lastCheckpoint(call.index()).sequence() >= call.sequence();
    }

    private boolean isQuarantinedIn(Wait wait) {
        return (wait.reason == Reason.ABORTED || wait.reason == Reason.ABORTED_IN_REPLAY) && isQuarantined();
    }

    private boolean isQuarantined() {
        return instance.life().isQuarantined();
    }

    @Nullable
    SkipKind skipOf(MachineCall call) {
        return call.isSkippable() ? feed.skips().kindOf(call.term(), call.index(), call.position()) : null;
    }

    /** See {@link HonoredSkips}. */
    boolean isOutdated(MachineCall call) {
        return honored.isOutdated(call, honored.current());
    }

    boolean isTruncated(MachineCall call) {
        long term = call.isSkippable() ? feed.termAt(call.index()) : UncommittedTail.NO_TERM;
        return term != call.term() && term != UncommittedTail.NO_TERM;
    }

    /** Returns one of the records that the node's long queries share. Any thread. */
    LastCalls.Slot querySlot(int number) {
        return lastCalls.querySlot(number);
    }
}

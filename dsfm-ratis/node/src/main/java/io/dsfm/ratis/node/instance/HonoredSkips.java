package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.node.instance.feed.EntryFeed;

/**
 * Tracks which skips an instance's state reflects. An instance that has executed a call before the group failed or skipped it may
 * give later calls another position or sequence. Those calls are <i>outdated</i>: a decision about one could hit a neighbor.
 *
 * <p>Threading: the instance's thread. Any thread may call {@link #current} and {@link #isOutdated}.
 */
final class HonoredSkips {

    private final EntryFeed feed;
    private final InstanceFaults faults;

    private volatile Skips honored = Skips.NONE;
    /** The last call that the current state has executed and not failed, or 0. */
    private long executedPosition;

    HonoredSkips(EntryFeed feed, InstanceFaults faults) {
        this.feed = feed;
        this.faults = faults;
    }

    void onExecuted(long position) {
        executedPosition = position;
    }

    /** The state was rolled back to this position, or replaced if it is 0. */
    void forgetAfter(long position) {
        executedPosition = Math.min(executedPosition, position);
    }

    /** Precedes an input or a timer. Takes over the new skips, unless the state has executed one of their calls. */
    @SuppressWarnings("ReferenceEquality") // the feed replaces the object only when it adds a skip
    void beforeCall() {
        Skips latest = feed.skips();
        if (latest == honored || hasNewSkip(latest, honored, executedPosition)) {
            return;
        }
        Fault fault = faults.current();
        if (fault != null && isOutdated(fault.call(), honored)) {
            faults.clear(fault); // first, or it would seem to be current
        }
        honored = latest;
    }

    /** Returns the skips that the instance's last call reflects. */
    Skips current() {
        return honored;
    }

    /** Whether an earlier call has been failed or skipped since the instance reached this one with the {@code known} skips. */
    @SuppressWarnings("ReferenceEquality")
    boolean isOutdated(MachineCall call, Skips known) {
        Skips latest = feed.skips();
        return latest != known && call.isSkippable() && hasNewSkip(latest, known, call.position() - 1);
    }

    private boolean hasNewSkip(Skips latest, Skips known, long throughPosition) {
        return latest.all().stream()
                .anyMatch(skip -> skip.position() <= throughPosition
                        && !known.covers(skip)
                        && feed.termAt(skip.index()) == skip.term());
    }
}

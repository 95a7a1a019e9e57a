package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.fault.call.CallAnswer;
import io.dsfm.ratis.core.fault.call.CallAnswer.Standing;
import io.dsfm.ratis.core.fault.call.CallAnswer.Trace;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.fault.recovery.RequiredState;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.StallWatch;
import io.dsfm.ratis.node.instance.Trouble;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells how far this node has come with a call, for a {@link io.dsfm.ratis.core.fault.call.CallPoll}.
 *
 * <p>Threading: any thread.
 *
 * @param earlierFinished the last call that version 1.0 finished on this node
 * @param watermark the last released result that this node knows of
 * @param outputBytes this node's {@code limits.output-bytes}
 * @param mayLiftLimit whether every member can read a decision that lifts the output limit
 */
public record CallStandings(
        Execution execution,
        List<StallWatch> watches,
        EarlierVotes earlierVotes,
        MachineCall earlierFinished,
        Supplier<Watermark> watermark,
        int outputBytes,
        BooleanSupplier mayLiftLimit) {

    /** Returns a way past an unreleased call that no instance of this node can finish, if there is one. */
    public Optional<Skip> proposal() {
        return watches.stream()
                .map(this::remedy)
                .filter(Objects::nonNull)
                .filter(call -> !execution.release().checkpoints().isReleased(call.sequence()))
                .filter(call -> ofInstances(call) == Standing.STUCK)
                .findFirst();
    }

    /**
     * A service's call can fail. Another can be repeated without the output limit that it has exceeded, if this node's limit is
     * higher, or if its fallback was refused because the limit is not logged yet.
     */
    private @Nullable Skip remedy(StallWatch watch) {
        if (isService(watch.instance())) {
            Trouble trouble = watch.trouble();
            return trouble == null ? null : Skip.of(trouble.call(), SkipKind.FAIL);
        }
        Fault fault = watch.fault();
        if (fault == null) {
            return null;
        }
        int exceededBytes = fault.exceededOutputBytes();
        boolean isRaised = exceededBytes > 0 && exceededBytes < outputBytes;
        boolean needsLifting = isRaised || OutputLimit.isRefusedFallback(fault.cause());
        return needsLifting && mayLiftLimit.getAsBoolean() ? Skip.of(fault.call(), SkipKind.LIFT_OUTPUT_LIMIT) : null;
    }

    public CompletableFuture<CallAnswer> answer(Skip call) {
        if (!execution.feed().isOpen() || execution.isLoading() || execution.isRestoring()) {
            return CompletableFuture.completedFuture(
                    new CallAnswer(Long.MAX_VALUE, Standing.RUNNING, false, trace(call)));
        }
        return execution
                .release()
                .withPosition((decisionIndex, position) ->
                        new CallAnswer(decisionIndex, standing(call, position), hasWaited(call), trace(call)));
    }

    private Standing standing(Skip call, long offeredPosition) {
        if (execution.release().checkpoints().needsReplay() || execution.feed().termAt(call.index()) != call.term()) {
            return Standing.RUNNING;
        }
        // A rebuilt instance may hang in a call that the node has finished before. No leader transfers to such a node.
        MachineCall stuck = execution.stuckCall();
        boolean canLead = stuck == null ? execution.isFit() : stuck.position() > call.position();
        return canLead && offeredPosition >= call.position() ? Standing.FINISHED : ofInstances(call);
    }

    /** A node is only as stuck as its most promising instance. */
    private Standing ofInstances(Skip call) {
        boolean isStuck = false;
        boolean mayReachIt = false;
        for (StallWatch watch : watches) {
            MachineCall obstacle = obstacleOf(watch);
            State state = watch.instance().state();
            if (obstacle != null) {
                isStuck |= call.isOf(obstacle);
                mayReachIt |= isDecidedFirst(obstacle, call);
            } else if (state == State.STOPPED) {
                mayReachIt |= watch.instance().life().status().required().equals(RequiredState.ANY);
            } else if (!watch.instance().life().isQuarantined()) {
                return Standing.RUNNING;
            }
        }
        if (isStuck) {
            return Standing.STUCK;
        }
        return mayReachIt ? Standing.RUNNING : Standing.UNABLE;
    }

    /** An earlier call that may still be failed goes first, because the log may not admit that decision afterwards. */
    private boolean isDecidedFirst(MachineCall obstacle, Skip call) {
        return call.kind() == SkipKind.FAIL
                && obstacle.position() < call.position()
                && !execution.release().checkpoints().isReleased(obstacle.sequence())
                && execution.feed().admits(Skip.of(obstacle, SkipKind.FAIL));
    }

    /** A low-level state machine has no limits, so any fault counts. */
    private static @Nullable MachineCall obstacleOf(StallWatch watch) {
        Trouble trouble = watch.trouble();
        if (trouble != null) {
            return trouble.call();
        }
        Fault fault = watch.fault();
        return fault != null && fault.call().isSkippable() && !isService(watch.instance()) ? fault.call() : null;
    }

    private static boolean isService(Instance instance) {
        return !instance.provider().callTimeLimit().isZero();
    }

    private boolean hasWaited(Skip call) {
        return watches.stream()
                .map(StallWatch::trouble)
                .anyMatch(trouble -> trouble != null && call.isOf(trouble.call()) && trouble.hasWaited());
    }

    private Trace trace(Skip call) {
        Watermark released = watermark.get();
        boolean isReleased = execution.stream().newest() >= call.sequence()
                || (released.index() >= call.index() && released.sequence() >= call.sequence());
        boolean wasFinished = earlierFinished.term() >= call.term() && earlierFinished.position() >= call.position();
        if (isReleased || wasFinished || earlierVotes.kept().covers(call)) {
            return Trace.RESULT;
        }
        boolean wasNext = earlierFinished.term() == call.term() && earlierFinished.sequence() + 1 >= call.sequence();
        return wasNext || earlierVotes.blocked().covers(call) ? Trace.REACHED : Trace.NONE;
    }
}

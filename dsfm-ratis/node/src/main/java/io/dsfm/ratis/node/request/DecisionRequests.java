package io.dsfm.ratis.node.request;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.support.thread.Daemons;
import java.util.concurrent.CompletableFuture;

/**
 * Writes an operator's decision to the log, if the dispute is still the one that the operator has seen.
 *
 * <p>Threading: any thread; nothing blocks.
 */
public record DecisionRequests(ReleaseAgent release, Log log) {

    /**
     * Writes a decision, unless another follows the one at {@code afterIndex}, or a checkpoint follows {@code throughSequence}. A
     * choice would revoke that checkpoint's results, which the operator has not seen.
     */
    public interface Log {
        CompletableFuture<Long> decide(Input.Decision decision, long afterIndex, long throughSequence);
    }

    /** Returns the decision's index once it is committed. */
    public CompletableFuture<Long> decide(DecideRequest request) {
        return release.checkpoints()
                .lastReleased()
                .thenComposeAsync(
                        released -> {
                            long releasedSequence = released.sequence();
                            if (release.problem() == null
                                    || release.checkpoints().needsReplay()) {
                                throw new RefusedException(
                                        RefusalReason.FAILED,
                                        "this node knows of no dispute that waits for a decision");
                            }
                            if (releasedSequence != request.getReleasedSequence()) {
                                throw new RefusedException(
                                        RefusalReason.FAILED,
                                        "the released results have changed: releasedSequence=" + releasedSequence
                                                + "; check with 'dsfm dispute'");
                            }
                            Input.Decision decision = request.getHaltForStates() ? halt(released) : decision(request);
                            return log.decide(decision, request.getDecisionIndex(), releasedSequence);
                        },
                        Daemons.POOL);
    }

    private Input.Decision halt(Input.Checkpoint released) {
        if (!release.states().hold().isDispute() || released.sequence() == 0) {
            throw new RefusedException(RefusalReason.FAILED, "this node knows of no states that differ after a result");
        }
        return new Input.Decision(DecisionKind.HALT_STATE, released.sequence(), released.chainDigest());
    }

    private static Input.Decision decision(DecideRequest request) {
        if (request.getUphold()) {
            return new Input.Decision(DecisionKind.UPHOLD, request.getReleasedSequence(), 0);
        }
        if (request.hasStateDigest() && request.getSequence() > 0) {
            return new Input.Decision(DecisionKind.CHOOSE_STATE, request.getSequence(), request.getStateDigest());
        }
        if (!request.hasChainDigest() || request.getSequence() <= 0) {
            throw new RefusedException(RefusalReason.INVALID, "a choice needs a positive sequence and a digest");
        }
        return new Input.Decision(DecisionKind.CHOOSE, request.getSequence(), request.getChainDigest());
    }
}

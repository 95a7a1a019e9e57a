package io.dsfm.ratis.node.group.lifecycle;

import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Holds a node's current {@link NodeState}, checks each transition against the table, and logs it.
 *
 * <p>The transitions that end a node ({@link #fail}, {@link #remove}, {@link #beginStop}) are <i>decided</i> here: one
 * that the table does not allow is refused. So the first cause wins, and errors during shutdown are ignored.
 *
 * <p>Roles are decided by Ratis, joining and recovery, and only <i>observed</i> here ({@link #observe}). They are
 * sampled every tick, so a short-lived state such as {@code CANDIDATE} may be skipped, and any state that the table can
 * reach is valid. Any other observation is logged as a warning and never stops the node. Because the observed role
 * lags, no safety decision may depend on it.
 *
 * <p>Threading: any thread; nothing blocks. No other lock of the node is taken under this one.
 */
public final class NodeLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

    private final String node;
    private final String group;
    private final RateLimitedWarning repeats = new RateLimitedWarning();
    private final CompletableFuture<Void> termination = new CompletableFuture<>();
    private volatile NodeState state = NodeState.STARTING;
    /** Leadership transfers in progress, including the one that shutdown performs while {@code STOPPING}. */
    private int transfers;

    public NodeLifecycle(String node, String group) {
        this.node = node;
        this.group = group;
    }

    public NodeState state() {
        return state;
    }

    /** Records the node's current role. Ignored once the node is ending. */
    public synchronized void observe(NodeState role) {
        NodeState target = role == NodeState.LEADER && isTransferring() ? NodeState.TRANSFERRING : role;
        if (target == state || state.isEnding()) {
            return;
        }
        if (!state.canReach(target)) {
            LOG.warn("unexpected state transition, please report it: node={}, from={}, to={}", node, state, target);
        }
        enter(target);
    }

    public synchronized void beginTransfer() {
        transfers++;
        tryEnter(NodeState.TRANSFERRING);
    }

    /** Records the end of a leadership transfer. The next observation shows whether it succeeded. */
    public synchronized void endTransfer() {
        transfers--;
    }

    public synchronized boolean isTransferring() {
        return transfers > 0;
    }

    /** Enters {@code FAILED}, and returns false if the node was already ending. */
    public synchronized boolean fail(Exception cause) {
        return tryEnter(NodeState.FAILED) && termination.completeExceptionally(cause);
    }

    /** Enters {@code REMOVED}, and returns false if the node was already ending. */
    public synchronized boolean remove() {
        return tryEnter(NodeState.REMOVED) && termination.complete(null);
    }

    /** Enters {@code STOPPING} and returns the previous state, or null if shutdown had already begun. */
    public synchronized @Nullable NodeState beginStop() {
        NodeState previous = state;
        return tryEnter(NodeState.STOPPING) ? previous : null;
    }

    public synchronized void endStop() {
        if (tryEnter(NodeState.STOPPED)) {
            termination.complete(null);
        }
    }

    /** Completes once the node is {@code REMOVED} or {@code STOPPED}, or fails with the cause passed to {@link #fail}. */
    public CompletableFuture<Void> termination() {
        return termination.copy();
    }

    private boolean tryEnter(NodeState target) {
        boolean isValid = state.next().contains(target);
        if (isValid) {
            enter(target);
        }
        return isValid;
    }

    private void enter(NodeState target) {
        String message = "node state changed: node=" + node + ", from=" + state + ", to=" + target + ", group=" + group;
        // A node that cannot win an election alternates between these two states indefinitely.
        boolean canRepeat = state == NodeState.FOLLOWER && target == NodeState.CANDIDATE
                || state == NodeState.CANDIDATE && target == NodeState.FOLLOWER;
        state = target;
        if (canRepeat) {
            repeats.log(LOG, Level.INFO, message, message);
        } else {
            LOG.info("{}", message);
        }
    }
}

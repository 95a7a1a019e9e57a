package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.SessionOpened;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks the calls of {@link GroupClient#ready} that are waiting for the session.
 *
 * <p>Threading: single-threaded; reads no clock.
 */
final class PendingOpenTracker {

    /** One call, whose deadline is in {@link ClientClock} time. */
    private record PendingOpen(CompletableFuture<Long> ready, long deadlineNanos) {}

    private final boolean isIdNew;
    private List<PendingOpen> waiting = new ArrayList<>();

    /** {@code isIdNew} says that no earlier client had this id, so that the group cannot have forgotten it. */
    PendingOpenTracker(boolean isIdNew) {
        this.isIdNew = isIdNew;
    }

    void add(CompletableFuture<Long> ready, long deadlineNanos) {
        waiting.add(new PendingOpen(ready, deadlineNanos));
    }

    long earliestDeadlineNanos() {
        long earliest = ClientClock.NEVER;
        for (PendingOpen opening : waiting) {
            earliest = Math.min(earliest, opening.deadlineNanos);
        }
        return earliest;
    }

    /** Completes all calls if the session is open, fails all if it is lost, and otherwise fails the expired ones. */
    void complete(ClientSession session, long nowNanos, ConnectionState state) {
        SessionOpened opened = session.opened();
        SessionLoss loss = session.loss();
        List<PendingOpen> pending = waiting;
        waiting = new ArrayList<>();
        for (PendingOpen opening : pending) {
            if (loss != null) {
                opening.ready.completeExceptionally(loss.exception(loss.what()));
            } else if (opened != null) {
                boolean isUnknown = opened.getMayBeForgotten() && !isIdNew;
                opening.ready.complete(isUnknown ? GroupClient.UNKNOWN_NUMBER : opened.getLastRequestNumber());
            } else if (opening.deadlineNanos <= nowNanos) {
                opening.ready.completeExceptionally(state.expired("deadline passed before the session was open"));
            } else {
                waiting.add(opening);
            }
        }
    }

    void close() {
        fail(RefusedException.closed());
    }

    void fail(RefusedException failure) {
        List<PendingOpen> pending = waiting;
        waiting = new ArrayList<>();
        pending.forEach(opening -> opening.ready.completeExceptionally(failure));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}

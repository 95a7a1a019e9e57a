package io.dsfm.ratis.client;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A sliding window over a session's numbered, unsettled requests. Decides which one to send next.
 *
 * <p>Numbers have no gaps. Requests are sent in order, and a refused request is resent before any higher one.
 *
 * <p>Threading: single-threaded; uses neither clock nor network.
 *
 * <p>Invariants: {@code lowest <= cursor <= next <= lowest + span}. Every unsettled request below the cursor is in
 * flight. Once a request is marked as possibly in the log, it stays marked until it is settled.
 */
final class RequestWindow {

    private final Request @Nullable [] ring;
    private final int mask;
    private final int span;
    /** The lowest unsettled number. */
    private long lowest;
    /** The next number to consider for sending. */
    private long cursor;
    /** The next number to assign. */
    private long next;

    private long sends;

    /**
     * Creates an empty window.
     *
     * @param lastRequestNumber the highest number that the group has executed for this client, or 0
     * @param span the window size: the maximum count of numbers from the lowest unsettled to the highest
     */
    RequestWindow(long lastRequestNumber, int span) {
        int capacity = Integer.highestOneBit(Math.max(1, span - 1)) << 1;
        ring = new Request[capacity];
        mask = capacity - 1;
        this.span = span;
        lowest = lastRequestNumber + 1;
        cursor = lowest;
        next = lowest;
    }

    boolean hasRoom() {
        return next - lowest < span;
    }

    boolean isEmpty() {
        return lowest == next;
    }

    /** The group may discard cached results up to this number. */
    long acknowledgedThrough() {
        return lowest - 1;
    }

    void add(Request request) {
        if (!hasRoom()) {
            throw new IllegalStateException("window is full: lowest=" + lowest + ", next=" + next + ", span=" + span);
        }
        request.requestNumber = next;
        ring[(int) next & mask] = request;
        next++;
    }

    /** Returns the next request to send, or null if all are in flight. Does not advance until {@link #onSent}. */
    @Nullable
    Request toSend() {
        for (; cursor < next; cursor++) {
            Request request = ring[(int) cursor & mask];
            if (request != null && !request.inFlight) {
                return request;
            }
        }
        return null;
    }

    /** How many numbers from the lowest unsettled one on precede the next that is sent. */
    long beforeCursor() {
        return cursor - lowest;
    }

    /** Marks the request returned by {@link #toSend} as sent. */
    void onSent(Request request) {
        if (request.requestNumber != cursor) {
            throw new IllegalStateException(
                    "sent out of order: requestNumber=" + request.requestNumber + ", cursor=" + cursor);
        }
        request.inFlight = true;
        request.sendStamp = ++sends;
        request.sent++;
        cursor++;
    }

    /** Returns the unsettled request with this number, or null. */
    @Nullable
    Request get(long number) {
        return number >= lowest && number < next ? ring[(int) number & mask] : null;
    }

    /** Settles a number and returns its request, or null if it was already settled. */
    @Nullable
    Request settle(long number) {
        Request request = get(number);
        if (request == null) {
            return null;
        }
        ring[(int) number & mask] = null;
        while (lowest < next && ring[(int) lowest & mask] == null) {
            lowest++;
        }
        cursor = Math.max(cursor, lowest);
        return request;
    }

    /** Records that a request did not enter the log. Returns whether it will be resent. */
    boolean onRefused(long number) {
        Request request = get(number);
        if (request == null || !request.inFlight) {
            return false;
        }
        request.inFlight = false;
        cursor = Math.min(cursor, number);
        return true;
    }

    /** Marks a request for resending, because no response to it will arrive. */
    void onUnknown(long number) {
        Request request = get(number);
        if (request != null && request.inFlight) {
            becomeUnknown(request);
        }
    }

    /**
     * Records that a transmission was not executed because the group expects a lower number, and marks the requests from
     * that number on for resending. The request may still be executed: the outcome need not be that of its latest
     * transmission, because a new leader repeats the outcomes that it had not released yet.
     *
     * @param isFinal false if the outcome is provisional, so that a later entry may overturn it
     * @return false if the group expects a number that it had already answered, which means it has lost that result
     */
    boolean onOutOfOrder(long number, long expectedNumber, boolean isFinal) {
        Request request = get(number);
        if (request == null || !request.inFlight) {
            return true;
        }
        becomeUnknown(request);
        if (isFinal && expectedNumber < lowest && isProvablyFresh(request)) {
            return false;
        }
        markFrom(expectedNumber, request);
        return true;
    }

    /**
     * Whether the outcome cannot be a late response: it must answer a transmission that was sent after all numbers
     * below {@code lowest} were settled.
     */
    private boolean isProvablyFresh(Request request) {
        if (request.missedFrom != lowest) {
            request.missedFrom = lowest;
            request.staleOutcomes = request.sent;
        }
        return --request.staleOutcomes < 0;
    }

    private void markFrom(long expectedNumber, Request request) {
        long number = request.requestNumber;
        for (long lower = number - 1; lower >= Math.max(lowest, expectedNumber); lower--) {
            Request earlier = ring[(int) lower & mask];
            if (earlier != null) {
                if (!earlier.inFlight || earlier.sendStamp > request.sendStamp) {
                    // All lower numbers are already marked for resending.
                    return;
                }
                becomeUnknown(earlier);
            }
        }
    }

    /**
     * Marks all unsettled requests for resending, because no responses to them will arrive. Their provisional outcomes
     * may be revoked unnoticed, so a later confirmation must not apply to them.
     */
    void restart() {
        forEach(request -> {
            request.forgetProvisional();
            onUnknown(request.requestNumber);
        });
        cursor = lowest;
    }

    /** Visits the unsettled requests in order. */
    void forEach(Consumer<Request> action) {
        for (long number = lowest; number < next; number++) {
            Request request = ring[(int) number & mask];
            if (request != null) {
                action.accept(request);
            }
        }
    }

    private void becomeUnknown(Request request) {
        request.inFlight = false;
        request.mayBeInLog = true;
        cursor = Math.min(cursor, request.requestNumber);
    }

    /** Checks the invariants; for tests. */
    void validate() {
        if (lowest > cursor || cursor > next || next - lowest > span) {
            throw new IllegalStateException(
                    "window broken: lowest=" + lowest + ", cursor=" + cursor + ", next=" + next + ", span=" + span);
        }
        for (long number = lowest; number < cursor; number++) {
            Request request = ring[(int) number & mask];
            if (request != null && (!request.inFlight || request.requestNumber != number)) {
                throw new IllegalStateException(
                        "request left behind: requestNumber=" + request.requestNumber + ", cursor=" + cursor);
            }
        }
    }
}

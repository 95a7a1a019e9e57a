package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import org.jspecify.annotations.Nullable;

/**
 * Sends each event of an input to its audience.
 *
 * <p>Threading: one thread. Reused across inputs.
 */
final class EventRouter {

    private final Venue venue;
    /** Whether the events of the current input have audiences, which those of version 2 do not. */
    private boolean hasAudiences;

    private long senderId;

    EventRouter(Venue venue) {
        this.venue = venue;
    }

    void begin(long traderId) {
        hasAudiences = venue.hasAudiences();
        senderId = traderId;
    }

    boolean hasAudiences() {
        return hasAudiences;
    }

    void send(Outputs outputs, @Nullable InputContext input, EventType type, byte[] bytes, int length) {
        if (hasAudiences && input != null) {
            try {
                address(input, outputs, type, bytes, length);
                return;
            } catch (UnsupportedOperationException e) {
                if (isRunByDsfm(input)) {
                    throw e; // a wrapper drops audiences, and must not make private events public
                }
                hasAudiences =
                        false; // a program for DSFM 1.0 calls the engine itself, and expects the events of version 2
            }
        }
        if (type != EventType.MASS_CANCELLED) { // version 2 has the command, but not this event
            outputs.event(type.code(), bytes, 0, length);
        }
    }

    private void address(InputContext input, Outputs outputs, EventType type, byte[] bytes, int length) {
        switch (type) {
            case SYMBOL_ADDED, STATE_SET, CONFIGURED, DEPTH, TOP_OF_BOOK, PUBLIC_TRADE -> {
                outputs.event(Audience.EVERYBODY, type.code(), bytes, 0, length);
                venue.onPublicEvent(input);
            }
            case ACCEPTED, CANCELLED, REJECTED, REPLACED, TRIGGERED, OWN_FILL, MASS_CANCELLED, OPERATOR_SET -> {
                long ownerId = BigEndian.getLong(bytes, 0); // each of these starts with its recipient
                // The sender is registered only once its command has been accepted.
                String owner = ownerId == senderId ? input.caller() : venue.callerOf(ownerId);
                outputs.eventFor(owner, ownerId, type.code(), bytes, 0, length);
            }
            default -> outputs.event(Audience.FOLLOWERS, type.code(), bytes, 0, length);
        }
    }

    private static boolean isRunByDsfm(InputContext input) {
        try {
            input.activeVersion();
            return true;
        } catch (UnsupportedOperationException e) {
            return false;
        }
    }
}

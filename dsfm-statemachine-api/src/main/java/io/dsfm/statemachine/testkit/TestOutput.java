package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import java.util.List;

/**
 * The output of one input or timer, with the audience of each event.
 *
 * @param sender the client that sent the input; {@link Recipient#ANONYMOUS} for a timer
 * @param input the input; empty for a timer
 * @param reply the reply; empty for a timer
 * @param events all events in order, as a client with the right {@code follow} sees them
 */
public record TestOutput(Recipient sender, byte[] input, byte[] reply, List<Event> events) {

    /** An event, with its type and its audience, which is null if it has none. */
    public record Event(int type, byte[] bytes, Audience audience) {

        private boolean isFor(Recipient client) {
            return audience != null && audience.includes(client);
        }

        /** The text that follows the event in a message. */
        String audienceSuffix() {
            return audience == null ? "" : " -> " + audience;
        }
    }

    /** Copies the list of events. */
    public TestOutput {
        events = List.copyOf(events);
    }

    /** Returns what a client gets by subscribing to its own events: those for that client or for everybody. */
    public List<Event> eventsFor(Recipient client) {
        return events.stream().filter(event -> event.isFor(client)).toList();
    }

    /** Returns the events in the sender's result, which also has those without an audience. */
    public List<Event> eventsInResult() {
        return events.stream()
                .filter(event -> event.audience() == null || event.isFor(sender))
                .toList();
    }
}

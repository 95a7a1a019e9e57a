package io.dsfm.statemachine;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Who may see an event: everybody, named recipients, or only the clients that have the right {@code follow}. Those
 * clients see every event in the result stream. The audience is part of the output that DSFM compares.
 *
 * @param isEverybody whether every client may see the event
 * @param recipients the recipients, sorted and distinct; empty if the event is for everybody
 */
public record Audience(boolean isEverybody, List<Recipient> recipients) {

    private static final Comparator<Recipient> ORDER =
            Comparator.comparing(Recipient::caller).thenComparingLong(Recipient::clientId);

    /** Every client that may submit, query or follow. */
    public static final Audience EVERYBODY = new Audience(true, List.of());

    /** No recipient: the event appears only in the complete result stream, which needs the right {@code follow}. */
    public static final Audience FOLLOWERS = new Audience(false, List.of());

    /** Sorts the recipients, so that their order does not affect the output, and drops {@link Recipient#ANONYMOUS}. */
    public Audience {
        if (isEverybody && !recipients.isEmpty()) {
            throw new IllegalArgumentException("an event for everybody has no recipients: recipients=" + recipients);
        }
        recipients = recipients.stream()
                .filter(recipient -> !recipient.equals(Recipient.ANONYMOUS))
                .sorted(ORDER)
                .distinct()
                .toList();
    }

    /** Returns the audience of these recipients. Without any, it equals {@link #FOLLOWERS}. */
    public static Audience of(Collection<Recipient> recipients) {
        return new Audience(false, List.copyOf(recipients));
    }

    /** Returns the audience of these recipients. */
    public static Audience of(Recipient... recipients) {
        return of(List.of(recipients));
    }

    /** Returns the audience of the authenticated clients with these names. An empty name matches none. */
    public static Audience named(String... callers) {
        return of(Arrays.stream(callers).map(Recipient::named).toList());
    }

    /** Whether the event is for this client. */
    public boolean includes(Recipient client) {
        return isEverybody || recipients.contains(client);
    }

    @Override
    public String toString() {
        if (recipients.isEmpty()) {
            return isEverybody ? "everybody" : "followers";
        }
        return recipients.stream().map(Recipient::toString).collect(Collectors.joining(",", "[", "]"));
    }
}

package io.dsfm.ratis.stream;

import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.internal.EventCodec;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects results for a subscriber. A result passes if it belongs to one of the clients and has an event of one of the
 * types. It is delivered with its reply and only the matching events.
 *
 * <p>Threading: immutable.
 *
 * @param clients client ids, where 0 means timers; empty matches all
 * @param eventTypes event types; empty matches all results, including those without events
 * @param recipient null for complete results. Otherwise, only the events for this recipient or for everybody pass,
 *     without the result's reply, client id, number and chain digest. A node replaces {@link Recipient#ANONYMOUS} with
 *     the subscriber's own name. Any recipient other than the subscriber needs the right {@code follow}
 */
public record ResultFilter(
        Set<Long> clients,
        Set<Integer> eventTypes,
        @Nullable Recipient recipient) {

    /** Passes every result. */
    public static final ResultFilter ALL = new ResultFilter(Set.of(), Set.of());

    /** Passes the events for the subscriber or for everybody. It does not need the right {@code follow}. */
    public static final ResultFilter OWN = ALL.forRecipient(Recipient.ANONYMOUS);

    /**
     * Passes the events for everybody, for the subscriber, and for every caller that the subscriber may act for. An
     * event's audience names only these recipients. It needs the right {@code delegate}, but not {@code follow}. Its
     * {@link #recipient()} is a placeholder that only a node can resolve.
     */
    public static final ResultFilter DELEGATED = ALL.forRecipient(Recipient.named("\0delegated"));

    /** The maximum number of clients, and of event types, in a filter. */
    public static final int NAMES_MAX = 1_024;

    /** Copies the sets. */
    public ResultFilter {
        clients = Set.copyOf(clients);
        eventTypes = Set.copyOf(eventTypes);
        if (clients.size() > NAMES_MAX || eventTypes.size() > NAMES_MAX) {
            throw new IllegalArgumentException("filter too large: clients=" + clients.size() + ", eventTypes="
                    + eventTypes.size() + ", accepted: up to " + NAMES_MAX);
        }
        if (recipient != null && !clients.isEmpty()) {
            throw new IllegalArgumentException(
                    "a recipient cannot filter by the sender of an input: clients=" + clients);
        }
    }

    /** Creates a filter for complete results. */
    public ResultFilter(Set<Long> clients, Set<Integer> eventTypes) {
        this(clients, eventTypes, null);
    }

    /** Returns a copy that passes only what this recipient may see. */
    public ResultFilter forRecipient(Recipient wanted) {
        return new ResultFilter(clients, eventTypes, Objects.requireNonNull(wanted));
    }

    /** Returns a copy that passes only the events of these types; empty matches all. */
    public ResultFilter withEventTypes(Set<Integer> wanted) {
        return new ResultFilter(clients, wanted, recipient);
    }

    /** Whether this filter is {@link #DELEGATED}, with any event types. */
    public boolean isDelegated() {
        return Objects.equals(recipient, DELEGATED.recipient);
    }

    /** Whether this filter passes everything. */
    public boolean isAll() {
        return clients.isEmpty() && eventTypes.isEmpty() && recipient == null;
    }

    /** Filters a valid record. Returns the record itself, a copy with fewer events, or null if it does not pass. */
    public byte @Nullable [] apply(byte[] record) {
        if (recipient != null) {
            return ResultViews.forRecipients(record, recipient::equals, eventTypes);
        }
        if (!clients.isEmpty() && !clients.contains(ResultCodec.clientId(record))) {
            return null;
        }
        return eventTypes.isEmpty() ? record : withEvents(record);
    }

    private byte @Nullable [] withEvents(byte[] record) {
        ByteBuffer in = ByteBuffer.wrap(record);
        int countAt = ResultCodec.REPLY_AT + 4 + in.getInt(ResultCodec.REPLY_AT);
        int count = in.getInt(countAt);
        int wanted = 0;
        int wantedBytes = 0;
        int at = countAt + 4;
        for (int i = 0; i < count; i++) {
            int eventBytes = 8 + in.getInt(at + 4);
            if (eventTypes.contains(EventCodec.type(in.getInt(at)))) {
                wanted++;
                wantedBytes += eventBytes;
            }
            at += eventBytes;
        }
        if (wanted == 0 || wanted == count) {
            return wanted == 0 ? null : record;
        }
        ByteBuffer out = ByteBuffer.allocate(countAt + 4 + wantedBytes);
        out.put(record, 0, countAt).putInt(wanted);
        at = countAt + 4;
        for (int i = 0; i < count; i++) {
            int eventBytes = 8 + in.getInt(at + 4);
            if (eventTypes.contains(EventCodec.type(in.getInt(at)))) {
                out.put(record, at, eventBytes);
            }
            at += eventBytes;
        }
        ResultCodec.seal(out.array(), out.capacity());
        return out.array();
    }
}

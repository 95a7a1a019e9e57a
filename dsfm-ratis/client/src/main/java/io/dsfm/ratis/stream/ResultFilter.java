package io.dsfm.ratis.stream;

import java.nio.ByteBuffer;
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
 */
public record ResultFilter(Set<Long> clients, Set<Integer> eventTypes) {

    /** Passes every result. */
    public static final ResultFilter ALL = new ResultFilter(Set.of(), Set.of());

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
    }

    /** Whether this filter passes everything. */
    public boolean isAll() {
        return clients.isEmpty() && eventTypes.isEmpty();
    }

    /** Filters a valid record. Returns the record itself, a copy with fewer events, or null if it does not pass. */
    public byte @Nullable [] apply(byte[] record) {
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
            if (eventTypes.contains(in.getInt(at))) {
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
            if (eventTypes.contains(in.getInt(at))) {
                out.put(record, at, eventBytes);
            }
            at += eventBytes;
        }
        ResultCodec.seal(out.array(), out.capacity());
        return out.array();
    }
}

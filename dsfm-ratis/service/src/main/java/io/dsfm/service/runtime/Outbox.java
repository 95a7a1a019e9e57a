package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.FieldWriter;
import io.dsfm.service.wire.Fields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The calls that the group has sent, until their reply handler has run.
 *
 * <pre>
 * send --> PENDING --the handler returns, or there is none--> gone
 *          PENDING --the handler fails or is missing, or the outcome is forgotten--> UNRESOLVED --$Resolve--> gone
 * </pre>
 *
 * <p>Each rpc that has a reply handler has a table {@code $calls:outbox:TYPE:RPC}, whose row count tells a new version whether it
 * needs that handler. If a request type's only handler names no rpc, its calls are in {@code $calls:outbox:TYPE}, as in version
 * 1.0. Calls without a handler are in {@code $calls:outbox}. The rpc in a call's row chooses the handler, whatever the table.
 */
final class Outbox {

    /** A table of calls. The type of their requests is null if they were sent without a reply handler. */
    record Shelf(TableSlot table, @Nullable String type) {

        boolean expectsHandler() {
            return type != null;
        }
    }

    /** A stored call. Only an unresolved one can have an outcome. */
    record Entry(
            Shelf shelf,
            Item item,
            long sentNanos,
            @Nullable EncodedOutcome outcome) {

        Entry withOutcome(@Nullable EncodedOutcome next) {
            return new Entry(shelf, item, sentNanos, next);
        }
    }

    /** Of a request and of a response. {@code $Reply} carries both, and must fit into the default size of an input. */
    static final int MESSAGE_BYTES_MAX = 30 * 1024;

    static final long BACKLOG_BYTES_MAX = 64L << 20;

    private static final String PLAIN_TABLE = SystemTables.CALLS_PREFIX + "outbox";
    private static final String HANDLED_PREFIX = PLAIN_TABLE + ":";
    private static final byte PENDING = 0;
    private static final byte UNRESOLVED = 1;

    private final Rows rows;
    private final Founding founding;
    private final PairTable pairs;
    private final ReplyHandlers handlers;
    private final int backlogMax;
    private final Shelf plain;
    private final IdentityHashMap<ReplyHandler, Shelf> byHandler = new IdentityHashMap<>();
    private final List<Shelf> shelves = new ArrayList<>();
    private @Nullable Rejection lastFull;

    Outbox(Definition definition, Rows rows, Founding founding, PairTable pairs) {
        this.rows = rows;
        this.founding = founding;
        this.pairs = pairs;
        this.handlers = definition.handlers().replies();
        this.backlogMax = definition.service().backlog();
        this.plain = new Shelf(rows.table(PLAIN_TABLE), null);
        Map<String, Shelf> byTable = new TreeMap<>();
        typesByTable(handlers).forEach((table, type) -> byTable.put(table, new Shelf(rows.table(table), type)));
        handlers.byType().forEach((type, ofType) -> {
            for (ReplyHandler handler : ofType) {
                boolean isByType =
                        ofType.size() == 1 && handler.target().basis().isImplied();
                byHandler.put(handler, byTable.get(isByType ? HANDLED_PREFIX + type : tableOf(type, handler)));
            }
        });
        shelves.addAll(byTable.values());
        shelves.add(plain);
    }

    /** Returns the tables whose calls the handlers may serve, with the type of their requests. */
    private static Map<String, String> typesByTable(ReplyHandlers handlers) {
        Map<String, String> types = new TreeMap<>();
        handlers.byType().forEach((type, ofType) -> {
            types.put(HANDLED_PREFIX + type, type);
            ofType.forEach(handler -> types.put(tableOf(type, handler), type));
        });
        return types;
    }

    private static String tableOf(String type, ReplyHandler handler) {
        return HANDLED_PREFIX + type + ":" + handler.target().rpc();
    }

    /** Refuses a state with calls that expect a reply handler that is not among {@code handlers}. */
    static void requireHandlers(Map<String, Long> rowCounts, ReplyHandlers handlers) throws IOException {
        Set<String> handled = typesByTable(handlers).keySet();
        StringBuilder problems = new StringBuilder();
        rowCounts.forEach((table, count) -> {
            if (table.startsWith(HANDLED_PREFIX) && !handled.contains(table)) {
                String request = table.substring(HANDLED_PREFIX.length()).replace(":", ", method=");
                problems.append("request=" + request + ", calls=" + count + "; ");
            }
        });
        if (!problems.isEmpty()) {
            throw new IOException("this version has no @OnReply handler for pending or unresolved calls: " + problems
                    + "add the handler, or wait until 'dsfm calls' shows none");
        }
    }

    /** Returns the pair that a call to this peer belongs to. It is stored with its first call. */
    PairState pairFor(String peer, long nowNanos) {
        PairState pair = pairs.get(peer);
        return pair != null ? pair : pairs.create(peer, nowNanos);
    }

    /** Throws a {@link Rejection} if the pair's backlog has no room for another call. */
    void requireRoom(PairState pair, int requestBytes) {
        long calls = pair.pendingCalls() + pair.unresolvedCalls;
        long bytes = pair.pendingBytes + pair.unresolvedBytes;
        if (calls >= backlogMax || bytes + requestBytes > BACKLOG_BYTES_MAX) {
            lastFull = new Rejection(
                    Code.RESOURCE_EXHAUSTED,
                    "too many calls wait for a group: peer=" + pair.peer + ", calls=" + calls + ", bytes=" + bytes
                            + ", accepted: up to " + backlogMax + " calls and " + BACKLOG_BYTES_MAX
                            + " bytes; retry when it has caught up");
            throw lastFull;
        }
    }

    /** Whether {@link #requireRoom} has thrown this. */
    boolean hasThrown(Rejection rejection) {
        return rejection.equals(lastFull);
    }

    /** Returns this version's handler of a stored call, or null if it has none, or if the call expects none. */
    @Nullable
    ReplyHandler handlerOf(PairState pair, Entry entry) {
        String type = entry.shelf().type();
        return type == null ? null : handlers.find(type, entry.item().method(), pair.peer, founding.isOwn(pair.peer));
    }

    /** Stores a call and its pair. */
    void add(PairState pair, @Nullable ReplyHandler handler, String method, byte[] request, long nowNanos) {
        append(pair, byHandler.getOrDefault(handler, plain), method, request, nowNanos);
        pairs.put(pair);
    }

    /** Removes the oldest call of a stream, which must have one. The caller must store the pair. */
    Entry settle(PairState pair, PairState.Sent stream) {
        stream.settledThrough++;
        Entry entry = Objects.requireNonNull(
                remove(pair.keyOf(PENDING, stream.stream, stream.settledThrough)), "a pending call has no row");
        pair.pendingBytes -= entry.item().request().length;
        return entry;
    }

    /** Keeps a settled call for an operator. The caller must store the pair. */
    void addUnresolved(PairState pair, Entry entry) {
        put(pair, UNRESOLVED, entry);
        pair.unresolvedCalls++;
        pair.unresolvedBytes += sizeOf(entry);
    }

    /** Removes an unresolved call, and returns it if it existed. The caller must store the pair. */
    @Nullable
    Entry removeUnresolved(PairState pair, long stream, long number) {
        Entry entry = remove(pair.keyOf(UNRESOLVED, stream, number));
        if (entry != null) {
            pair.unresolvedCalls--;
            pair.unresolvedBytes -= sizeOf(entry);
        }
        return entry;
    }

    /** Returns the next pending calls of a stream, in order. Only an empty list means that there are none. */
    List<Entry> pending(PairState pair, PairState.Sent stream, long after, int callsMax) {
        long first = Math.max(after, stream.settledThrough) + 1;
        if (after >= stream.sentThrough || first > stream.sentThrough) {
            return List.of();
        }
        int count = (int) Math.min(callsMax, stream.sentThrough - first + 1);
        return scan(
                pair.keyOf(PENDING, stream.stream, first), pair.keyOf(PENDING, stream.stream, first + count), count);
    }

    /** Like {@link #pending}, for the unresolved calls of all streams. */
    List<Entry> unresolved(PairState pair, long afterStream, long afterNumber, int callsMax) {
        byte[] after = pair.keyOf(UNRESOLVED, afterStream, afterNumber);
        byte[] from = Arrays.copyOf(after, after.length + 1);
        byte[] end = pair.keyOf(UNRESOLVED, -1, -1);
        return Arrays.compareUnsigned(from, end) < 0 ? scan(from, end, callsMax) : List.of();
    }

    /** Gives the calls that the group has made to itself its new name. None of them has been delivered yet. */
    void onFounded(String name, long nowNanos) {
        PairState unnamed = pairs.get(PairTable.UNNAMED);
        if (unnamed == null) {
            return;
        }
        pairs.remove(unnamed);
        PairState own = pairFor(name, nowNanos);
        for (PairState.Sent stream = unnamed.oldestPending(); stream != null; stream = unnamed.oldestPending()) {
            Entry entry = settle(unnamed, stream);
            append(own, entry.shelf(), entry.item().method(), entry.item().request(), entry.sentNanos());
        }
        pairs.put(own);
    }

    private void append(PairState pair, Shelf shelf, String method, byte[] request, long sentNanos) {
        PairState.Sent stream = pair.current();
        stream.sentThrough++;
        pair.pendingBytes += request.length;
        Item item = new Item(stream.stream, stream.sentThrough, method, request);
        put(pair, PENDING, new Entry(shelf, item, sentNanos, null));
    }

    private void put(PairState pair, byte kind, Entry entry) {
        Item item = entry.item();
        FieldWriter row = new FieldWriter()
                .fixed(1, entry.sentNanos())
                .string(2, item.method())
                .bytes(3, item.request());
        if (entry.outcome() != null) {
            row.element(4, entry.outcome().encode());
        }
        rows.put(entry.shelf().table(), pair.keyOf(kind, item.stream(), item.number()), row.toBytes());
    }

    private @Nullable Entry remove(byte[] key) {
        for (Shelf shelf : shelves) {
            byte[] row = shelf.table().rowCount() == 0 ? null : rows.put(shelf.table(), key, null);
            if (row != null) {
                return decode(shelf, key, row);
            }
        }
        return null;
    }

    /** Returns the first rows of a range, from all tables. */
    private List<Entry> scan(byte[] from, byte[] end, int callsMax) {
        TreeMap<byte[], Entry> merged = new TreeMap<>(Arrays::compareUnsigned);
        for (Shelf shelf : shelves) {
            byte[] next = from;
            int left = shelf.table().rowCount() == 0 ? 0 : callsMax;
            while (left > 0) {
                List<byte[]> found = rows.scan(shelf.table(), next, end, false, left);
                for (int i = 0; i < found.size(); i += 2) {
                    byte[] key = found.get(i);
                    merged.put(key, decode(shelf, key, found.get(i + 1)));
                    next = Arrays.copyOf(key, key.length + 1);
                }
                left = found.isEmpty() ? 0 : left - found.size() / 2;
            }
        }
        return merged.values().stream().limit(callsMax).toList();
    }

    private static Entry decode(Shelf shelf, byte[] key, byte[] row) {
        Fields in = Fields.of(row);
        Item item = new Item(PairState.streamOf(key), PairState.numberOf(key), in.string(2), in.bytes(3));
        return new Entry(shelf, item, in.fixed(1), EncodedOutcome.readFrom(in, 4));
    }

    private static long sizeOf(Entry entry) {
        EncodedOutcome outcome = entry.outcome();
        return entry.item().request().length + (outcome == null ? 0L : outcome.response().length);
    }
}

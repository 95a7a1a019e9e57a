package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The group's history id, and a {@link PairState} for each group that it calls or is called by. A service that has neither
 * called nor been called has none of these rows.
 */
final class PairTable {

    static final String HISTORY_TABLE = SystemTables.CALLS_PREFIX + "history";
    static final String PAIRS_TABLE = SystemTables.CALLS_PREFIX + "pairs";
    static final int PAIRS_MAX = 1024;

    /** The peer of the calls that a group makes to itself before it is founded. */
    static final String UNNAMED = "";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int SHOWN_NAME_LENGTH_MAX = 128;
    private static final byte[] HISTORY_KEY = {0};
    /** The row of {@link #UNNAMED}, since a snapshot cannot hold an empty key. */
    private static final byte[] UNNAMED_KEY = {0};

    private static final long NANOS_PER_MICRO = 1_000;

    private final Rows rows;
    private final SystemTables system;
    private final Founding founding;
    private final TableSlot history;
    private final TableSlot pairs;

    PairTable(Rows rows, SystemTables system, Founding founding) {
        this.rows = rows;
        this.system = system;
        this.founding = founding;
        this.history = rows.table(HISTORY_TABLE);
        this.pairs = rows.table(PAIRS_TABLE);
    }

    static void requireValidName(String group) {
        if (!NAME.matcher(group).matches()) {
            throw new Rejection(
                    Code.INVALID_ARGUMENT,
                    "invalid name of a group: name='" + Failures.shorten(group, SHOWN_NAME_LENGTH_MAX)
                            + "', accepted: 1 to 64 letters, digits, '.', '_' and '-'");
        }
    }

    /** Returns the group's history id, or {@link PairState#NO_HISTORY} if it has never needed one. */
    long history() {
        byte[] row = history.rowCount() == 0 ? null : rows.get(history, HISTORY_KEY);
        return row == null ? PairState.NO_HISTORY : Keys.LONG.decode(row);
    }

    /** Returns the group's history id, and takes it from the log time if there is none. */
    long ensureHistory(long nowNanos) {
        long id = history();
        if (id == PairState.NO_HISTORY) {
            id = Math.max(1, nowNanos);
            rows.put(history, HISTORY_KEY, Keys.LONG.encode(id));
            system.mark();
        }
        return id;
    }

    @Nullable
    PairState get(String peer) {
        byte[] key = peer.getBytes(StandardCharsets.UTF_8);
        byte[] row = rows.get(pairs, rowKey(key));
        return row == null ? null : PairState.decode(peer, key, row);
    }

    /** Like {@link #get}, but rejects an unknown peer. */
    PairState require(String peer) {
        requireValidName(peer);
        PairState pair = get(peer);
        if (pair == null) {
            throw new Rejection(Code.NOT_FOUND, "the group has no calls to or from this peer: peer=" + peer);
        }
        return pair;
    }

    /** Returns a new pair, which the caller must {@link #put}. Throws a {@link Rejection} if there are too many. */
    PairState create(String peer, long nowNanos) {
        if (pairs.rowCount() >= PAIRS_MAX) {
            throw new Rejection(
                    Code.RESOURCE_EXHAUSTED,
                    "the group has calls with too many peers: peer=" + peer + ", accepted: up to " + PAIRS_MAX);
        }
        PairState pair = new PairState(peer, peer.getBytes(StandardCharsets.UTF_8));
        pair.sent.add(new PairState.Sent(ensureHistory(nowNanos)));
        return pair;
    }

    void put(PairState pair) {
        rows.put(pairs, rowKey(pair.key), pair.encode());
    }

    void remove(PairState pair) {
        rows.put(pairs, rowKey(pair.key), null);
    }

    private static byte[] rowKey(byte[] name) {
        return name.length == 0 ? UNNAMED_KEY : name;
    }

    /** Returns all pairs, ordered by the peer's name. */
    List<PairState> all() {
        List<PairState> all = new ArrayList<>();
        byte[] from = Rows.FIRST_KEY;
        while (all.size() < pairs.rowCount()) {
            List<byte[]> found = rows.scan(pairs, from, null, false, (int) pairs.rowCount() - all.size());
            if (found.isEmpty()) {
                break;
            }
            for (int i = 0; i < found.size(); i += 2) {
                byte[] key = found.get(i);
                byte[] name = Arrays.equals(key, UNNAMED_KEY) ? new byte[0] : key;
                all.add(PairState.decode(new String(name, StandardCharsets.UTF_8), name, found.get(i + 1)));
                from = Arrays.copyOf(key, key.length + 1);
            }
        }
        return all;
    }

    /** Takes a new history id and stops the pairs, in a transaction of its own. */
    void onHistoryLost(long nowMicros) {
        long previous = history();
        if (previous == PairState.NO_HISTORY) {
            return;
        }
        long next = Math.max(previous + 1, nowMicros * NANOS_PER_MICRO);
        String ownName = founding.name();
        rows.begin();
        rows.put(history, HISTORY_KEY, Keys.LONG.encode(next));
        for (PairState pair : all()) {
            pair.sent.add(new PairState.Sent(next));
            if (pair.peer.equals(ownName)) { // both ends have lost the same history
                pair.accept(next);
            } else {
                pair.stop("this group has lost history");
            }
            put(pair);
        }
        rows.commit();
    }

    /** Executes {@code $Continue}. */
    PairState resume(String peer, long ownHistory, long peerHistory) {
        PairState pair = require(peer);
        if (peerHistory == PairState.NO_HISTORY) {
            throw new Rejection(Code.INVALID_ARGUMENT, "the peer's history id is missing: peer=" + peer);
        }
        if (ownHistory != pair.ownHistory() || pair.isRetired(peerHistory)) {
            throw new Rejection(
                    Code.FAILED_PRECONDITION,
                    "a history id is out of date: peer=" + peer + ", ownHistory=" + ownHistory + ", peerHistory="
                            + peerHistory + "; list the calls again");
        }
        pair.accept(peerHistory);
        put(pair);
        return pair;
    }
}

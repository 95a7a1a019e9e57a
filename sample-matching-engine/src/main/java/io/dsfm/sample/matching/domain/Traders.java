package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The authenticated callers that have had orders, and their trader ids. An order stores only the id.
 *
 * <p>Threading: one thread. Lookups allocate nothing.
 */
final class Traders {

    /** {@code digest} covers this trader and all that were registered earlier. */
    private record Trader(long id, String caller, long digest) {}

    private final List<Trader> byRegistration = new ArrayList<>();
    private final List<Trader> byId = new ArrayList<>();
    private final Map<String, Trader> byCaller = new TreeMap<>();

    int count() {
        return byRegistration.size();
    }

    boolean contains(String caller) {
        return byCaller.containsKey(caller);
    }

    /** Returns the caller that has this trader id, or the empty string. */
    String callerOf(long id) {
        int position = search(id);
        return position < 0 ? "" : byId.get(position).caller();
    }

    /** Returns the caller's trader id, or the id under which it would be registered, which no client can have. */
    long idOf(String caller) {
        Trader known = byCaller.get(caller);
        return known == null ? -1L - count() : known.id();
    }

    /** Like {@link #idOf(String)}, under version 3, where a caller registers with its client id if that is free. */
    long idOf(String caller, long clientId) {
        Trader known = byCaller.get(caller);
        if (known != null) {
            return known.id();
        }
        // A client id may be taken: all callers of an API port share one, and an expired one can be claimed again.
        long id = search(clientId) < 0 ? clientId : Long.MAX_VALUE - count();
        while (search(id) >= 0) {
            id--;
        }
        return id;
    }

    void register(long id, String caller) {
        long digest = CallerName.appendTo(Digest64.append(digest(), id), caller);
        Trader trader = new Trader(id, caller, digest);
        byRegistration.add(trader);
        byId.add(-1 - search(id), trader);
        byCaller.put(caller, trader);
    }

    /** Undoes all registrations after the first {@code count}. */
    void truncate(int count) {
        while (count() > count) {
            Trader last = byRegistration.remove(count() - 1);
            byId.remove(search(last.id()));
            byCaller.remove(last.caller());
        }
    }

    long digest() {
        return count() == 0 ? Digest64.EMPTY : byRegistration.get(count() - 1).digest();
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(count());
        for (Trader trader : byRegistration) {
            out.writeLong(trader.id());
            CallerName.write(out, trader.caller());
        }
    }

    /** Registers the traders of a snapshot. */
    void read(DataInputStream in, boolean hasNegativeIds) throws IOException {
        int count = in.readInt();
        SnapshotInput.check(count >= 0 && count <= Limits.MAX_TRADERS, "traders", count);
        for (int i = 0; i < count; i++) {
            long id = in.readLong();
            String caller = CallerName.read(in);
            boolean isPossible = id >= 0 || hasNegativeIds && id == -1 - i;
            SnapshotInput.check(isPossible && search(id) < 0 && !contains(caller), "trader", id);
            register(id, caller);
        }
    }

    /** Like {@link java.util.Collections#binarySearch}, which would need an object as the key. */
    private int search(long id) {
        int low = 0;
        int high = byId.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            long found = byId.get(middle).id();
            if (found == id) {
                return middle;
            }
            if (found < id) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return -1 - low;
    }
}

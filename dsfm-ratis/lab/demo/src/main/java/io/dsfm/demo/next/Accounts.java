package io.dsfm.demo.next;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Each client's balance of fees paid and rebates received. Zero balances are not stored.
 *
 * <p>Threading: one thread.
 */
final class Accounts {

    private final TreeMap<Long, Long> balances = new TreeMap<>();
    /** The sum of the digests of all accounts, so it does not depend on the order of updates. */
    private long digest;

    /** Adds an amount, which may be negative, and returns the new balance. */
    long add(long clientId, long amount) {
        long before = balances.getOrDefault(clientId, 0L);
        long after = before + amount;
        digest += digest(clientId, after) - digest(clientId, before);
        if (after == 0) {
            balances.remove(clientId);
        } else {
            balances.put(clientId, after);
        }
        return after;
    }

    private static long digest(long clientId, long balance) {
        return balance == 0 ? 0 : Digest64.append(Digest64.mix(clientId), balance);
    }

    long digest() {
        return digest;
    }

    void clear() {
        balances.clear();
        digest = 0;
    }

    /** Writes the accounts in ascending order of client id. */
    void write(DataOutputStream out) throws IOException {
        out.writeInt(balances.size());
        for (Map.Entry<Long, Long> each : balances.entrySet()) {
            out.writeLong(each.getKey());
            out.writeLong(each.getValue());
        }
    }

    void read(DataInputStream in) throws IOException {
        clear();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            long clientId = in.readLong();
            long balance = in.readLong();
            boolean isInOrder = balances.isEmpty() || clientId > balances.lastKey();
            if (!isInOrder || balance == 0) {
                throw new IOException("invalid account in snapshot: clientId=" + clientId + ", balance=" + balance);
            }
            add(clientId, balance);
        }
        if (count < 0) {
            throw new IOException("invalid number of accounts in snapshot: count=" + count);
        }
    }
}

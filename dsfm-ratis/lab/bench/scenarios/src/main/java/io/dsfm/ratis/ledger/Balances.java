package io.dsfm.ratis.ledger;

import java.util.TreeMap;
import org.agrona.collections.Long2LongHashMap;

/** Where a {@link SpiLedger} keeps the cents of each account. */
interface Balances {

    /** The balance of an account that does not exist. */
    long ABSENT = Long.MIN_VALUE;

    long get(long account);

    /** Sets a balance, or removes the account if it is {@link #ABSENT}. Returns the previous balance. */
    long set(long account, long cents);

    int size();

    /** Ordered, like a table. It is the usual way to get the key order that a canonical snapshot needs. */
    final class Tree implements Balances {
        private static final class Account {
            long cents = ABSENT;
        }

        private final TreeMap<Long, Account> accounts = new TreeMap<>();

        @Override
        public long get(long account) {
            Account found = accounts.get(account);
            return found == null ? ABSENT : found.cents;
        }

        @Override
        public long set(long account, long cents) {
            Account found = accounts.computeIfAbsent(account, id -> new Account());
            long before = found.cents;
            found.cents = cents;
            if (cents == ABSENT) {
                accounts.remove(account);
            }
            return before;
        }

        @Override
        public int size() {
            return accounts.size();
        }
    }

    /** As fast as it gets: no objects and no order. */
    final class Hash implements Balances {
        private final Long2LongHashMap accounts = new Long2LongHashMap(ABSENT);

        @Override
        public long get(long account) {
            return accounts.get(account);
        }

        @Override
        public long set(long account, long cents) {
            return cents == ABSENT ? accounts.remove(account) : accounts.put(account, cents);
        }

        @Override
        public int size() {
            return accounts.size();
        }
    }
}

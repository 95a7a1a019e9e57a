package io.dsfm.system;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Two versions of a ledger for shards, with both engines. A transfer leaves its memo in both accounts, in the call
 * between the shards, and in that call's reply. Version 2 adds the field {@code marked} to accounts and events.
 */
record ShardedLedgerJars(Path first, Path second) {

    private static final String PROTO = """
            syntax = "proto3";
            package ledger;
            option java_package = "com.example.ledger";
            option java_outer_classname = "LedgerProto";
            option java_multiple_files = true;

            service Ledger {
              rpc Open(Account) returns (Account);
              rpc Transfer(Payment) returns (Account);
              rpc Credit(Payment) returns (Account);
              rpc Forget(Account) returns (Account);
            }

            message Payment { int64 from = 1; int64 to = 2; int64 cents = 3; string memo = 4; }
            message Account { int64 id = 1; int64 cents = 2; string memo = 3; %1$s }
            message Booked { int64 cents = 1; %1$s }
            """;

    private static final String CODE = """
            package com.example.ledger;

            import io.dsfm.service.*;

            @Service(application = "ledger", proto = LedgerProto.class, version = 1)
            public final class Ledger {
                private final Table<Long, Account> accounts;
                private final Table<Long, Account> filler;

                public Ledger(State state) {
                    accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
                    filler = state.table("filler", Keys.LONG, Account.getDefaultInstance());
                }

                @ShardKey("id")
                public Account open(Account account) {
                    for (long row = 0; row < 100; row++) { // a smaller state gets no local snapshots
                        filler.put(row, Account.newBuilder().setMemo("x".repeat(12_000)).build());
                    }
                    accounts.put(account.getId(), account);
                    return account;
                }

                @ShardKey("from")
                public Account transfer(Payment payment, Context context) {
                    context.send("Credit", payment);
                    return add(payment.getFrom(), -payment.getCents(), payment.getMemo(), context);
                }

                @ShardKey("to")
                public Account credit(Payment payment, Context context) {
                    return add(payment.getTo(), payment.getCents(), payment.getMemo(), context);
                }

                @ShardKey("id")
                public Account forget(Account account, Context context) {
                    return add(account.getId(), 0, "", context);
                }

                private Account add(long id, long cents, String memo, Context context) {
                    Account old = accounts.get(id);
                    accounts.put(id, old.toBuilder().setCents(old.getCents() + cents).setMemo(memo)%1$s.build());
                    context.emit(Booked.newBuilder().setCents(cents)%1$s.build());
                    return accounts.get(id);
                }
            }
            """;

    static ShardedLedgerJars build(Path directory) throws IOException, InterruptedException {
        LedgerJars jars = new LedgerJars(directory).withDiskEngine();
        return new ShardedLedgerJars(
                jars.edited(1, sample -> PROTO.formatted(""), sample -> CODE.formatted("")),
                jars.edited(
                        2,
                        sample -> PROTO.formatted("bool marked = 4;"),
                        sample -> CODE.formatted(".setMarked(true)")));
    }
}

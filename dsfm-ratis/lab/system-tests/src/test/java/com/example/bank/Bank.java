package com.example.bank;

import com.example.bank.BankProto.Account;
import com.example.bank.BankProto.Entry;
import com.example.bank.BankProto.Order;
import com.example.bank.BankProto.Payment;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/**
 * A sharded bank that keeps journals for an audit.
 *
 * <p>A transfer is idempotent by its id, so that clients can retry after their sessions and keys have expired. Credits and refunds
 * are deliberately not idempotent.
 */
@Service(application = "bank", proto = BankProto.class, version = 1)
public class Bank {

    private final Table<Long, Account> accounts;
    /** By the payment's id. */
    private final Table<Long, Order> debits;
    /** In the order of execution, like {@link #replies}. */
    private final Table<Long, Entry> credits;

    private final Table<Long, Entry> replies;

    public Bank(State state) {
        accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
        debits = state.table("debits", Keys.LONG, Order.getDefaultInstance());
        credits = state.table("credits", Keys.LONG, Entry.getDefaultInstance());
        replies = state.table("replies", Keys.LONG, Entry.getDefaultInstance());
    }

    @ShardKey("id")
    public Account open(Account account) {
        if (accounts.contains(account.getId())) {
            throw new Rejection(Code.ALREADY_EXISTS, "the account exists");
        }
        accounts.put(account.getId(), account);
        return account;
    }

    @ShardKey("from")
    public Account transfer(Payment payment, Context context) {
        if (debits.contains(payment.getId())) {
            throw new Rejection(Code.ALREADY_EXISTS, "the payment has been made");
        }
        Account payer = add(payment.getFrom(), -payment.getCents());
        Order order =
                Order.newBuilder().setTo(payment.getTo()).setPayment(payment).build();
        if (context.isLocal("Credit", order)) {
            add(payment.getTo(), payment.getCents());
        } else {
            order = order.toBuilder().setNumber(context.nextId()).build();
            context.send("Credit", order);
        }
        debits.put(payment.getId(), order);
        return payer;
    }

    @ShardKey("to")
    public Account credit(Order order, Context context) {
        credits.put(context.nextId(), entry(order, context).build()); // a rejection below must undo this
        return add(order.getTo(), order.getPayment().getCents());
    }

    @OnReply
    public void onCredit(Order order, Outcome<Account> outcome, Context context) {
        if (!outcome.isOk()) {
            add(order.getPayment().getFrom(), order.getPayment().getCents());
        }
        replies.put(
                context.nextId(),
                entry(order, context).setRefused(!outcome.isOk()).build());
    }

    int version() {
        return 1;
    }

    private Entry.Builder entry(Order order, Context context) {
        return Entry.newBuilder().setOrder(order).setCaller(context.caller()).setVersion(version());
    }

    private Account add(long id, long cents) {
        Account account = accounts.get(id);
        if (account == null) {
            throw new Rejection(Code.NOT_FOUND, "no such account");
        }
        Account changed =
                account.toBuilder().setCents(account.getCents() + cents).build();
        accounts.put(id, changed);
        return changed;
    }
}

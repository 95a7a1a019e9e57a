package com.example.ledger;

import io.dsfm.service.*;
import java.time.Duration;

/**
 * Accounts and transfers. Each call is a transaction: a rejection undoes its writes, events and timers.
 * Once a group has data, increase {@code version} with every change of behavior, including a new method.
 */
@Service(application = "@application@", proto = LedgerProto.class, version = 1)
public final class Ledger {

    private final Table<Long, Account> accounts;

    public Ledger(State state) {
        accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
    }

    public Account open(OpenRequest request) {
        require(request.getId() > 0, "id must be positive");
        require(request.getCents() >= 0, "cents must not be negative");
        if (accounts.contains(request.getId())) {
            throw new Rejection(Code.ALREADY_EXISTS, "account " + request.getId() + " already exists");
        }
        Account account = Account.newBuilder().setId(request.getId()).setCents(request.getCents()).build();
        accounts.put(account.getId(), account);
        return account;
    }

    public TransferReply transfer(TransferRequest request, Context context) {
        check(request);
        Account from = add(request.getFrom(), -request.getCents());
        add(request.getTo(), request.getCents()); // a rejection here also undoes the line above
        context.emit(Transferred.newBuilder()
                .setFrom(request.getFrom()).setTo(request.getTo()).setCents(request.getCents()).build());
        return TransferReply.newBuilder().setRemainingCents(from.getCents()).build();
    }

    public TransferLaterReply transferLater(TransferLaterRequest request, Context context) {
        check(request.getTransfer());
        require(request.getSeconds() > 0, "seconds must be positive");
        long timer = context.schedule(Duration.ofSeconds(request.getSeconds()), request.getTransfer());
        return TransferLaterReply.newBuilder().setTimer(timer).build();
    }

    @OnTimer
    public void onTransferDue(TransferRequest request, Context context) {
        transfer(request, context);
    }

    public Account getAccount(GetAccountRequest request) {
        return account(request.getId());
    }

    private static void check(TransferRequest request) {
        require(request.getCents() > 0, "cents must be positive");
        require(request.getFrom() != request.getTo(), "from and to must be different accounts");
    }

    /** Changes a balance, and returns the updated account. */
    private Account add(long id, long cents) {
        Account account = account(id);
        if (cents > Long.MAX_VALUE - account.getCents()) {
            throw new Rejection(Code.OUT_OF_RANGE, "the balance of account " + id + " would overflow");
        }
        if (account.getCents() + cents < 0) {
            throw new Rejection(Code.FAILED_PRECONDITION, "account " + id + " has insufficient funds");
        }
        Account updated = account.toBuilder().setCents(account.getCents() + cents).build();
        accounts.put(id, updated);
        return updated;
    }

    private Account account(long id) {
        Account account = accounts.get(id);
        if (account == null) {
            throw new Rejection(Code.NOT_FOUND, "account " + id + " does not exist");
        }
        return account;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new Rejection(Code.INVALID_ARGUMENT, message);
        }
    }
}

package io.dsfm.export.soak;

import io.dsfm.export.system.proto.Account;
import io.dsfm.export.system.proto.TransferReply;
import io.dsfm.export.system.proto.TransferRequest;
import io.dsfm.export.system.proto.Transferred;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Rejection;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import java.time.Duration;

/**
 * A ledger that debits the payer immediately, and credits the payee from a timer. One table therefore sums up the calls, and the
 * other the timers. {@link ServiceJars} adds a subclass for each version.
 */
public abstract class DelayedLedger {

    static final String APPLICATION = "soak";
    static final String DEBITS = "debits";
    static final String CREDITS = "credits";

    private static final Duration DELAY = Duration.ofSeconds(20);

    private final Table<Long, Account> debits;
    private final Table<Long, Account> credits;

    protected DelayedLedger(State state) {
        debits = state.table(DEBITS, Keys.LONG, Account.getDefaultInstance());
        credits = state.table(CREDITS, Keys.LONG, Account.getDefaultInstance());
    }

    public TransferReply transfer(TransferRequest request, Context context) {
        if (request.getCents() <= 0) {
            throw new Rejection(Code.INVALID_ARGUMENT, "the amount must be positive");
        }
        add(debits, request.getFrom(), request.getCents());
        context.schedule(DELAY, request);
        context.emit(Transferred.newBuilder()
                .setFrom(request.getFrom())
                .setTo(request.getTo())
                .setCents(request.getCents())
                .setMemo(request.getMemo())
                .build());
        return TransferReply.getDefaultInstance();
    }

    @OnTimer
    public void onDue(TransferRequest request) {
        add(credits, request.getTo(), request.getCents());
    }

    private static void add(Table<Long, Account> table, long id, long cents) {
        Account account = table.get(id);
        long sum = (account == null ? 0 : account.getCents()) + cents;
        table.put(id, Account.newBuilder().setCents(sum).build());
    }
}

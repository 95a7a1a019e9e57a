package io.dsfm.bench.ledger;

import io.dsfm.bench.ledger.proto.Account;
import io.dsfm.bench.ledger.proto.Done;
import io.dsfm.bench.ledger.proto.OpenRequest;
import io.dsfm.bench.ledger.proto.ShardsProto;
import io.dsfm.bench.ledger.proto.TransferRequest;
import io.dsfm.bench.ledger.proto.Transferred;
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

/** {@link TableLedger} on shards. Every transfer reads and writes the same two rows, and emits the same event. */
@Service(application = ShardedLedger.APPLICATION, proto = ShardsProto.class, version = 1, backlog = 1_000_000)
public final class ShardedLedger {

    public static final String APPLICATION = "sharded-ledger";

    private static final String CREDIT = "Credit";

    private final Table<Long, Account> accounts;

    public ShardedLedger(State state) {
        accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
    }

    @ShardKey(ShardKey.NONE)
    public Done open(OpenRequest request, Context context) {
        Account account = Account.newBuilder().setCents(request.getCents()).build();
        for (int i = 0; i < request.getAccounts(); i++) {
            accounts.put(context.nextId(), account);
        }
        return Done.getDefaultInstance();
    }

    @ShardKey(ShardKey.NONE)
    public Account total(Done request) {
        long cents = 0;
        for (var row : accounts.scan()) {
            cents += row.value().getCents();
        }
        return Account.newBuilder().setCents(cents).build();
    }

    @ShardKey("from")
    public Done transfer(TransferRequest request, Context context) {
        if (request.getCents() <= 0 || request.getFrom() == request.getTo()) {
            throw new Rejection(Code.INVALID_ARGUMENT, "needs a positive amount and two accounts");
        }
        add(request.getFrom(), -request.getCents());
        if (context.isLocal(CREDIT, request)) {
            credit(request);
            emit(request, context);
        } else {
            context.send(CREDIT, request);
        }
        return Done.getDefaultInstance();
    }

    @ShardKey("to")
    public Done credit(TransferRequest request) {
        add(request.getTo(), request.getCents());
        return Done.getDefaultInstance();
    }

    @OnReply
    public void onCredit(TransferRequest request, Outcome<Done> outcome, Context context) {
        if (outcome.isOk()) {
            emit(request, context);
        } else {
            add(request.getFrom(), request.getCents());
        }
    }

    private void add(long id, long cents) {
        Account account = accounts.get(id);
        if (account == null) {
            throw new Rejection(Code.NOT_FOUND, "no such account");
        }
        if (account.getCents() + cents < 0) {
            throw new Rejection(Code.FAILED_PRECONDITION, "insufficient funds");
        }
        accounts.put(
                id, account.toBuilder().setCents(account.getCents() + cents).build());
    }

    private static void emit(TransferRequest request, Context context) {
        context.emit(Transferred.newBuilder()
                .setFrom(request.getFrom())
                .setTo(request.getTo())
                .setCents(request.getCents())
                .build());
    }
}

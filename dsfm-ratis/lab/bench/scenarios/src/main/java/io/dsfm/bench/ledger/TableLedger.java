package io.dsfm.bench.ledger;

import io.dsfm.bench.ledger.proto.Account;
import io.dsfm.bench.ledger.proto.Done;
import io.dsfm.bench.ledger.proto.LedgerProto;
import io.dsfm.bench.ledger.proto.OpenRequest;
import io.dsfm.bench.ledger.proto.TransferRequest;
import io.dsfm.bench.ledger.proto.Transferred;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** The ledger as a service. */
@Service(application = TableLedger.APPLICATION, proto = LedgerProto.class, version = 1)
public final class TableLedger {

    public static final String APPLICATION = "table-ledger";

    private final Table<Long, Account> accounts;

    public TableLedger(State state) {
        accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
    }

    public Done open(OpenRequest request, Context context) {
        Account account = Account.newBuilder().setCents(request.getCents()).build();
        for (int i = 0; i < request.getAccounts(); i++) {
            accounts.put(context.nextId(), account);
        }
        return Done.getDefaultInstance();
    }

    public Account total(Done request) {
        long cents = 0;
        for (var row : accounts.scan()) {
            cents += row.value().getCents();
        }
        return Account.newBuilder().setCents(cents).build();
    }

    public Done transfer(TransferRequest request, Context context) {
        long cents = request.getCents();
        if (cents <= 0 || request.getFrom() == request.getTo()) {
            throw new Rejection(Code.INVALID_ARGUMENT, "needs a positive amount and two accounts");
        }
        Account from = accounts.get(request.getFrom());
        Account to = accounts.get(request.getTo());
        if (from == null || to == null) {
            throw new Rejection(Code.NOT_FOUND, "no such account");
        }
        if (from.getCents() < cents) {
            throw new Rejection(Code.FAILED_PRECONDITION, "insufficient funds");
        }
        accounts.put(
                request.getFrom(),
                from.toBuilder().setCents(from.getCents() - cents).build());
        accounts.put(
                request.getTo(), to.toBuilder().setCents(to.getCents() + cents).build());
        context.emit(Transferred.newBuilder()
                .setFrom(request.getFrom())
                .setTo(request.getTo())
                .setCents(cents)
                .build());
        return Done.getDefaultInstance();
    }
}

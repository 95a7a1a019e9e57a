package io.dsfm.export.system;

import io.dsfm.export.system.proto.Account;
import io.dsfm.export.system.proto.FeeCharged;
import io.dsfm.export.system.proto.FeeLedgerProto;
import io.dsfm.export.system.proto.TransferReply;
import io.dsfm.export.system.proto.TransferRequest;
import io.dsfm.export.system.proto.Transferred;
import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;

/** A ledger with overdrafts. A transfer emits one event, two if it has a fee, and none if it is rejected. */
@Service(application = FeeLedger.APPLICATION, proto = FeeLedgerProto.class, version = 1)
public final class FeeLedger {

    static final String APPLICATION = "fee-ledger";

    private final Table<Long, Account> accounts;

    public FeeLedger(State state) {
        accounts = state.table("accounts", Keys.LONG, Account.getDefaultInstance());
    }

    public TransferReply transfer(TransferRequest request, Context context) {
        if (request.getCents() <= 0) {
            throw new Rejection(Code.INVALID_ARGUMENT, "the amount must be positive");
        }
        add(request.getTo(), request.getCents());
        long balance = add(request.getFrom(), -request.getCents() - request.getFee());
        context.emit(Transferred.newBuilder()
                .setFrom(request.getFrom())
                .setTo(request.getTo())
                .setCents(request.getCents())
                .setMemo(request.getMemo())
                .build());
        if (request.getFee() > 0) {
            context.emit(FeeCharged.newBuilder()
                    .setAccount(request.getFrom())
                    .setCents(request.getFee())
                    .setBalance(balance)
                    .build());
        }
        return TransferReply.getDefaultInstance();
    }

    private long add(long id, long cents) {
        Account account = accounts.get(id);
        long balance = (account == null ? 0 : account.getCents()) + cents;
        accounts.put(id, Account.newBuilder().setCents(balance).build());
        return balance;
    }
}

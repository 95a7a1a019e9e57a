package io.dsfm.bench.ledger;

import io.dsfm.bench.ledger.proto.Account;
import io.dsfm.bench.ledger.proto.Done;
import io.dsfm.bench.ledger.proto.LedgerProto;
import io.dsfm.bench.ledger.proto.OpenRequest;
import io.dsfm.bench.ledger.proto.TransferRequest;
import io.dsfm.service.Context;
import io.dsfm.service.Service;
import io.dsfm.service.State;

/** Version 2 of the ledger, to deploy as a shadow. It behaves like version 1. */
@Service(application = TableLedger.APPLICATION, proto = LedgerProto.class, version = 2)
public final class NextLedger {

    private final TableLedger ledger;

    public NextLedger(State state) {
        ledger = new TableLedger(state);
    }

    public Done open(OpenRequest request, Context context) {
        return ledger.open(request, context);
    }

    public Account total(Done request) {
        return ledger.total(request);
    }

    public Done transfer(TransferRequest request, Context context) {
        return ledger.transfer(request, context);
    }
}

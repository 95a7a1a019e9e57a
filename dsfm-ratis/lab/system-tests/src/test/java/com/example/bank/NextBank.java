package com.example.bank;

import io.dsfm.service.Service;
import io.dsfm.service.State;

/** The next version, which differs only in how it signs its journal entries. */
@Service(application = "bank", proto = BankProto.class, version = 2)
public final class NextBank extends Bank {

    public NextBank(State state) {
        super(state);
    }

    @Override
    int version() {
        return 2;
    }
}

package com.example.ledger;

import io.dsfm.service.Keys;
import io.dsfm.service.testkit.ServiceTestKit;
import io.dsfm.statemachine.testkit.FaultCheck;
import io.dsfm.statemachine.testkit.TestKit;
import org.junit.jupiter.api.Test;

/** The calls and invariants of {@code ./dsfm check}. To run that as a test: {@code mvn test -Dtest=LedgerCheck}. */
class LedgerCheck implements FaultCheck {

    @Override
    public TestKit kit() {
        return ServiceTestKit.of(Ledger.class)
                .invariant("no overdraft", state -> state.table("accounts", Keys.LONG, Account.getDefaultInstance())
                        .scan().stream().allMatch(row -> row.value().getCents() >= 0));
    }

    @Test
    void survivesFaults() {
        check();
    }
}

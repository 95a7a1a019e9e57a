package com.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.testkit.ServiceTestKit;
import io.dsfm.service.testkit.ServiceTester;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LedgerTest {

    @Test
    void movesMoneyWithoutLosingAny() {
        // Runs the class without nodes. Fails if a method of ledger.proto has no handler.
        try (ServiceTester ledger = ServiceTester.of(Ledger.class)) {
            ledger.call("Open", open(1, 1000));
            ledger.call("Open", open(2, 0));
            ledger.call("Open", open(3, Long.MAX_VALUE));

            TransferReply reply = ledger.call("Transfer", transfer(1, 2, 300));
            assertEquals(700, reply.getRemainingCents());
            assertEquals(300, ledger.events(Transferred.class).get(0).getCents());

            assertEquals(Code.FAILED_PRECONDITION, rejection(ledger, transfer(1, 2, 701)));
            assertEquals(Code.INVALID_ARGUMENT, rejection(ledger, transfer(1, 2, -1)));
            assertEquals(Code.INVALID_ARGUMENT, rejection(ledger, transfer(1, 1, 1)));
            assertEquals(Code.OUT_OF_RANGE, rejection(ledger, transfer(1, 3, 1)));
            assertEquals(Code.NOT_FOUND, rejection(ledger, transfer(1, 4, 1)));
            assertEquals(700, balance(ledger, 1));

            ledger.call("TransferLater",
                    TransferLaterRequest.newBuilder().setTransfer(transfer(1, 2, 200)).setSeconds(60).build());
            assertEquals(300, balance(ledger, 2));
            ledger.advance(Duration.ofSeconds(60));
            assertEquals(500, balance(ledger, 2));
        }

        // Generates inputs for every method, and checks that the class is safe to replicate.
        ServiceTestKit.of(Ledger.class).run();
    }

    private static OpenRequest open(long id, long cents) {
        return OpenRequest.newBuilder().setId(id).setCents(cents).build();
    }

    private static TransferRequest transfer(long from, long to, long cents) {
        return TransferRequest.newBuilder().setFrom(from).setTo(to).setCents(cents).build();
    }

    private static Code rejection(ServiceTester ledger, TransferRequest request) {
        return assertThrows(Rejection.class, () -> ledger.call("Transfer", request)).code();
    }

    private static long balance(ServiceTester ledger, long id) {
        Account account = ledger.call("GetAccount", GetAccountRequest.newBuilder().setId(id).build());
        return account.getCents();
    }
}

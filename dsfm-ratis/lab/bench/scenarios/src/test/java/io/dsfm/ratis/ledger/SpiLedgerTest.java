package io.dsfm.ratis.ledger;

import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The baseline must not be faster by leaving out work: its digest, rollback and snapshot have to be correct. */
@Tag("slow")
class SpiLedgerTest {

    @Test
    void passesTheTestKit() {
        StateMachineTestKit.of(new SpiLedger.OnTree(), new SpiLedger.OnHash())
                .inputs(() -> SpiLedgerTest::input)
                .rejections(reply -> reply[0] != 0)
                .count(300)
                .inThisProcessOnly()
                .run();
    }

    private static byte[] input(SeededRandom random) {
        return random.below(50) == 0
                ? Requests.SPI.open()
                : Requests.SPI.transfer(random.below(20), random.below(20), random.below(600_000_000));
    }
}

package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Services;
import io.dsfm.service.fixture.GetAccountRequest;
import io.dsfm.service.fixture.HoldRequest;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.fixture.ListAccountsRequest;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.ReleaseRequest;
import io.dsfm.service.fixture.TransferRequest;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKitReport;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LedgerKitTest {

    @Test
    void keepsTheContractOfTheSpi() {
        TestKitReport report = StateMachineTestKit.of(Services.variant(Ledger.class, "heap"))
                .inputs(() -> LedgerKitTest::input)
                .queries(() -> LedgerKitTest::query)
                .rejections(reply -> Reply.decode(ByteBuffer.wrap(reply)).code() != null)
                .count(1500)
                .inThisProcessOnly()
                .run();

        assertThat(report.timerFirings()).isPositive();
    }

    private static byte[] input(SeededRandom random) {
        return switch (random.below(8)) {
            case 0 ->
                Driver.encode(
                        "Open",
                        OpenRequest.newBuilder()
                                .setOwner("owner " + random.below(5))
                                .setCents(random.below(1000))
                                .putLabels("b" + random.below(3), "x")
                                .putLabels("a", "y")
                                .build());
            case 1, 2 ->
                Driver.encode(
                        "Hold",
                        HoldRequest.newBuilder()
                                .setAccount(random.below(30))
                                .setCents(random.below(100))
                                .setSeconds(random.below(20) - 2)
                                .build());
            case 3 ->
                Driver.encode(
                        "Release",
                        ReleaseRequest.newBuilder().setHold(random.below(100)).build());
            case 4 -> query(random);
            default ->
                Driver.encode(
                        "Transfer",
                        TransferRequest.newBuilder()
                                .setFrom(random.below(30))
                                .setTo(random.below(30))
                                .setCents(random.below(300))
                                .build());
        };
    }

    private static byte[] query(SeededRandom random) {
        return random.below(2) == 0
                ? Driver.encode(
                        "GetAccount",
                        GetAccountRequest.newBuilder().setId(random.below(30)).build())
                : Driver.encode(
                        "ListAccounts",
                        ListAccountsRequest.newBuilder()
                                .setOwner("owner " + random.below(6))
                                .build());
    }
}

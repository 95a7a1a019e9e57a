package io.dsfm.service.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Services;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.testkit.ServiceTestKit;
import io.dsfm.service.testkit.ServiceTester;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.Recording;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TestToolsTest {

    @Test
    void theServiceKitComparesBothEngines() {
        ServiceTestKit kit = ServiceTestKit.of(Ledger.class).configure(StateMachineTestKit::inThisProcessOnly);

        assertThat(kit.run().variants()).containsExactly("heap", "disk");
    }

    @Test
    void theEnginesFilesDoNotCountAsTheServices() {
        StateMachineProvider disk = Services.variant(Ledger.class, "disk");
        Recording open = Recording.ofInputs(List.of(disk.textFormat().parseInput("Open {}")));

        assertThat(StateMachineTestKit.of(disk).replay(open).run().notes()).isEmpty();
    }

    @Test
    void theTesterRestartsOnDisk() {
        try (ServiceTester ledger = ServiceTester.of(Ledger.class, "disk")) {
            ledger.call("Open", "{\"cents\": 5}");

            assertThat(ledger.restart()
                            .call("GetAccount", "{\"id\": 1}", Account.class)
                            .getCents())
                    .isEqualTo(5);
        }
    }
}

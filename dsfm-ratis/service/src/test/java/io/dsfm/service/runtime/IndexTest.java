package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.service.Services;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.testkit.ServiceTestKit;
import io.dsfm.service.testkit.ServiceTester;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class IndexTest {

    private final ServiceTester tester = ServiceTester.of(Indexed.None.class);

    @Test
    void readsRangesOnceFilled() {
        run("1=b", "2=a", "3=b", "4=bb", "5=c", "6=-");
        tester.upgrade(Indexed.First.class);
        assertThat(read("complete")).isEqualTo("false");
        assertThatThrownBy(() -> read("find")).hasMessageContaining("the index is incomplete: index=by-letter");

        tester.restart().advance(Duration.ZERO);

        assertThat(read("find")).isEqualTo("[1, 3]");
        assertThat(read("page")).isEqualTo("[3]");
        assertThat(read("prefix")).isEqualTo("[4, 3]");
        assertThat(read("range")).isEqualTo("[2, 1, 3]");
        assertThat(read("from")).isEqualTo("[4, 5]");
    }

    @Test
    void oldRowsThatCannotBeIndexedHoldUpTheIndexAndItsTimersUntilRepaired() {
        run("1=throws", "2=reads", "3=huge", "4=a", "timer");
        tester.upgrade(Indexed.First.class).advance(Duration.ofSeconds(5));
        assertThatThrownBy(() -> read("all")).hasMessageContaining("unindexedRows=3");
        assertThatThrownBy(() -> run("5=huge")).hasMessageContaining("key too large");
        assertThatThrownBy(() -> run("5=reads")).rootCause().hasMessageContaining("only its row");

        run("1=b", "2=", "3=-");

        assertThat(read("all")).isEqualTo("[4, 1]");
        tester.advance(Duration.ofSeconds(1));
        assertThat(read("all")).isEqualTo("[]");
    }

    @Test
    void aStaleEntryIsNotReturnedWhileAChangedFunctionIsChecked() {
        tester.upgrade(Indexed.First.class);
        for (int id = 0; id < 100; id++) {
            run(id + "=-");
        }
        run("100=z", "101=b");
        tester.upgrade(Indexed.Changed.class);
        assertThatThrownBy(() -> read("all")).hasMessageContaining("incomplete");
        tester.advance(Duration.ZERO);
        assertThat(read("all")).isEqualTo("[100, 101]");
    }

    @Test
    void isIncompleteAfterAVersionThatDidNotMaintainIt() {
        tester.upgrade(Indexed.First.class);
        for (int id = 0; id < 100; id++) {
            run(id + "=a");
        }
        tester.upgrade(Indexed.None.class);
        run("100=b");
        tester.upgrade(Indexed.First.class);
        assertThat(read("complete")).isEqualTo("false");
    }

    @Test
    void aMigrationKeepsTheIndexUpToDateAndATableCannotTakeItsName() {
        tester.upgrade(Indexed.First.class);
        run("1=a");
        tester.upgrade(Indexed.Migrating.class);
        assertThat(read("all")).isEqualTo("[7]");
        assertThatThrownBy(() -> tester.upgrade(Indexed.Clashing.class)).hasMessageContaining("choose a new name");
    }

    @Test
    void hasAFixedFormatAndLeavesNoRowsWhenRemoved() throws IOException {
        try (Driver with = Driver.of(Indexed.First.class, "heap");
                Driver without = Driver.of(Indexed.None.class, "heap")) {
            with.submit("Run", note("1=a"));
            without.submit("Run", note("1=a"));
            long digest = without.digest();
            assertThat(HexFormat.of().formatHex(with.snapshot()))
                    .contains("24696e6465783a62792d6c6574746572" + "0101010d" + "03" + "00000002" + "0".repeat(16))
                    .contains("62792d6c6574746572" + "010d" + "61000080000001" + "800000010000" + "00");

            without.takeOver(2, with);
            without.fire(StateMachine.BACKGROUND_TIMER_ID);

            assertThat(without.digest()).isEqualTo(digest);
            assertThat(without.machine.hasBackgroundWork()).isFalse();
        }
        byte[] schema = Services.variant(Indexed.First.class, "heap").schema();
        assertThat(Services.variant(Indexed.None.class, "heap").changesFrom(schema))
                .isEmpty();
    }

    @Test
    void isCheckedAfterAnEditWithoutANewVersion() throws IOException {
        try (Driver before = Driver.of(Indexed.First.class, "heap");
                Driver edited = Driver.of(Indexed.Edited.class, "heap")) {
            before.submit("Run", note("1=z"));
            edited.restore(before.snapshot());
            edited.machine.onActiveVersion(2);
            assertThat(edited.query("Read", note("all")).message()).contains("incomplete");
        }
    }

    @Test
    void passesTheTestKit() {
        ServiceTestKit.of(Indexed.First.class)
                .example("Run", note("1=a"))
                .count(100)
                .configure(StateMachineTestKit::inThisProcessOnly)
                .run();
    }

    private void run(String... commands) {
        for (String command : commands) {
            tester.call("Run", note(command));
        }
    }

    private String read(String what) {
        return tester.call("Read", note(what), Note.class).getText();
    }
}

package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.node.instance.LastCalls.Crash;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node knows about its calls after a crash of its process. */
final class LastCallsTest {

    @TempDir
    private Path directory;

    private static MachineCall call(long term, long position) {
        return new MachineCall(MachineCall.Kind.INPUT, term, position + 100, position, position - 1);
    }

    private LastCalls open() throws IOException {
        return LastCalls.open(directory, 2);
    }

    private static void enter(LastCalls.Slot slot, MachineCall call) {
        slot.onEnter(call.kind(), call.term(), call.index(), call.position(), call.sequence());
    }

    @Test
    void tellsAKillFromACrashAndFromARepeatedOne() throws IOException {
        enter(open().slot(0), call(2, 7));

        LastCalls second = open();
        assertThat(second.crashes()).containsExactly(new Crash(call(2, 7), false, false));
        enter(second.slot(0), call(2, 7));

        LastCalls third = open();
        assertThat(third.crashes()).containsExactly(new Crash(call(2, 7), true, false));
        enter(third.slot(0), call(2, 8));
        third.slot(0).suspect();

        assertThat(open().crashes()).containsExactly(new Crash(call(2, 8), false, true));
        assertThat(open().crashes()).isEmpty();
    }

    @Test
    void findsACrashOfABusyInstanceWhenItRecurs() throws IOException {
        long fatal = 55_555;
        LastCalls.Slot first = open().slot(0);
        executeUntil(first, fatal - 100);
        first.onQuery(1);
        first.onIdle();

        LastCalls second = open();
        assertThat(second.crashes()).isEmpty();
        executeUntil(second.slot(0), fatal);

        assertThat(open().crashes()).containsExactly(new Crash(call(2, fatal), false, false));
    }

    @Test
    void recordsASuspectCallOfABusyInstanceAtOnce() throws IOException {
        LastCalls.Slot slot = open().slot(0);
        executeUntil(slot, 55_555);
        slot.suspect();

        assertThat(open().crashes()).containsExactly(new Crash(call(2, 55_555), false, true));
    }

    private static void executeUntil(LastCalls.Slot slot, long last) {
        for (long position = 1; position < last; position++) {
            if (position % 10_000 == 0) {
                slot.onTick();
            }
            enter(slot, call(2, position));
            slot.onIdle();
        }
        enter(slot, call(2, last));
    }
}

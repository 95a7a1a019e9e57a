package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.node.instance.LastCalls.Crash;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node knows about its calls after a crash of its process, and after one of its machine. */
final class LastCallsTest {

    private static final byte[] BOOT = {1};
    private static final byte[] NEXT_BOOT = {2};

    @TempDir
    private Path directory;

    private static MachineCall call(long term, long position) {
        return new MachineCall(MachineCall.Kind.INPUT, term, position + 100, position, position - 1);
    }

    private LastCalls open(byte[] boot) throws IOException {
        return LastCalls.open(directory, 2, boot);
    }

    private static void enter(LastCalls.Slot slot, MachineCall call) {
        slot.onEnter(call.kind(), call.term(), call.index(), call.position(), call.sequence());
    }

    private static void finish(LastCalls.Slot slot, MachineCall call) {
        enter(slot, call);
        slot.onFinished();
        slot.onIdle();
    }

    @Test
    void aReplayAndFewerInstancesDoNotLowerWhatHasFinished() throws IOException {
        LastCalls first = open(BOOT);
        first.onCaughtUp(0);
        finish(first.slot(1), call(2, 7));
        finish(open(BOOT).slot(1), call(2, 3));

        LastCalls third = LastCalls.open(directory, 1, BOOT);

        assertThat(third.isSurelyUnfinished(call(2, 7))).isFalse();
        assertThat(third.isSurelyUnfinished(call(2, 8))).isTrue();
        assertThat(third.isSurelyUnfinished(call(3, 7))).isTrue();
        assertThat(third.crashes()).isEmpty();
    }

    @Test
    void afterARebootItIsSureOnlyOfEntriesThatItGetsOnceItHasCaughtUp() throws IOException {
        open(BOOT).onCaughtUp(0);

        LastCalls rebooted = open(NEXT_BOOT);
        assertThat(rebooted.isSurelyUnfinished(call(2, 9))).isFalse();
        rebooted.onCaughtUp(call(2, 8).index());
        rebooted.onCaughtUp(call(2, 9).index());

        assertThat(rebooted.isSurelyUnfinished(call(2, 8))).isFalse();
        assertThat(rebooted.isSurelyUnfinished(call(2, 9))).isTrue();
        assertThat(open(new byte[0]).isSurelyUnfinished(call(2, 9))).isFalse();
    }

    @Test
    void tellsAKillFromACrashAndFromARepeatedOne() throws IOException {
        enter(open(BOOT).slot(0), call(2, 7));

        LastCalls second = open(BOOT);
        assertThat(second.crashes()).containsExactly(new Crash(call(2, 7), false, false));
        enter(second.slot(0), call(2, 7));

        LastCalls third = open(BOOT);
        assertThat(third.crashes()).containsExactly(new Crash(call(2, 7), true, false));
        enter(third.slot(0), call(2, 8));
        third.slot(0).suspect();

        assertThat(open(BOOT).crashes()).containsExactly(new Crash(call(2, 8), false, true));
        assertThat(open(BOOT).crashes()).isEmpty();
    }
}

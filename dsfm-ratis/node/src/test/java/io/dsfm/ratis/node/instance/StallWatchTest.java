package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.machine.MachineCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a call of a low-level state machine counts as stalled, with {@code arbiter.stall} at one second. */
final class StallWatchTest {

    @TempDir
    private Path directory;

    private Instance instance;
    private StallWatch watch;
    private long nowMillis;

    @BeforeEach
    void enterACall() throws Exception {
        instance = new IdleInstance(directory, "plain", Duration.ZERO).instance();
        watch = new StallWatch(instance, Duration.ofSeconds(1));
        instance.calls().onEnter(MachineCall.Kind.CALL);
        tickAfter(0);
    }

    private void tickAfter(long millis) {
        nowMillis += millis;
        watch.tick(TimeUnit.MILLISECONDS.toNanos(nowMillis));
    }

    private void runFor(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            tickAfter(10);
        }
    }

    @Test
    void aCallIsAFaultFromTheStallTimeUntilItEnds() {
        runFor(990);
        assertThat(instance.faults().current()).isNull();

        runFor(10);
        assertThat(instance.faults().current()).extracting(Fault::kind).isEqualTo(Fault.Kind.STALLED);

        instance.calls().onExit();
        runFor(10);
        assertThat(instance.faults().current()).isNull();
    }

    @Test
    void theTimesOfSeveralCallsDoNotAddUp() {
        runFor(900);
        instance.calls().onExit();
        instance.calls().onEnter(MachineCall.Kind.CALL);
        runFor(900);

        assertThat(instance.faults().current()).isNull();
    }

    @Test
    void aPauseOfTheWholeProcessIsNoStall() {
        tickAfter(60_000);

        assertThat(instance.faults().current()).isNull();
    }
}

package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An instance is stuck in the second call, and the group fails the first. */
final class HonoredSkipsTest {

    private static final MachineCall FIRST = new MachineCall(MachineCall.Kind.INPUT, 1, 1, 2, 1);
    private static final MachineCall SECOND = new MachineCall(MachineCall.Kind.INPUT, 1, 2, 3, 2);

    private IdleInstance idle;
    private HonoredSkips honored;
    private StallWatch watch;

    @BeforeEach
    void watchAService(@TempDir Path directory) throws Exception {
        idle = new IdleInstance(directory, "service", Duration.ofSeconds(5));
        idle.execute(1, new byte[1]);
        honored = idle.instance().gate().honored;
        watch = new StallWatch(idle.instance(), Duration.ofMinutes(1));
    }

    private void failFirst() {
        idle.feed.addSkips(Skips.NONE.with(Skips.Skip.of(FIRST, SkipKind.FAIL)));
    }

    private void throwInSecond() {
        honored.beforeCall();
        idle.instance().faults().set(new Fault(Fault.Kind.THREW, SECOND, new OutOfMemoryError()));
        watch.tick(0);
    }

    private void assertReported(boolean isReported) {
        assertThat(watch.trouble() != null).as("trouble").isEqualTo(isReported);
        assertThat(watch.fault() != null).as("fault").isEqualTo(isReported);
    }

    @Test
    void aCallIsNotReportedUntilAStateWithTheDecisionHasReachedIt() {
        honored.onExecuted(FIRST.position());
        throwInSecond();
        assertReported(true);

        failFirst();
        assertReported(false);
        honored.forgetAfter(0);
        honored.beforeCall();
        assertReported(false);

        throwInSecond();
        assertReported(true);
    }

    @Test
    void aStateWithoutTheDecisionReportsNoLaterCall() {
        honored.onExecuted(FIRST.position());
        failFirst();

        throwInSecond();

        assertReported(false);
    }
}

package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.internal.CallRecorder;
import io.dsfm.statemachine.internal.FrozenQueries;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.MeasuredService;
import io.dsfm.statemachine.internal.ServiceTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a service tells its node about each call. */
final class CallMeterTest {

    private static final Probe.Script REJECT = (probe, context) -> {
        throw new Rejection(Code.NOT_FOUND, "a caller's text");
    };
    private static final Probe.Script THROW = (probe, context) -> {
        throw new IllegalStateException("a bug");
    };
    private static final Probe.Script SCHEDULE =
            (probe, context) -> context.schedule(Duration.ZERO, Alarm.getDefaultInstance());

    private final Driver driver = Driver.of(Probe.class, "heap");
    private final List<String> calls = new ArrayList<>();
    /** Each reading takes a nanosecond, so this also counts the readings. */
    private long clockNanos;

    @BeforeEach
    void measure() {
        MachineInternals.of(driver.machine)
                .internalCapability(MeasuredService.class)
                .orElseThrow()
                .reportTo(new CallRecorder() {
                    @Override
                    public long nanoTime() {
                        return ++clockNanos;
                    }

                    @Override
                    public void onInput(InputContext context, String method, String code, long durationNanos) {
                        calls.add(context.sequence() + ":" + method + ":" + code + ":" + durationNanos);
                    }

                    @Override
                    public void onQuery(String caller, String method, String code, long durationNanos) {
                        calls.add("query:" + method + ":" + code + ":" + durationNanos);
                    }
                });
    }

    @Test
    void anInputIsReportedOnceWithItsCodeAndNeverWithACallersName() {
        Probe.commit(driver, (probe, context) -> clockNanos += 40);
        Probe.attempt(driver, REJECT);
        Probe.attempt(driver, THROW);
        driver.submit("Guessed", note(""));
        driver.submit(new byte[] {-1});

        assertThat(calls)
                .containsExactly(
                        "1:Run::41",
                        "2:Run:NOT_FOUND:1",
                        "3:Run:INTERNAL:1",
                        "4::UNIMPLEMENTED:1",
                        "5::INVALID_ARGUMENT:1");
        assertThat(clockNanos).as("two readings per call").isEqualTo(40 + 2 * 5);
    }

    @Test
    void soIsAQuery() {
        Probe.ask(driver, probe -> clockNanos += 40);
        Probe.ask(driver, probe -> REJECT.run(probe, null));
        Probe.ask(driver, probe -> THROW.run(probe, null));
        driver.query("Guessed", note(""));

        assertThat(calls)
                .containsExactly(
                        "query:Read::41", "query:Read:NOT_FOUND:1", "query:Read:INTERNAL:1", "query::UNIMPLEMENTED:1");
    }

    @Test
    void aLongQueryIsReportedOnceAndOneWhoseCallerHasGoneIsNot() {
        byte[] read = Driver.encode("Read", note(""));
        FrozenQueries queries = MachineInternals.of(driver.machine)
                .internalCapability(FrozenQueries.class)
                .orElseThrow();
        Probe.ask(driver, probe -> {
            for (long key = 0; key < 3_000; key++) {
                probe.longs.get(key);
            }
        });
        calls.clear();

        assertThat(MachineInternals.of(driver.machine).tryQuery("", ByteBuffer.wrap(read)))
                .isNull();
        FrozenQueries.View cancelled = queries.freeze();
        cancelled.cancel();
        cancelled.query("", ByteBuffer.wrap(read));
        queries.freeze().query("", ByteBuffer.wrap(read));

        assertThat(calls).containsExactly("query:Read::1");
    }

    @Test
    void aTimerIsReportedByItsMessageType() {
        for (int i = 0; i < 4; i++) {
            Probe.commit(driver, SCHEDULE);
        }
        calls.clear();

        Probe.fire(driver, 1, (probe, context) -> clockNanos += 40);
        Probe.fire(driver, 2, REJECT);
        Probe.fire(driver, 3, THROW);
        driver.failTimer(4);

        assertThat(calls)
                .containsExactly(
                        "5:probe.Alarm::41",
                        "6:probe.Alarm:NOT_FOUND:1",
                        "7:probe.Alarm:INTERNAL:1",
                        "8:probe.Alarm:INTERNAL:-1");
    }

    @Test
    void anAbortedAttemptHasTheTimeAndTheGroupsDecisionTheCode() {
        Driver.Output attempt = Probe.attempt(driver, (probe, context) -> {
            clockNanos += 40;
            MachineInternals.of(driver.machine).abortCall();
            probe.longs.get(1L);
        });
        driver.failInput("Run", note(""));

        assertThat(attempt.abort).isNotNull();
        assertThat(calls).containsExactly("1:Run::41", "2:Run:INTERNAL:" + CallRecorder.NOT_RUN);
    }

    @Test
    void aReplayIsNotEvenTimed() {
        driver.isReplay = true;

        Probe.commit(driver, SCHEDULE);
        Probe.fire(driver, 1, REJECT);
        driver.failInput("Run", note(""));

        assertThat(calls).isEmpty();
        assertThat(clockNanos).isZero();
    }

    @Test
    void measuringChangesNoStateAndContinuesAfterARestore() throws IOException {
        Driver unmeasured = Driver.of(Probe.class, "heap");
        driver.restore(unmeasured.snapshot());

        assertThat(Probe.commit(driver, SCHEDULE).reply())
                .isEqualTo(Probe.commit(unmeasured, SCHEDULE).reply());
        assertThat(driver.snapshot()).isEqualTo(unmeasured.snapshot());
        assertThat(calls).containsExactly("1:Run::1");
    }

    @Test
    void aNodeThatLacksTheInterfacesStillGetsItsOtherCapabilities() throws Exception {
        IsolatingLoader olderNode = new IsolatingLoader(List.of(
                MeasuredService.class.getName(), CallRecorder.class.getName(), MachineInternals.class.getName()));
        Driver older = new Driver(olderNode.variant(Probe.class, "heap").create());

        assertThat(older.submit("Run", note("")).reply().code()).isNull();
        assertThat(MachineInternals.of(older.machine).internalCapability(ServiceTables.class))
                .isPresent();
    }
}

package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;

import example.poison.Bugs;
import io.dsfm.service.Code;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.FrozenQueries;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a query of a service from a jar leaves the execution thread, and how it is stopped on a frozen view. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueryBudgetTest {

    @TempDir
    private static Path directory;

    private static StateMachineProvider bugs;

    private Driver driver;

    @BeforeAll
    static void load() throws IOException {
        bugs = GuardedJar.open(Bugs.class, directory);
    }

    @BeforeEach
    void start() {
        driver = new Driver(bugs.create());
    }

    @AfterEach
    void removeHook() {
        System.getProperties().remove(Bugs.HOOK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"reads", "scans"})
    void tableOperationsUseUpTheBudget(String bug) {
        assertThat(MachineInternals.of(driver.machine).tryQuery("", read(bug))).isNull();
    }

    @Test
    void soDoFewReadsThatTakeLong() {
        try (Driver probed = Driver.of(Probe.class, "heap")) {
            Probe.ask(probed, probe -> {
                for (long key = 0; key < 64; key++) {
                    probe.longs.get(key);
                    Thread.sleep(1);
                }
            });

            assertThat(MachineInternals.of(probed.machine).tryQuery("", read("")))
                    .isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty-loop", "swallows", "stream", "sleeps", "scoped"})
    void aQueryThatReadsNothingIsDeclinedByTheWatchWithoutCountingAsAborted(String bug) {
        CompletableFuture<Boolean> wasInterrupted = CompletableFuture.supplyAsync(() -> {
            assertThat(MachineInternals.of(driver.machine).tryQuery("", read(bug)))
                    .isNull();
            return Thread.interrupted();
        });

        while (!wasInterrupted.isDone()) {
            assertThat(MachineInternals.of(driver.machine).watchCall()).isFalse();
            LockSupport.parkNanos(1_000_000);
        }

        assertThat(wasInterrupted.join()).isFalse();
        assertThat(driver.machine.query(read("scopes"))).isEqualTo(driver.machine.query(read("count 0")));
    }

    @Test
    void aCommandAndAPlainQueryHaveNoBudget() {
        assertThat(MachineInternals.of(driver.machine).tryQuery("", read("reads")))
                .isNull();
        setHook(() -> {
            for (int tick = 0; tick < 10; tick++) {
                MachineInternals.of(driver.machine).watchCall();
            }
        });

        assertThat(driver.submit("Run", note("hook")).reply().code()).isNull();
        assertThat(code(driver.machine.query(read("hook")))).isNull();
        assertThat(MachineInternals.of(driver.machine).tryQuery("", read("hook")))
                .isNull();
    }

    @Test
    void aQueryThatIsOverItsBudgetCanStillBeAborted() {
        setHook(() -> {
            for (int tick = 0; tick < 10; tick++) {
                MachineInternals.of(driver.machine).watchCall();
            }
            MachineInternals.of(driver.machine).abortCall();
        });

        assertThat(code(MachineInternals.of(driver.machine).tryQuery("", read("hook"))))
                .isEqualTo(Code.INTERNAL);
    }

    @Test
    void aQueryOnAViewIsAbortedApartFromTheMachinesCalls() {
        FrozenQueries.View endless = freeze();
        setHook(endless::abort);
        assertThat(driver.submit("Run", note("hook")).reply().code()).isNull();
        assertThat(code(endless.query("", read("empty-loop")))).isEqualTo(Code.INTERNAL);

        setHook(MachineInternals.of(driver.machine)::abortCall);
        assertThat(code(freeze().query("", read("hook")))).isNull();
    }

    @Test
    void aQueryOnAViewGetsADeepStackAndFailsAloneIfThatOverflows() {
        assertThat(code(freeze().query("", read("nest 100000")))).isNull();
        assertThat(code(freeze().query("", read("nest -1")))).isEqualTo(Code.INTERNAL);
    }

    @Test
    void aQueryOnAViewHasTheJarsContextClassLoader() {
        CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
        setHook(() -> seen.complete(Thread.currentThread().getContextClassLoader()));

        freeze().query("", read("hook"));
        ClassLoader onView = seen.join();

        setHook(() -> assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(onView));
        assertThat(code(driver.machine.query(read("hook")))).isNull();
        assertThat(onView).isNotSameAs(Thread.currentThread().getContextClassLoader());
    }

    private FrozenQueries.View freeze() {
        return MachineInternals.of(driver.machine)
                .internalCapability(FrozenQueries.class)
                .orElseThrow()
                .freeze();
    }

    private static void setHook(Runnable hook) {
        System.getProperties().put(Bugs.HOOK, hook);
    }

    private static Code code(byte[] answer) {
        return Reply.decode(ByteBuffer.wrap(answer)).code();
    }

    private static ByteBuffer read(String what) {
        return ByteBuffer.wrap(Driver.encode("Read", note(what)));
    }
}

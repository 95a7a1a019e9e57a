package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.service.Services;
import io.dsfm.statemachine.internal.FrozenQueries;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A long query, which reads a table through its index, on the frozen views of one engine. */
public abstract class LongQueryContract {

    private static final int ROWS = 2_100;

    private final List<Driver> drivers = new ArrayList<>();
    private Driver driver;
    private byte[] expected;

    /** The name of the engine under test. */
    protected abstract String engine();

    /** The settings of each instance. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    @BeforeEach
    void fill() {
        driver = create(Indexed.First.class);
        driver.submit("Run", note("0=b"));
        for (int id = 1; id < ROWS; id++) {
            driver.submit("Run", note(id + "=a"));
        }
        expected = driver.machine.query(read("all"));
    }

    @AfterEach
    void close() {
        drivers.forEach(Driver::close);
    }

    @Test
    void onlyALongQueryIsDeclinedAndTheMachineGoesOn() {
        long digest = driver.digest();

        assertThat(MachineInternals.of(driver.machine).tryQuery("", read("all")))
                .isNull();

        assertThat(MachineInternals.of(driver.machine).tryQuery("", read("find")))
                .isEqualTo(driver.machine.query(read("find")));
        assertThat(driver.machine.query(read("all"))).isEqualTo(expected);
        assertThat(driver.digest()).isEqualTo(digest);
    }

    @Test
    void aViewAnswersOnAnotherThreadWhileItsRowsAreRewritten() {
        FrozenQueries.View view = freeze();
        driver.submit("Run", note("0="));

        CompletableFuture<byte[]> answer = CompletableFuture.supplyAsync(() -> answer(view));
        for (int id = 0; id < ROWS; id++) {
            assertThat(driver.submit("Run", note(id + (id % 2 == 0 ? "=" : "=cc"))).failure)
                    .isNull();
        }

        assertThat(answer.join()).isEqualTo(expected);
        assertThat(driver.machine.query(read("all"))).isNotEqualTo(expected);
    }

    @Test
    void aViewOutlastsARollbackAVersionSwitchARestoreAndItsMachine() throws IOException {
        byte[] snapshot = driver.snapshot();
        driver.revertible().mark(1);
        driver.submit("Run", note("1=z"));
        byte[] speculative = driver.machine.query(read("all"));
        FrozenQueries.View view = freeze();

        driver.revertible().revertTo(1);
        Driver next = create(Indexed.Same.class);
        next.takeOver(2, driver);
        next.submit("Run", note("2="));
        driver.restore(snapshot);
        drivers.forEach(Driver::close);

        assertThat(answer(view)).isEqualTo(speculative).isNotEqualTo(expected);
    }

    @Test
    void aReleasedViewFailsItsQueryButNotItsMachine() {
        FrozenQueries.View view = freeze();

        view.release();

        assertThatThrownBy(() -> view.query("", read("all"))).isInstanceOf(IOError.class);
        assertThat(driver.machine.query(read("all"))).isEqualTo(expected);
    }

    private Driver create(Class<?> service) {
        Driver created = new Driver(Services.variant(service, engine()).create(settings()));
        drivers.add(created);
        return created;
    }

    private FrozenQueries.View freeze() {
        return MachineInternals.of(driver.machine)
                .internalCapability(FrozenQueries.class)
                .orElseThrow()
                .freeze();
    }

    private static byte[] answer(FrozenQueries.View view) {
        try {
            return view.query("", read("all"));
        } finally {
            view.release();
        }
    }

    private static ByteBuffer read(String what) {
        return ByteBuffer.wrap(Driver.encode("Read", note(what)));
    }
}

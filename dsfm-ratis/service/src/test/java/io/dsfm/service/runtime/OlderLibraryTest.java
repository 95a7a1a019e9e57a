package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.ServiceTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A jar with a released library, which knows nothing of calls, refuses a state that has calls or a founding. */
final class OlderLibraryTest {

    private static final Path RELEASED = Path.of(System.getProperty("dsfm.shared", "../../../shared"), "released");
    private static final String REFUSAL = "needs-a-newer-dsfm-service";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"format-3", "format-4"})
    void refusesTheStateFromItsFirstCallOrItsFounding(String folder) throws Exception {
        List<Consumer<TellerGroup>> uses =
                List.of(group -> group.command(context -> context.send("b", "Run", note(""))), TellerGroup::found);
        try (Driver older =
                new Driver(VariantJar.open(ledgerJar(folder), "ledger", "heap").create())) {
            Transferable takeover = Objects.requireNonNull(JarMachine.transferable(older.machine));
            byte[] empty = older.snapshot();
            for (Consumer<TellerGroup> use : uses) {
                TellerGroup current = new TellerGroup("a", Teller.First.class);
                current.driver.restore(empty);
                current.command(Teller.NOTHING);
                older.restore(current.driver.snapshot());
                assertThat(older.digest()).isEqualTo(current.driver.digest());

                use.accept(current);

                assertThatThrownBy(() -> older.restore(current.driver.snapshot()))
                        .hasMessageContaining(REFUSAL);
                assertThatThrownBy(() -> takeover.plan(2, ((Transferable) current.driver.machine).state()))
                        .hasMessageContaining(REFUSAL);
                ServiceTables tables = current.driver
                        .machine
                        .internalCapability(ServiceTables.class)
                        .orElseThrow();
                assertThat(tables.rowCounts().keySet())
                        .as("the mark is no timer")
                        .allMatch(table -> tables.layout().timerTable(table).isEmpty());
            }
        }
    }

    private Path ledgerJar(String folder) throws IOException, InterruptedException {
        Path data = RELEASED.resolve(folder).resolve("data.tgz").toAbsolutePath();
        assumeThat(data)
                .as("no %s; -Ddsfm.shared=FOLDER names another place", data)
                .isRegularFile();
        Process tar = new ProcessBuilder("tar", "xzf", data.toString())
                .directory(directory.toFile())
                .start();
        assertThat(tar.waitFor()).isZero();
        return directory.resolve("ledger-1.jar");
    }
}

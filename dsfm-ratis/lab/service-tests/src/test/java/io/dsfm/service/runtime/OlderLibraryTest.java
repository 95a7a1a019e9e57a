package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.ServiceTables;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A jar with a released library, which knows nothing of calls, refuses a state that has calls or a founding. */
final class OlderLibraryTest {

    private static final Path SAMPLES = Path.of("../system-tests/src/test/stored");
    private static final String REFUSAL = "needs-a-newer-dsfm-service";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"format-3", "format-4"})
    void refusesTheStateFromItsFirstCallOrItsFounding(String sample) throws Exception {
        List<Consumer<TellerGroup>> uses =
                List.of(group -> group.command(context -> context.send("b", "Run", note(""))), TellerGroup::found);
        try (Driver older =
                new Driver(VariantJar.open(ledgerJar(sample), "ledger", "heap").create())) {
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
                ServiceTables tables = MachineInternals.of(current.driver.machine)
                        .internalCapability(ServiceTables.class)
                        .orElseThrow();
                assertThat(tables.rowCounts().keySet())
                        .as("the mark is no timer")
                        .allMatch(table -> tables.layout().timerTable(table).isEmpty());
            }
        }
    }

    /** Unpacks a sample's jar and its service library, and adds the other libraries that its manifest names. */
    private Path ledgerJar(String sample) throws IOException, URISyntaxException {
        Path libraries = Files.createDirectory(directory.resolve("lib"));
        try (ZipFile zip = new ZipFile(SAMPLES.resolve(sample + ".zip").toFile())) {
            for (String name : List.of("ledger-1.jar", "lib/dsfm-service.jar")) {
                Files.copy(zip.getInputStream(zip.getEntry(name)), directory.resolve(name));
            }
        }
        Files.copy(jarOf(Message.class), libraries.resolve("protobuf-java.jar"));
        Files.copy(jarOf(JsonFormat.class), libraries.resolve("protobuf-java-util.jar"));
        Files.copy(jarOf(Gson.class), libraries.resolve("gson.jar"));
        return directory.resolve("ledger-1.jar");
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}

package io.dsfm.service.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.service.Services;
import io.dsfm.service.disk.DiskEngine;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.KeptFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator can go back to an earlier node with a newer jar. That node supplies its own API, which lacks the later types. */
class OlderNodeTest {

    private static final Path RELEASED = Path.of("../../lab/system-tests/src/test/released/libraries");

    @ParameterizedTest
    @ValueSource(strings = {"1.0.0", "1.1.0", "1.2.0"})
    void theDiskEngineKeepsItsLocalSnapshotsOnTheApiOf(String version, @TempDir Path directory) throws Exception {
        URL[] classPath = {
            RELEASED.resolve(version)
                    .resolve("dsfm-statemachine-api.jar")
                    .toUri()
                    .toURL(),
            locationOf(Services.class),
            locationOf(DiskEngine.class),
            locationOf(Ledger.class),
            locationOf(Restart.class)
        };
        try (URLClassLoader loader = new URLClassLoader(classPath, new OnlyLibraries())) {
            Object restart = loader.loadClass(Restart.class.getName())
                    .getConstructor(Path.class)
                    .newInstance(directory);

            assertThat(((Callable<?>) restart).call()).isEqualTo(true);
        }
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Hides this build's DSFM. RocksDB stays shared, because its native library cannot be unloaded. */
    private static final class OnlyLibraries extends ClassLoader {
        OnlyLibraries() {
            super(OlderNodeTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("io.dsfm.")) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }

    /** Makes the calls of an earlier node, and returns whether a second machine has the state of the first. */
    public record Restart(Path directory) implements Callable<Boolean> {
        @Override
        public Boolean call() throws IOException {
            try (Driver first = create();
                    Driver second = create()) {
                first.submit(
                        "Open",
                        OpenRequest.newBuilder().setOwner("ann").setCents(1).build());
                assertThat(first.digest()).isNotEqualTo(second.digest());
                ByteArrayOutputStream description = new ByteArrayOutputStream();
                KeptFiles.View view = filesOf(first.machine).freeze().orElseThrow();
                view.write(Files.createDirectory(directory.resolve("owner")), description);
                view.release();

                filesOf(second.machine).restore(new ByteArrayInputStream(description.toByteArray()));

                return second.digest() == first.digest();
            }
        }

        private Driver create() {
            return new Driver(Services.variant(Ledger.class, "disk").create(Map.of("directory", directory.toString())));
        }

        private static KeptFiles filesOf(StateMachine machine) {
            return ((ServiceMachine) machine)
                    .internalCapability(KeptFiles.class)
                    .orElseThrow();
        }
    }
}

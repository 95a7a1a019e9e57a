package io.dsfm.export.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A deploy must leave neither a class loader nor a copy of RocksDB's native library behind. */
@Timeout(180)
final class DiskEngineUnloadingIT {

    @TempDir
    private Path directory;

    @Test
    void versionsShareRocksDbAndAreUnloaded() throws Exception {
        ServiceJars jars = new ServiceJars(directory.resolve("jars"));

        WeakReference<ClassLoader> first = runAndDelete(jars.build(1));
        runAndDelete(jars.build(2)); // a cache in the JDK may keep the latest build

        assertThat(loadedLibraries()).isEqualTo(1);
        while (!first.refersTo(null)) {
            System.gc();
            Thread.sleep(100);
        }
    }

    /** Returns the class loader of the build. */
    private WeakReference<ClassLoader> runAndDelete(Path jar) throws Exception {
        StateMachineProvider build = VariantJar.open(jar, DelayedLedger.APPLICATION, "disk");
        Machines.close(
                build.create(Map.of("directory", directory.resolve("tables").toString())));
        Files.delete(jar);
        return new WeakReference<>(loaderOf(build));
    }

    private static ClassLoader loaderOf(StateMachineProvider build) throws ReflectiveOperationException {
        Method loader = VariantJar.class.getDeclaredMethod("loader");
        loader.setAccessible(true);
        return (ClassLoader) loader.invoke(build);
    }

    private long loadedLibraries() throws IOException {
        try (Stream<String> mappings = Files.lines(Path.of("/proc/self/maps"))) {
            return mappings.filter(line -> line.contains("librocksdbjni"))
                    .map(line -> line.substring(line.indexOf('/')))
                    .distinct()
                    .count();
        }
    }
}

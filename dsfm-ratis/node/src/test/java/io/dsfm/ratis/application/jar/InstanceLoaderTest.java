package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every instance has its own static fields and native libraries, and leaves nothing behind. */
@Timeout(120)
final class InstanceLoaderTest {

    private static final String PROVIDER = """
            package calls;
            import io.dsfm.statemachine.*;
            public class Provider implements StateMachineProvider {
                public String application() { return "calls"; }
                public String variant() { return "plain"; }
                public int specificationVersion() { return 1; }
                public byte[] schema() { return new byte[] {++Machine.calls}; }
                public StateMachine create() { return new Machine(); }
            }
            """;

    /** Answers with the number of calls that its class has seen, or that the named native library has seen. */
    private static final String MACHINE = """
            package calls;
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            public class Machine implements StateMachine, Freezable {
                static final ThreadLocal<Machine> LAST = new ThreadLocal<>();
                static byte calls;
                static native byte next();

                public byte[] query(ByteBuffer query) {
                    LAST.set(this);
                    String[] words = new String(query.array()).split(" ", 2);
                    switch (words[0]) {
                        case "System.load" -> System.load(words[1]);
                        case "Runtime.load" -> Runtime.getRuntime().load(words[1]);
                        case "Runtime::load" -> java.util.List.of(words[1]).forEach(Runtime.getRuntime()::load);
                        case "System.loadLibrary" -> System.loadLibrary("calls");
                        case "Runtime.loadLibrary" -> Runtime.getRuntime().loadLibrary("calls");
                        default -> { return new byte[] {++calls}; }
                    }
                    return new byte[] {next()};
                }

                record Late(int value) {}
                public View freeze() { return out -> out.write(new Late(7).value()); }
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {}
                public void writeSnapshot(OutputStream out) {}
                public void restoreSnapshot(InputStream in) {}
                public long digest() { return 1L << 40; }
            }
            """;

    @TempDir
    private Path directory;

    private Path jar() {
        return directory.resolve("calls.jar");
    }

    private StateMachineProvider open(boolean isOnClassPath) throws IOException {
        Releases.compile(jar(), "calls.Provider", PROVIDER, MACHINE);
        return isOnClassPath
                ? Variants.all(new ApplicationClassPath(jar().toString())).get(0)
                : VariantJar.open(jar(), "calls", "plain");
    }

    private static int ask(StateMachine machine, String query) {
        return machine.query(ByteBuffer.wrap(query.getBytes(StandardCharsets.UTF_8)))[0];
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void instancesShareNoStaticFieldWithEachOtherOrTheProvider(boolean isOnClassPath) throws IOException {
        StateMachineProvider provider = open(isOnClassPath);
        StateMachine first = provider.create();

        assertThat(ask(first, "count")).isEqualTo(1);
        assertThat(provider.schema()).containsExactly(1);
        assertThat(ask(provider.create(Map.of()), "count")).isEqualTo(1);
        assertThat(ask(first, "count")).isEqualTo(2);
    }

    @Test
    void aViewOutlivesItsMachineAndARebuildOutlivesTheJar() throws IOException {
        StateMachineProvider provider = open(true);
        StateMachine first = provider.create();
        Freezable.View view = ((Freezable) first).freeze();
        Machines.close(first);
        Files.delete(jar());

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        view.writeSnapshot(snapshot);

        assertThat(snapshot.toByteArray()).containsExactly(7);
        assertThat(ask(provider.create(), "count")).isEqualTo(1);
    }

    @Test
    void aRebuildRunsTheSameCodeAfterTheJarIsOverwritten() throws IOException {
        StateMachineProvider provider = open(false);
        Machines.close(provider.create());
        Files.writeString(jar(), "another build");

        assertThat(ask(provider.create(), "count")).isEqualTo(1);
    }

    @Tag("slow") // needs gcc
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachInstanceLoadsItsOwnCopyOfANativeLibrary(boolean isOnClassPath) throws Exception {
        StateMachineProvider provider = open(isOnClassPath);
        Path library = compileLibrary();
        String before = System.setProperty("java.library.path", directory.toString());
        try {
            for (String way : List.of(
                    "System.load", "Runtime.load", "Runtime::load", "System.loadLibrary", "Runtime.loadLibrary")) {
                String query = way + " " + library;
                StateMachine first = provider.create();
                StateMachine second = provider.create();
                assertThat(ask(first, query)).as(way).isEqualTo(1);
                assertThat(ask(second, query)).as(way).isEqualTo(1);

                Machines.close(first);
                StateMachine rebuilt = provider.create();
                assertThat(ask(rebuilt, query)).as(way).isEqualTo(1);
                assertThat(ask(second, query)).as(way).isEqualTo(2);
                Machines.close(second);
                Machines.close(rebuilt);
            }
        } finally {
            System.setProperty("java.library.path", before);
        }
    }

    @Tag("slow") // needs gcc
    @Test
    void rebuildsOnOneThreadLeaveNoLoaderFileOrLibraryBehind() throws Exception {
        StateMachineProvider provider = open(true);
        String query = "System.load " + compileLibrary();
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>(List.of(runAndClose(provider, query)));
        long openFiles = descriptorsOfJar();

        for (int i = 0; i < 20; i++) {
            loaders.add(runAndClose(provider, query));
        }

        assertThat(descriptorsOfJar()).isEqualTo(openFiles);
        while (loaders.stream().anyMatch(loader -> !loader.refersTo(null))
                || Files.readString(Path.of("/proc/self/maps")).contains("libcalls.so")) {
            System.gc();
            Thread.sleep(10); // a thread of the JVM unloads the libraries
        }
        runAndClose(provider, query);
    }

    private static WeakReference<ClassLoader> runAndClose(StateMachineProvider provider, String query) {
        StateMachine machine = provider.create();
        assertThat(ask(machine, query)).isEqualTo(1);
        Machines.close(machine);
        return new WeakReference<>(((JarMachine) machine).contextLoader.loader());
    }

    private long descriptorsOfJar() throws IOException {
        long count = 0;
        for (File descriptor : new File("/proc/self/fd").listFiles()) {
            if (descriptor.getCanonicalFile().toPath().equals(jar().toRealPath())) {
                count++;
            }
        }
        return count;
    }

    /** The library finds a dependency in its own directory. */
    private Path compileLibrary() throws Exception {
        gcc("step", "int increment() { return 1; }");
        return gcc(
                "calls",
                "int increment(); static char calls; char Java_calls_Machine_next() { return calls += increment(); }",
                "-L.",
                "-lstep",
                "-Wl,-rpath,$ORIGIN");
    }

    private Path gcc(String name, String source, String... options) throws Exception {
        Files.writeString(directory.resolve(name + ".c"), source);
        String library = System.mapLibraryName(name);
        List<String> command = new ArrayList<>(List.of("gcc", "-shared", "-fPIC", "-o", library, name + ".c"));
        command.addAll(List.of(options));
        Process gcc = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(gcc.waitFor()).as(output).isZero();
        return directory.resolve(library);
    }
}

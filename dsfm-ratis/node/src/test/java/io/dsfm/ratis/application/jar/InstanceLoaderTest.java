package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.InstanceProfile;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every instance keeps its own static fields and native libraries, and a replaced build leaves nothing behind. */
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
                public TextFormat textFormat() {
                    return new TextFormat() {
                        public String formatReply(java.nio.ByteBuffer reply) { return "" + ++Machine.calls; }
                    };
                }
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

    private static MachineSource instanceOf(StateMachineProvider provider) {
        return new MachineSource(new Build(InstanceProfile.of("plain"), provider));
    }

    private static int ask(StateMachine machine, String query) {
        return machine.query(ByteBuffer.wrap(query.getBytes(StandardCharsets.UTF_8)))[0];
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSingleInstanceRunsTheProvidersClasses(boolean isOnClassPath) throws IOException {
        StateMachineProvider provider = open(isOnClassPath);

        assertThat(provider.schema()).containsExactly(1);
        assertThat(ask(instanceOf(provider).create(), "count")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachInstanceKeepsItsOwnStaticFieldsThroughRestores(boolean isOnClassPath) throws IOException {
        StateMachineProvider provider = open(isOnClassPath);
        MachineSource first = instanceOf(provider);
        MachineSource second = instanceOf(provider);

        assertThat(askOnce(first, "count")).isEqualTo(1);
        assertThat(askOnce(first, "count")).isEqualTo(2);
        assertThat(askOnce(second, "count")).isEqualTo(1);
        assertThat(askOnce(second, "count")).isEqualTo(2);
        assertThat(askOnce(first, "count")).isEqualTo(3);
    }

    private static int askOnce(MachineSource source, String query) {
        StateMachine machine = source.create();
        int answer = ask(machine, query);
        Machines.close(machine);
        return answer;
    }

    @Test
    void releasedClassesAreReusedOnlyOnceTheirMachineIsClosed() throws IOException {
        StateMachineProvider provider = open(false);
        MachineSource source = instanceOf(provider);
        StateMachine hanging = source.create();
        assertThat(ask(hanging, "count")).isEqualTo(1);

        source.release();
        assertThat(askOnce(source, "count")).isEqualTo(1);

        Machines.close(hanging);
        assertThat(askOnce(instanceOf(provider), "count")).isEqualTo(2);
    }

    @Test
    void anInstanceKeepsTheClassesOfAStandbyThatItHasTakenOver() throws IOException {
        StateMachineProvider provider = open(false);
        MachineSource trial = instanceOf(provider);
        MachineSource instance = instanceOf(provider);
        StateMachine standby = trial.create();
        assertThat(ask(standby, "count")).isEqualTo(1);

        trial.release();
        instance.adopt(standby);
        Machines.close(standby);

        assertThat(askOnce(instanceOf(provider), "count")).isEqualTo(1);
        assertThat(askOnce(instance, "count")).isEqualTo(2);
    }

    @Test
    void theTextFormatGetsItsOwnClassesOnlyBesideSeveralInstances() throws IOException {
        StateMachineProvider provider = open(false);
        assertThat(askOnce(instanceOf(provider), "count")).isEqualTo(1);
        assertThat(provider.textFormat().formatReply(ByteBuffer.allocate(0))).isEqualTo("2");

        assertThat(askOnce(instanceOf(provider), "count")).isEqualTo(1);
        assertThat(provider.textFormat().formatReply(ByteBuffer.allocate(0))).isEqualTo("1");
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
    void aLaterCopyRunsTheSameCodeAfterTheJarIsOverwritten() throws IOException {
        StateMachineProvider provider = open(false);
        Machines.close(provider.create());
        Files.writeString(jar(), "another build");

        assertThat(askOnce(instanceOf(provider), "count")).isEqualTo(1);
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
                MachineSource first = instanceOf(provider);
                MachineSource second = instanceOf(provider);
                assertThat(askOnce(first, query)).as(way).isEqualTo(1);
                assertThat(askOnce(second, query)).as(way).isEqualTo(1);
                assertThat(askOnce(first, query)).as(way).isEqualTo(2);
            }
        } finally {
            System.setProperty("java.library.path", before);
        }
    }

    @Tag("slow") // needs gcc
    @Test
    void buildsOnOneThreadLeaveNoLoaderFileOrLibraryBehind() throws Exception {
        Releases.compile(jar(), "calls.Provider", PROVIDER, MACHINE);
        String query = "System.load " + compileLibrary();
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();

        for (int i = 0; i < 20; i++) {
            loaders.add(runAndRetire(query));
        }

        while (loaders.stream().anyMatch(loader -> !loader.refersTo(null))
                || descriptorsOfJar() > 0
                || Files.readString(Path.of("/proc/self/maps")).contains("libcalls.so")) {
            System.gc();
            Thread.sleep(10); // a thread of the JVM unloads the libraries
        }
        runAndRetire(query);
    }

    private WeakReference<ClassLoader> runAndRetire(String query) throws IOException {
        MachineSource source = instanceOf(VariantJar.open(jar(), "calls", "plain"));
        StateMachine machine = source.create();
        assertThat(ask(machine, query)).isEqualTo(1);
        source.retire();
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

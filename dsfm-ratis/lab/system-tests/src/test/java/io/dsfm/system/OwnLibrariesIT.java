package io.dsfm.system;

import static io.dsfm.system.Workspace.freePort;
import static io.dsfm.system.Workspace.older;
import static io.dsfm.system.Workspace.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that the launcher runs keeps its own libraries, and logs to the node's log. */
final class OwnLibrariesIT {

    private static final String PROBE = """
            import com.google.protobuf.StringValue;
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import java.util.Map;

            public final class Probe implements StateMachineProvider {
                public String application() { return "probe"; }
                public String variant() { return "plain"; }
                public int specificationVersion() { return 1; }
                public StateMachine create() { return create(Map.of("name", "offline")); }

                /** Only Protobuf 4 has RuntimeVersion. */
                static void requireOwnProtobuf() {
                    ClassLoader loader = Thread.currentThread().getContextClassLoader();
                    if (!StringValue.class.getSuperclass().getSimpleName().equals("GeneratedMessageV3")
                            || loader.getResource("Probe.class") == null
                            || loader.getResource("com/google/protobuf/RuntimeVersion.class") != null) {
                        throw new IllegalStateException("not the application's Protobuf");
                    }
                }

                public StateMachine create(Map<String, String> settings) {
                    return new StateMachine() {
                        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                            requireOwnProtobuf();
                            String line = settings.get("name") + " replay=" + context.isReplay();
                            org.slf4j.LoggerFactory.getLogger("slf4j").info(line);
                            System.getLogger("system").log(System.Logger.Level.INFO, line);
                            java.util.logging.Logger.getLogger("jul").info(line);
                            outputs.reply(StringValue.of("done").toByteArray());
                        }
                        public byte[] query(ByteBuffer query) { return new byte[0]; }
                        public void writeSnapshot(OutputStream out) {}
                        public void restoreSnapshot(InputStream in) {}
                        public long digest() { return 0; }
                    };
                }

                public TextFormat textFormat() {
                    requireOwnProtobuf();
                    return TextFormat.HEXADECIMAL;
                }
            }
            """;

    private static final String GREETING = """
            public final class Greeting implements io.dsfm.ratis.cli.CommandProvider {
                @picocli.CommandLine.Command(name = "greet", aliases = {"update", "export"})
                public static final class Greet implements Runnable {
                    public void run() {
                        System.out.println("hello from " + Thread.currentThread().getContextClassLoader().getName());
                    }
                }
                public Object command() { return new Greet(); }
            }
            """;

    private static final List<String> INSTANCES = List.of("path", "jar", "path-host", "jar-host");

    private Workspace workspace;
    private String classPath;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        workspace = new Workspace(directory);
        Path lib = Files.createDirectories(directory.resolve("home/lib"));
        for (Path jar : Workspace.jars(Workspace.LIB, ".*")) {
            Files.copy(jar, lib.resolve(jar.getFileName()));
        }
        Files.copy(Path.of("../../../dsfm"), directory.resolve("home/dsfm"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    @Test
    void runsAndLogsFromTheClassPathAJarAndHostProcesses() throws Exception {
        Path[] own = {older("protobuf-java"), older("slf4j-api"), older("slf4j-simple")};
        workspace.write("classes/META-INF/services/io.dsfm.statemachine.StateMachineProvider", "Probe");
        Path classes = workspace.compile(
                "-cp", path(own) + ":" + System.getProperty("java.class.path"), workspace.write("Probe.java", PROBE));
        Path manifest = workspace.write(
                "manifest",
                "Class-Path: "
                        + String.join(
                                "\n  ",
                                Stream.of(own)
                                        .map(jar -> jar.toUri().toString())
                                        .toList()) + "\n");
        String jar = System.getProperty("java.home") + "/bin/jar";
        workspace
                .start(Map.of(), jar, "cfm", "probe.jar", manifest.toString(), "-C", classes.toString(), ".")
                .finish();
        classPath = "classes:" + older("*").getParent() + "/*:" + workspace.incompatibleLibraries("protobuf");
        workspace.write("n1.yaml", """
                group: probe
                node: n1
                data-directory: data
                application: probe
                arbiter: {stall: 1m}
                variants:
                  - {variant: plain, name: path, settings: {name: path}}
                  - {variant: plain, name: jar, settings: {name: jar}, jar: probe.jar}
                  - {variant: plain, name: path-host, settings: {name: path-host}, process: {options: [-XX:TieredStopAtLevel=1]}}
                  - {variant: plain, name: jar-host, settings: {name: jar-host}, jar: probe.jar, process: {options: [-XX:TieredStopAtLevel=1]}}
                members:
                  - {node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}
                """.formatted(freePort(), freePort()));

        try (Program node = dsfm("node", "--no-warm-up", "--config", "n1.yaml")) {
            node.await("serves clients at", 1);
            dsfm("submit", "--config", "n1.yaml", "--deadline", "2m", "00").finish();
            awaitLines(node, false);
            assertThat(node.output()).doesNotContain("replay=true", "SLF4J");
        }
        try (Program node = dsfm("node", "--no-warm-up", "--config", "n1.yaml")) {
            awaitLines(node, true);
            assertThat(node.output()).doesNotContain("replay=false");
        }
        assertThat(dsfm("replay", "data", "--variant", "plain", "--from", "first")
                        .finish())
                .contains("slf4j offline replay=true");
    }

    private static void awaitLines(Program node, boolean isReplay) throws Exception {
        for (String instance : INSTANCES) {
            for (String api : List.of("slf4j", "system", "jul")) {
                node.await("] " + api + " " + instance + " replay=" + isReplay, 1);
            }
        }
    }

    @Test
    void addsACommandAlthoughItBringsItsOwnPicocliAndALaterDsfmTookItsNames() throws Exception {
        workspace.write("classes/META-INF/services/io.dsfm.ratis.cli.CommandProvider", "Greeting");
        Path classes = workspace.compile(
                "-cp", System.getProperty("java.class.path"), workspace.write("Greeting.java", GREETING));
        classPath = path(classes, workspace.incompatibleLibraries("none"));
        Files.createSymbolicLink(workspace.directory().resolve("home/lib/export"), Workspace.LIB.resolve("export"));

        // DSFM's `update` is built in, and its `export` comes from a provider.
        for (String name : List.of("greet", "update", "export")) {
            assertThat(dsfm(name).finish()).contains("hello from application");
        }
        assertThat(dsfm("greet", "--help").finish()).contains("Usage: dsfm greet");
        assertThat(dsfm("status", "--help").finish()).contains("Usage: dsfm status");
    }

    @Test
    void namesTheClassThatAnIncompleteClassPathLacks() throws Exception {
        workspace.write("classes/META-INF/services/io.dsfm.statemachine.ClassTransformer", "com.example.Missing");
        classPath = "classes";

        try (Program command = dsfm("replay", "data")) {
            assertThat(command.process().waitFor()).isEqualTo(2);
            assertThat(command.output())
                    .contains("cannot load the application in DSFM_CLASSPATH", "com.example.Missing")
                    .doesNotContain("\tat ");
        }
    }

    private Program dsfm(String... arguments) throws IOException {
        return workspace.start(
                Map.of(
                        "DSFM_CLASSPATH",
                        classPath,
                        "DSFM_CACHE",
                        "off",
                        "DSFM_LOG_LEVEL",
                        "INFO",
                        "DSFM_JAVA_OPTS",
                        "-XX:TieredStopAtLevel=1"),
                Stream.concat(Stream.of(workspace.directory() + "/home/dsfm"), Stream.of(arguments))
                        .toArray(String[]::new));
    }
}

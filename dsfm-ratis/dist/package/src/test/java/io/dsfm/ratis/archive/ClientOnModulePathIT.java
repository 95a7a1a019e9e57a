package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program connects with the client's few jars alone, and without a flag for the JVM: as a module, and on a class path. */
final class ClientOnModulePathIT {

    private static final List<String> JARS = List.of(
            "dsfm-client",
            "dsfm-statemachine-api",
            "netty-",
            "protobuf-java",
            "slf4j-api",
            "snakeyaml-engine",
            "jspecify");
    private static final String PROGRAM = """
            package program;

            import io.dsfm.ratis.client.ClientOptions;
            import io.dsfm.ratis.client.GroupClient;
            import java.time.Duration;

            public final class Program {
                public static void main(String[] arguments) throws Exception {
                    ClientOptions options =
                            ClientOptions.builder("127.0.0.1:1").deadline(Duration.ofMillis(300)).build();
                    try (GroupClient client = GroupClient.connect(options)) {
                        String failure;
                        do { // a cold JVM may not have tried to connect yet
                            failure = client.submit(new byte[1]).handle((result, thrown) -> "" + thrown).get();
                        } while (failure.contains("lastFailure=none"));
                        System.out.println(failure);
                    }
                }
            }
            """;

    @TempDir
    private Path folder;

    @Test
    void connectsAsAModule() throws Exception {
        String modules = jars();
        write("module-info.java", "module program { requires io.dsfm.client; }");
        write("program/Program.java", PROGRAM);
        run("javac", "-d", "classes", "-p", modules, "module-info.java", "program/Program.java");

        assertThat(run("java", "-p", "classes" + File.pathSeparator + modules, "-m", "program/program.Program"))
                .contains("RefusedException")
                .contains("connection refused");
    }

    @Test
    void connectsOnAClassPath() throws Exception {
        String classPath = jars();
        write("program/Program.java", PROGRAM);
        run("javac", "-d", "classes", "-cp", classPath, "program/Program.java");

        assertThat(run("java", "-cp", "classes" + File.pathSeparator + classPath, "program.Program"))
                .contains("RefusedException")
                .contains("connection refused");
    }

    /** Of this test's own class path, those that the client's dependencies are. */
    private static String jars() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(Files::isRegularFile)
                .filter(jar -> JARS.stream().anyMatch(jar.getFileName().toString()::startsWith))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private void write(String name, String text) throws Exception {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private String run(String program, String... arguments) throws Exception {
        List<String> command = Stream.concat(
                        Stream.of(Path.of(System.getProperty("java.home"), "bin", program)
                                .toString()),
                        Stream.of(arguments))
                .toList();
        Path output = folder.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("%s ends", program).isTrue();
        String printed = Files.readString(output, StandardCharsets.UTF_8);
        assertThat(process.exitValue()).as(printed).isZero();
        return printed;
    }
}

package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.archive.Programs.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Somebody who has only the distribution builds a Gradle project, or embeds a node in a project of their own. */
@Timeout(900)
final class UserBuildsIT {

    private static final String FAST_START = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    /** Calls the service in the given jar through the API port of an embedded node. */
    private static final String PROGRAM = """
            import io.dsfm.ratis.cluster.FreePorts;
            import io.dsfm.ratis.embedded.EmbeddedNode;
            import java.net.URI;
            import java.net.http.*;

            public class Program {
                public static void main(String[] arguments) throws Exception {
                    var addresses = FreePorts.find(3).stream().map(port -> "127.0.0.1:" + port).toList();
                    try (EmbeddedNode node = EmbeddedNode.builder()
                            .group("ledger")
                            .dataDirectory(java.nio.file.Path.of("data"))
                            .member("n1", addresses.get(0), addresses.get(1))
                            .set("api.address", addresses.get(2))
                            .set("application", "ledger")
                            .set("variants[0].variant", "heap")
                            .set("variants[0].jar", arguments[0])
                            .start()) {
                        node.awaitReady(java.time.Duration.ofMinutes(2));
                        var open = HttpRequest.newBuilder(URI.create("http://" + addresses.get(2) + "/com.example.ledger.Ledger/Open"))
                                .header("content-type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString("{\\"id\\": 1, \\"cents\\": 4711}"));
                        System.out.println("reply: " + HttpClient.newHttpClient().send(open.build(), HttpResponse.BodyHandlers.ofString()).body());
                    }
                }
            }
            """;

    private static Path work;
    private static Path home;
    private static Path ledgerJar;

    @BeforeAll
    @Timeout(900)
    static void buildTheLedgerWithGradle(@TempDir Path directory) throws Exception {
        assumeTrue(run(directory, "gradle", "--version").isGood(), "Gradle is not installed");
        work = Files.createDirectory(directory.resolve("my work"));
        home = Programs.unpackInto(directory);
        ledgerJar = buildSample("ledger", "ledger").resolve("build/libs/ledger.jar");
    }

    @Test
    void theJarOfAServiceHasItsLibrariesButNotWhatNodesProvide() throws Exception {
        try (ZipFile jar = new ZipFile(ledgerJar.toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .contains("io/dsfm/service/Table.class", "com/google/protobuf/Message.class")
                    .noneMatch(name -> name.matches("io/dsfm/(statemachine|ratis|export)/.+"));
        }
        assertThat(work.resolve("ledger/build/test-results/test"))
                .isDirectoryContaining("glob:**LedgerTest.xml")
                .isDirectoryNotContaining("glob:**LedgerCheck.xml");
    }

    @Test
    void aGradleProgramEmbedsANode() throws Exception {
        Path project = program("gradle program");
        List<String> advice = adviceOfLibraries(project, "For Gradle");
        Files.writeString(project.resolve("settings.gradle"), "");
        Files.writeString(
                project.resolve("build.gradle"), """
                plugins { id 'application' }
                application.mainClass = 'Program'
                run.jvmArgs '-XX:TieredStopAtLevel=1'
                """ + String.join("\n", advice).replace("dsfm-node", "dsfm-api-port"));

        assertThat(gradle(project, "run", "--args='" + ledgerJar + "'")).containsPattern("(?s)reply: .*4711");
    }

    @Test
    @Tag("extended")
    void aMavenProgramEmbedsANode() throws Exception {
        Path project = program("maven program");
        List<String> advice = adviceOfLibraries(project, "For Maven");
        Files.writeString(project.resolve("pom.xml"), """
                <project>
                    <modelVersion>4.0.0</modelVersion>
                    <groupId>example</groupId><artifactId>program</artifactId><version>1</version>
                    <properties><maven.compiler.release>17</maven.compiler.release></properties>
                    %s
                </project>
                """.formatted(
                        String.join("\n", advice).replace("dsfm-node", "dsfm-api-port")));
        Path local = work.resolve("maven-repository");
        succeed(Path.of("../../.."), ".ci/private-repository", local.toString());

        succeed(project, "mvn", "-B", "-q", "-Dmaven.repo.local=" + local, "compile", "dependency:copy-dependencies");

        String java = System.getProperty("java.home") + "/bin/java";
        assertThat(succeed(project, java, "-cp", "target/classes:target/dependency/*", "Program", ledgerJar.toString()))
                .containsPattern("(?s)reply: .*4711");
    }

    @ParameterizedTest
    @ValueSource(strings = {"counter", "key-value", "rocksdb", "ledger"})
    @Tag("extended")
    void aGradleProjectPassesTheCheck(String sample) throws Exception {
        Path project = buildSample("checked-" + sample, sample);

        assertThat(succeed(project, "./dsfm", "check", "--faults", "kill"))
                .contains("PASSED")
                .doesNotContain("found no FaultCheck", "cannot ask Gradle");
    }

    @Test
    void librariesRefusesADirectoryThatIsNotThere() throws Exception {
        Run refused = run(work, home + "/bin/dsfm", "libraries", "typo");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("not a directory: ", "typo");
        assertThat(work.resolve("typo")).doesNotExist();
    }

    private static Path buildSample(String name, String sample) throws Exception {
        succeed(work, home + "/bin/dsfm", "new", name, "--sample", sample, "--build", "gradle");
        gradle(work.resolve(name), "build");
        return work.resolve(name);
    }

    private static Path program(String name) throws IOException {
        Path project = work.resolve(name);
        Files.writeString(
                Files.createDirectories(project.resolve("src/main/java")).resolve("Program.java"), PROGRAM);
        return project;
    }

    /** Runs {@code dsfm libraries}, and returns the indented lines that it prints under a heading. */
    private static List<String> adviceOfLibraries(Path project, String heading) throws Exception {
        return succeed(project, home + "/bin/dsfm", "libraries")
                .lines()
                .dropWhile(line -> !line.startsWith(heading))
                .skip(1)
                .takeWhile(line -> line.startsWith(" "))
                .toList();
    }

    private static String gradle(Path project, String... arguments) throws Exception {
        Stream<String> gradle = Stream.of("gradle", "--warning-mode=fail");
        return succeed(project, Stream.concat(gradle, Stream.of(arguments)).toArray(String[]::new));
    }

    private static String succeed(Path directory, String... command) throws Exception {
        Run run = run(directory, command);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    private static Run run(Path directory, String... command) throws Exception {
        Map<String, String> environment = Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "MAVEN_OPTS",
                FAST_START,
                "GRADLE_OPTS",
                "-Dorg.gradle.daemon=false '-Dorg.gradle.jvmargs=" + FAST_START + "'",
                "DSFM_CACHE",
                "off");
        return Programs.run(directory, environment, List.of(command));
    }
}

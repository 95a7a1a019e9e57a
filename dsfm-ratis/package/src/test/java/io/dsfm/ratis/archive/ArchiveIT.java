package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.archive.Programs.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is unpacked from the archive runs by itself: without the checkout, without Maven, with a Java alone. */
final class ArchiveIT {

    @TempDir
    private static Path elsewhere;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        home = Programs.unpackInto(elsewhere);
    }

    @Test
    void theDemoPasses() throws Exception {
        Run demo = run(elsewhere, home + "/bin/dsfm", "demo", "--orders", "4000", "--kills", "1", "--ratis-kills", "0");

        assertThat(demo.exitCode()).as(demo.output()).isZero();
        assertThat(demo.output()).contains("PASSED");
    }

    /** Its build needs the API, which no repository has that can be reached. */
    @Test
    void aNewProjectHasTheApiWithIt() throws Exception {
        Run made = run(elsewhere, home + "/bin/dsfm", "new", "ledger");

        assertThat(made.exitCode()).as(made.output()).isZero();
        Path project = elsewhere.resolve("ledger");
        List<Path> jars;
        try (Stream<Path> files = Files.walk(project.resolve("repository"))) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        assertThat(jars).hasSize(1);
        List<String> javac = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/javac",
                "-cp",
                jars.get(0).toString(),
                "-d",
                project.resolve("target/classes").toString()));
        try (Stream<Path> sources = Files.walk(project.resolve("src/main/java"))) {
            sources.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(javac::add);
        }
        Run compiled = run(project, javac.toArray(String[]::new));
        assertThat(compiled.exitCode()).as(compiled.output()).isZero();
    }

    @Test
    void aNewServiceHasItsLibrariesWithIt() throws Exception {
        Run made = run(elsewhere, home + "/bin/dsfm", "new", "service", "--sample", "ledger");

        assertThat(made.exitCode()).as(made.output()).isZero();
        try (Stream<Path> files = Files.walk(elsewhere.resolve("service/repository"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".jar")))
                    .extracting(jar -> jar.getParent().getParent().getFileName().toString())
                    .containsExactlyInAnyOrder(
                            "dsfm-statemachine-api", "dsfm-service", "dsfm-service-disk", "dsfm-client-unshaded");
        }
    }

    @Test
    void noLibraryBringsAConfigurationOfTheLogThatWouldReplaceTheUsers() throws Exception {
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            for (Path jar :
                    jars.filter(file -> file.toString().endsWith(".jar")).toList()) {
                try (java.util.zip.ZipFile entries = new java.util.zip.ZipFile(jar.toFile())) {
                    assertThat(entries.getEntry("logback.xml"))
                            .as(jar.toString())
                            .isNull();
                }
            }
        }
    }

    /** Without anything of this build but its Java. */
    private static Run run(Path directory, String... command) throws Exception {
        Map<String, String> environment = Map.of("JAVA_HOME", System.getProperty("java.home"), "PATH", "/usr/bin:/bin");
        return Programs.run(directory, environment, List.of(command));
    }
}

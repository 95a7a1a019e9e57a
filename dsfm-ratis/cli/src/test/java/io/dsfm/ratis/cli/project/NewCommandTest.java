package io.dsfm.ratis.cli.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.template.Sample;
import io.dsfm.ratis.template.SampleFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code dsfm new} writes, and what it refuses; that it works is tested by {@code FirstStateMachineIT}. */
final class NewCommandTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void leavesNothingToFillInAndNamesEverythingAsAsked(Sample sample) throws Exception {
        Path folder = directory.resolve("my-app");

        CommandRun run =
                CommandRun.of("new", folder.toString(), "--sample", sample.folder(), "--package", "org.acme.app");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).contains("the application 'my-app'").contains("./dsfm dev");
        boolean hasParentPom = sample == Sample.LEDGER || sample == Sample.MATCHING_ENGINE;
        for (Path file : files(folder)) {
            if (file.toString().endsWith(".jar")
                    || (hasParentPom && file.toString().endsWith(".pom"))) {
                continue;
            }
            String text = Files.readString(file);
            assertThat(text)
                    .as(file.toString())
                    .doesNotContainPattern("@[a-z-]+@")
                    .doesNotContain("com.example", "io.dsfm.sample", "-pl sample-matching-engine");
            assertThat(text.replace("${dsfm.version}", "").replace("${protobuf.version}", ""))
                    .as("versions that the build fills in: %s", file)
                    .doesNotContain(".version}");
        }
        assertThat(files(folder))
                .extracting(file -> folder.relativize(file).toString())
                .contains("pom.xml", "README.md", ".gitignore", "dsfm", "n1.yaml", "n2.yaml", "n3.yaml")
                .anyMatch(name -> name.startsWith("src/main/java/org/acme/app/"))
                .anyMatch(name -> name.startsWith("src/test/java/org/acme/app/"));
        assertThat(Files.getPosixFilePermissions(folder.resolve("dsfm")))
                .contains(PosixFilePermission.OWNER_EXECUTE, PosixFilePermission.OTHERS_EXECUTE);
        for (String node : List.of("n1", "n2", "n3")) {
            NodeConfig config = NodeConfigReader.read(folder.resolve(node + ".yaml"));
            assertThat(config.node()).isEqualTo(node);
            assertThat(config.application()).isEqualTo("my-app");
            assertThat(config.dataDirectory()).isEqualTo(folder.resolve("data/" + node));
        }
    }

    @ParameterizedTest
    @EnumSource(names = "MATCHING_ENGINE", mode = EnumSource.Mode.EXCLUDE)
    void aGradleProjectHasTheLibrariesOfTheMavenProjectAndNoWordOfMaven(Sample sample) throws Exception {
        Path folder = directory.resolve("app");

        CommandRun run = CommandRun.of("new", folder.toString(), "--sample", sample.folder(), "--build", "gradle");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(folder.resolve("pom.xml")).doesNotExist();
        assertThat(folder.resolve("README.md")).content().contains("    gradle build ", "build/libs/app.jar");
        for (Path file : files(folder)) {
            if (!file.startsWith(folder.resolve("repository"))) {
                assertThat(file).content().doesNotContainPattern("@[a-z-]+@|\\bmvn |pom\\.xml|\\btarget/");
            }
        }
        String pom = new SampleFolder(sample, "app", "org.acme", "").files().get("pom.xml");
        assertThat(Pattern.compile("<dependency>\\s*<groupId>(.*)</groupId>\\s*<artifactId>(.*)</artifactId>")
                        .matcher(pom)
                        .results())
                .isNotEmpty()
                .allSatisfy(library -> assertThat(folder.resolve("build.gradle"))
                        .content()
                        .contains(library.group(1) + ":" + library.group(2) + ":"));
    }

    @Test
    void refusesABuildThatItCannotWrite() {
        String folder = directory.resolve("app").toString();

        CommandRun unknown = CommandRun.of("new", folder, "--build", "ant");
        CommandRun engine = CommandRun.of("new", folder, "--build", "gradle", "--sample", "matching-engine");

        assertThat(unknown.exitCode()).isEqualTo(2);
        assertThat(unknown.err()).contains("found 'ant'; accepted: maven, gradle");
        assertThat(engine.exitCode()).isEqualTo(2);
        assertThat(engine.err()).contains("found 'gradle'; accepted: maven");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theLedgerHasOneVariantOneTestOneCheckAndAtMost120Lines() throws Exception {
        Map<String, String> files = new SampleFolder(Sample.LEDGER, "ledger", "org.acme", "").files();

        assertThat(files.keySet())
                .filteredOn(name -> name.startsWith("src/test/"))
                .containsExactlyInAnyOrder(
                        "src/test/java/org/acme/LedgerTest.java", "src/test/java/org/acme/LedgerCheck.java");
        assertThat(List.of("n1.yaml", "n2.yaml", "n3.yaml"))
                .allSatisfy(name -> assertThat(files.get(name)).contains("variants: [heap]"));
        assertThat(files.entrySet().stream()
                        .filter(file -> file.getKey().matches("src/main/.*\\.(java|proto)"))
                        .flatMap(file -> file.getValue().lines()))
                .hasSizeBetween(60, 120);
    }

    @Test
    void theLedgersProtoFollowsThePackageAsFarAsProtocAllows() throws Exception {
        Map<String, String> files =
                new SampleFolder(Sample.LEDGER, "1-bank", "com.example.ledger.caf\u00e9", "").files();

        assertThat(files.get("src/main/proto/ledger.proto"))
                .contains("\npackage com.example.ledger.caf_;", "java_package = \"com.example.ledger.caf\u00e9\";");
        assertThat(files.get("src/main/java/com/example/ledger/caf\u00e9/Ledger.java"))
                .contains("application = \"1-bank\"");
    }

    @Test
    void theLedgersRepositoryHasEveryArtifactUnderTheVersionThatItsPomNames() throws Exception {
        new SampleFolder(Sample.LEDGER, "ledger", "org.acme", "").write(directory);
        String version =
                Files.readString(directory.resolve("pom.xml")).replaceAll("(?s).*<dsfm.version>(.*?)<.*", "$1");

        assertThat(version).as("only a release has no checksum").matches(".+-\\p{XDigit}{8}");
        for (String artifact :
                List.of("statemachine-api", "service", "service-disk", "export", "client-unshaded", "parent")) {
            Path folder =
                    directory.resolve("repository/io/dsfm/dsfm-" + artifact).resolve(version);
            String name = "dsfm-" + artifact + "-" + version;
            assertThat(folder.resolve(name + ".pom"))
                    .content()
                    .contains("<artifactId>dsfm-" + artifact + "<", "<version>" + version + "<")
                    .doesNotContain("<version>${revision}<");
            assertThat(Files.exists(folder.resolve(name + ".jar"))).isEqualTo(!artifact.equals("parent"));
        }
    }

    /** The launcher finds the program that made it, and runs it. */
    @Test
    void itsLauncherStandsAnyPathOfTheProgram() throws Exception {
        Path home = Files.createDirectories(directory.resolve("it's ${HOME} } \"1\" `x`"));
        Path program = Files.writeString(home.resolve("dsfm"), "#!/usr/bin/env bash\nprintf '%s' \"ran $1\"\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Path folder = directory.resolve("app");
        new SampleFolder(Sample.COUNTER, "app", "org.acme", home.toString()).write(folder);
        Files.createDirectories(folder.resolve("target"));
        Files.createFile(folder.resolve("target/app.jar"));
        ProcessBuilder builder =
                new ProcessBuilder("bash", folder.resolve("dsfm").toString(), "status");
        builder.environment().remove("DSFM_HOME");
        Process process = builder.redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("ran status");
    }

    @ParameterizedTest
    @EnumSource(names = "MATCHING_ENGINE", mode = EnumSource.Mode.EXCLUDE)
    void writesEverySourceThatIsThere(Sample sample) throws Exception {
        Path folder = directory.resolve("app");
        CommandRun.of("new", folder.toString(), "--sample", sample.folder());
        Path resources = Path.of("src/main/resources/io/dsfm/ratis/template", sample.folder(), "src");

        assertThat(files(folder.resolve("src")))
                .extracting(file -> folder.resolve("src").relativize(file).toString())
                .containsExactlyInAnyOrderElementsOf(files(resources).stream()
                        .map(file -> resources.relativize(file).toString())
                        .toList());
    }

    @Test
    void theEngineHasTheSamplesSourcesAndSpecificationUnderItsOwnName() throws Exception {
        Path module = Path.of("../../sample-matching-engine");

        Map<String, String> files = new SampleFolder(Sample.MATCHING_ENGINE, "venue", "org.acme", "").files();

        assertThat(files.keySet())
                .filteredOn(name -> name.startsWith("src/"))
                .containsExactlyInAnyOrderElementsOf(files(module.resolve("src")).stream()
                        .map(file -> module.relativize(file).toString().replace("io/dsfm/sample/matching", "org/acme"))
                        .toList());
        assertThat(files)
                .containsKeys(
                        "fix-gateway/pom.xml", "fix-gateway/run", "fix-gateway/src/main/java/org/acme/fix/Lease.java");
        assertThat(files.get("src/main/java/org/acme/MatchingApplication.java")).contains("NAME = \"venue\"");
        assertThat(List.of(files.get("n1.yaml"), files.get("n2.yaml"), files.get("n3.yaml")))
                .allSatisfy(node -> assertThat(node).contains("variants: [tree, ladder]", "policy: 'agree:2'"));
        assertThat(files.get("docs/specification.md"))
                .contains("`venue`", "`sample-matching-engine/README.md`")
                .doesNotContainPattern("]\\((?!#|https:)");
    }

    @ParameterizedTest
    @EnumSource
    void testsOpenTheSamePackagesAsTheLauncher(Sample sample) throws Exception {
        List<String> opens = Files.readAllLines(Path.of("../../dsfm")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("--add-opens"))
                .toList();

        assertThat(new SampleFolder(sample, "app", "org.acme", "").files().get("pom.xml"))
                .contains("<argLine>" + String.join(" ", opens) + "</argLine>");
    }

    @Test
    void refusesAFolderThatIsInUseAndLeavesItAlone() throws Exception {
        Path mine = Files.writeString(directory.resolve("mine.txt"), "mine");

        CommandRun folder = CommandRun.of("new", directory.toString(), "--application", "a");
        CommandRun file = CommandRun.of("new", mine.toString(), "--application", "a");

        assertThat(folder.exitCode()).isEqualTo(2);
        assertThat(folder.err()).contains("not empty: found " + mine);
        assertThat(file.exitCode()).isEqualTo(2);
        assertThat(file.err()).contains("not a directory");
        assertThat(files(directory)).containsExactly(mine);
    }

    @Test
    void saysWhichFolderCannotBeWritten() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "");

        CommandRun run = CommandRun.of("new", file.resolve("below").toString());

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err())
                .contains("the directory cannot be written: directory=" + file.resolve("below") + ", ")
                .doesNotContain("Exception");
    }

    @Test
    void refusesNamesThatAreNone() {
        String folder = directory.resolve("My App").toString();

        CommandRun application = CommandRun.of("new", folder);
        CommandRun javaPackage = CommandRun.of("new", folder, "--application", "a", "--package", "org.new");
        CommandRun sample = CommandRun.of("new", folder, "--application", "a", "--sample", "bank");

        assertThat(application.exitCode()).isEqualTo(2);
        assertThat(application.err()).contains("found 'my app'").contains("--application");
        assertThat(javaPackage.exitCode()).isEqualTo(2);
        assertThat(javaPackage.err()).contains("found 'org.new'");
        assertThat(sample.exitCode()).isEqualTo(2);
        assertThat(sample.err()).contains("found 'bank'; accepted: counter, key-value, ledger, matching-engine");
        assertThat(directory).isEmptyDirectory();
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}

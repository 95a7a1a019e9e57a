package io.dsfm.ratis.cli.project;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.template.BuildTool;
import io.dsfm.ratis.template.ProjectUpdate;
import io.dsfm.ratis.template.ProjectUpdate.Report;
import io.dsfm.ratis.template.Sample;
import io.dsfm.ratis.template.SampleFolder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code dsfm update} changes, keeps and refuses. {@code UpgradingDsfmIT} builds and deploys an updated project. */
@Tag("slow")
final class UpdateCommandTest {

    private static final String OLD = "0.1.0-SNAPSHOT-0a1b2c3d";
    private static final String OLD_API = "repository/io/dsfm/dsfm-statemachine-api/" + OLD + "/api.jar";
    private static final String HOME = "/opt/it's dsfm \u00e9";
    private static final String VERSION = "(?s)(?<=<dsfm.version>).*?(?=</)";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void anOldProjectBecomesANewOneAndStaysSo(Sample sample) throws Exception {
        Path fresh = directory.resolve("fresh");
        new SampleFolder(sample, "app", "org.acme", HOME).write(fresh);
        Path project = oldProject(sample);
        edit("pom.xml", pom -> pom.replaceFirst("(?<=<protobuf.version>)[^<]*", "4.9.0"));

        Report first = ProjectUpdate.run(project, HOME);
        Report second = ProjectUpdate.run(project, HOME);

        assertThat(contents(project)).isEqualTo(contents(fresh));
        assertThat(first.isService()).isEqualTo(sample == Sample.LEDGER);
        assertThat(first.warnings()).isEmpty();
        assertThat(first.changes())
                .as("LauncherText must list the checksum of today's launcher")
                .anyMatch(change -> change.startsWith("dsfm: replaced"));
        assertThat(second.changes()).isEmpty();
        assertThat(second.hasNewLibraries()).isFalse();
    }

    @Test
    void anOldGradleProjectGetsTheNewVersionsAndKeepsItsOtherBytes() throws Exception {
        SampleFolder fresh = new SampleFolder(Sample.LEDGER, BuildTool.GRADLE, "app", "org.acme", HOME);
        new SampleFolder(Sample.LEDGER, BuildTool.GRADLE, "app", "org.acme", "/old").write(project());
        FileTree.delete(project().resolve("repository"));
        Path oldLibrary = write(OLD_API, "old");
        String properties = "\ufeffdsfmVersion = %s\r\n#dsfmVersion=0\r\nprotobufVersion=%s\r\n";
        Path file = write("gradle.properties", properties.formatted(OLD, "4.9.0"));

        Report report = ProjectUpdate.run(project(), HOME);

        String protobuf =
                fresh.files().get("gradle.properties").replaceAll("(?s).*=", "").strip();
        assertThat(file)
                .hasBinaryContent(
                        properties.formatted(report.version(), protobuf).getBytes(UTF_8));
        assertThat(Files.readString(project().resolve("dsfm")))
                .isEqualTo(fresh.files().get("dsfm"));
        assertThat(oldLibrary).doesNotExist();
        assertThat(report.warnings()).isEmpty();
        assertThat(report.changes()).anyMatch(change -> change.startsWith("dsfm: replaced"));
        assertThat(ProjectUpdate.run(project(), HOME).changes()).isEmpty();
    }

    @Test
    void aProjectThatEmbedsANodeGetsTheNewShadedJars() throws Exception {
        oldProject(Sample.COUNTER);
        edit(
                "pom.xml",
                pom -> pom.replace("</dependencies>", dependency("io.dsfm", "dsfm-node", OLD) + "</dependencies>"));
        Path oldNode = write("repository/io/dsfm/dsfm-node/" + OLD + "/dsfm-node-" + OLD + ".jar", "old");
        String version = new SampleFolder(Sample.COUNTER, "app", "org.acme", "")
                .files()
                .get("pom.xml")
                .replaceAll("(?s).*<dsfm.version>(.*?)(-\\p{XDigit}{8})?<.*", "$1");
        for (String module : List.of("client", "node", "api-port")) {
            write("../home/embed/dsfm-" + module + "-" + version + ".jar", module);
        }

        Report report = ProjectUpdate.run(project(), directory.resolve("home").toString());

        assertThat(project()
                        .resolve("repository/io/dsfm/dsfm-node/%1$s/dsfm-node-%1$s.jar".formatted(report.version())))
                .hasContent("node");
        assertThat(oldNode).doesNotExist();
        assertThat(report.warnings()).isEmpty();
        assertThat(report.isService()).isFalse();
    }

    @Test
    void printsTheChangesAndTheNextSteps() throws Exception {
        String project = oldProject(Sample.LEDGER).toString();

        CommandRun first = CommandRun.of("update", project);
        CommandRun second = CommandRun.of("update", project);

        assertThat(first.exitCode()).as(first.err()).isZero();
        assertThat(first.out()).contains("changed dsfm.version from " + OLD, "Increase 'version'", "./dsfm deploy");
        assertThat(second.out()).contains("already uses DSFM").doesNotContain("Next");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, true", "UTF-8, false", "ISO-8859-1, false", "UTF-16LE, true", "UTF-16BE, true"})
    void changesOnlyTheVersionInAnEditedPom(Charset charset, boolean hasBom) throws Exception {
        Path pom = oldProject(Sample.COUNTER).resolve("pom.xml");
        String text = (hasBom ? "\ufeff" : "") + """
                <?xml version="1.0" encoding="%s"?>
                <project a='>'><!-- caf\u00e9 <properties><dsfm.version>1</dsfm.version></properties> -->
                <description><![CDATA[</project>]]></description><name/>
                <properties><dsfm.version
                \t>
                \t<!-- ours --> @VERSION@
                </dsfm.version ></properties>
                <repositories><repository><url>file://${basedir}/repository/</url></repository></repositories>
                <profiles><profile><properties><dsfm.version>@VERSION@</dsfm.version></properties></profile></profiles>
                </project>""".formatted(charset).replace("\n", "\r\n");
        Files.writeString(pom, text.replace("@VERSION@", OLD), charset);

        Report report = ProjectUpdate.run(project(), HOME);

        assertThat(pom)
                .hasBinaryContent(text.replace("@VERSION@", report.version()).getBytes(charset));
    }

    @Test
    void keepsTheUsersVersionsAndLibrariesAndNamesThoseThatItCannotUpdate() throws Exception {
        oldProject(Sample.LEDGER);
        String added = dependency("io.dsfm", "dsfm-service-disk", OLD)
                + dependency("io.dsfm", "dsfm-node", "0.0.9")
                + dependency("org.acme", "own", OLD);
        edit(
                "pom.xml",
                pom -> pom.replace("</dependencies>", added + "</dependencies>")
                        .replaceFirst("(?<=<protobuf.version>)[^<]*", "10.1.0"));
        Path own = write("repository/io/dsfm/dsfm-node/" + OLD + "/own.jar", "own");

        Report report = ProjectUpdate.run(project(), HOME);

        assertThat(project().resolve("pom.xml"))
                .content()
                .contains(added.replaceFirst(OLD, "\\${dsfm.version}"), "<protobuf.version>10.1.0<");
        assertThat(own).hasContent("own");
        assertThat(String.join("\n", report.warnings()))
                .contains("keeps dsfm-node at 0.0.9", "does not provide dsfm-node")
                .doesNotContain("dsfm-service-disk");
    }

    @ParameterizedTest
    @CsvSource({"'', --add-opens java.base/jdk.internal.misc", "<argLine>-Xmx1g</argLine>, -Xmx1g<"})
    void addsTheOptionsForAgronaUnlessTheTestsHaveTheirOwn(String before, String after) throws Exception {
        oldProject(Sample.COUNTER);
        edit("pom.xml", pom -> pom.replaceFirst("<argLine>.*</argLine>", before));

        ProjectUpdate.run(project(), HOME);

        assertThat(project().resolve("pom.xml"))
                .content()
                .containsOnlyOnce("<argLine>")
                .contains("<argLine>" + after);
    }

    /** The projects of {@code ae8d7a18} took the API from the user's local Maven repository. */
    @ParameterizedTest
    @ValueSource(
            strings = {"", "<repositories/>", "<repositories><repository><id>own</id></repository></repositories>"})
    void addsTheRepositoryOnce(String repositories) throws Exception {
        FileTree.delete(oldProject(Sample.COUNTER).resolve("repository"));
        edit(
                "pom.xml",
                pom -> pom.replaceFirst("(?s)<repositories>.*</repositories>", repositories)
                        .replace("\n", "\r\n"));

        ProjectUpdate.run(project(), HOME);

        assertThat(ProjectUpdate.run(project(), HOME).changes()).isEmpty();
        assertThat(project().resolve("pom.xml"))
                .content()
                .containsOnlyOnce("<repositories")
                .containsPattern("(?s)<repositories>.*<id>dsfm-api</id>.*</repositories>")
                .contains(repositories.contains("own") ? "<id>own</id>" : "")
                .doesNotContainPattern("[^\r]\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ae8d7a18", "cce3d167", "5e7dcb03", "148a2332"})
    void replacesAnUneditedLauncherAndKeepsItsJarName(String commit) throws Exception {
        oldProject(Sample.COUNTER);
        Path launcher = write("dsfm", launcherOf(commit, "renamed").replace("\n", "\r\n"));

        ProjectUpdate.run(project(), HOME);

        assertThat(Files.readString(launcher))
                .isEqualTo(new SampleFolder(Sample.COUNTER, "renamed", "org.acme", HOME)
                        .files()
                        .get("dsfm"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ae8d7a18", "cce3d167", "5e7dcb03", "148a2332"})
    void anEditedLauncherKeepsItsEditAndRunsTheNewArchive(String commit) throws Exception {
        oldProject(Sample.COUNTER);
        Path launcher = write("dsfm", launcherOf(commit, "app").replace("\nexec ", "\nexport MINE=kept\nexec "));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-x---"));
        write("target/app.jar", "");
        Path program = write("../it's new/bin/dsfm", "#!/usr/bin/env bash\nprintf '%s' \"new $MINE\"\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();

        Report report =
                ProjectUpdate.run(project(), directory.resolve("it's new").toString());

        ProcessBuilder builder = new ProcessBuilder("bash", launcher.toString(), "status").redirectErrorStream(true);
        builder.environment().remove("DSFM_HOME");
        assertThat(builder.start().getInputStream()).hasContent("new kept");
        assertThat(report.changes()).anyMatch(change -> change.contains("kept with your edits"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(launcher)))
                .isEqualTo("rwxr-x---");
    }

    @Test
    void leavesTheUsersOwnLauncherAndCreatesAMissingOne() throws Exception {
        oldProject(Sample.COUNTER);
        Path launcher = write("dsfm", "exec mine");

        assertThat(ProjectUpdate.run(project(), HOME).warnings()).anyMatch(warning -> warning.contains("is your own"));
        assertThat(launcher).hasContent("exec mine");

        Files.delete(launcher);
        ProjectUpdate.run(project(), HOME);
        assertThat(launcher).isExecutable().content(UTF_8).contains("/target/app.jar");
    }

    @Test
    void aFailureAtTheLastFileChangesNothing() throws Exception {
        oldProject(Sample.COUNTER);
        write("pom.xml.dsfm-update/in-the-way", "");
        Map<Path, Integer> before = contents(project());

        CommandRun run = CommandRun.of("update", project().toString());

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err()).contains("cannot update", "pom.xml.dsfm-update");
        assertThat(contents(project())).isEqualTo(before);
    }

    @Test
    void refusesWhatIsNoProject() throws Exception {
        assertRefused("not a directory");
        write("notes", "");
        assertRefused("it has no pom.xml");
        write("pom.xml", "<project><!-- <properties><dsfm.version>1</dsfm.version></properties> --></project>");
        assertRefused("no property dsfm.version");
        write("pom.xml", "<project>\n<properties><dsfm.version>1</properties></project>");
        assertRefused("unexpected </properties> in line 2");
        write("pom.xml", "<project><properties><dsfm.version>1</dsfm.version></properties>");
        assertRefused("not closed in line 1");
        write("pom.xml", "<project><properties><dsfm.version>1</dsfm.version></properties></project>");
        assertRefused("neither the launcher");
        assertThat(project().toFile().list()).containsExactlyInAnyOrder("notes", "pom.xml");
    }

    @ParameterizedTest
    @CsvSource({"${framework}, is ${framework}", "999.0.0, newer than this command"})
    void refusesAnIndirectOrNewerVersion(String version, String reason) throws Exception {
        oldProject(Sample.COUNTER);
        edit("pom.xml", pom -> pom.replace(OLD, version));
        Map<Path, Integer> before = contents(project());

        assertRefused(reason);
        assertThat(contents(project())).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"worker/pom.xml", ".mvn/maven.config"})
    void keepsThePreviousLibrariesWhileAnotherBuildFileNamesThem(String name) throws Exception {
        oldProject(Sample.COUNTER);
        write(name, "-Ddsfm.version=" + OLD);

        assertThat(ProjectUpdate.run(project(), HOME).warnings()).anyMatch(warning -> warning.contains(name));
        assertThat(project().resolve(OLD_API)).exists();
    }

    @Test
    void keepsThePreviousLibrariesWhileAnotherPropertyNamesThem() throws Exception {
        oldProject(Sample.COUNTER);
        edit(
                "pom.xml",
                pom -> pom.replace("${dsfm.version}", "${api.version}")
                        .replace("</properties>", "<api.version>" + OLD + "</api.version></properties>"));

        assertThat(ProjectUpdate.run(project(), HOME).warnings()).anyMatch(warning -> warning.contains("[pom.xml]"));
        assertThat(project().resolve(OLD_API)).exists();
    }

    private void assertRefused(String reason) {
        CommandRun run = CommandRun.of("update", project().toString());

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(reason, "accepted: ");
    }

    private Path project() {
        return directory.resolve("project");
    }

    /** Writes today's project with another version of DSFM, and another directory in its launcher. */
    private Path oldProject(Sample sample) throws IOException {
        for (Map.Entry<String, String> file :
                new SampleFolder(sample, "app", "org.acme", "/old").files().entrySet()) {
            write(file.getKey(), file.getValue());
        }
        edit("pom.xml", pom -> pom.replaceFirst(VERSION, OLD));
        write(OLD_API, "old");
        write("repository/io/dsfm/dsfm-shaded-parent/" + OLD + "/parent.pom", "old");
        return project();
    }

    private static String launcherOf(String commit, String application) throws IOException {
        try (InputStream in = UpdateCommandTest.class.getResourceAsStream("launcher-" + commit + ".txt")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), ISO_8859_1)
                    .replace("@application@", application)
                    .replace("@quoted-home@", SampleFolder.quoted("/it's old"));
        }
    }

    private static String dependency(String group, String artifact, String version) {
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
                .formatted(group, artifact, version);
    }

    private Path write(String name, String text) throws IOException {
        Path file = project().resolve(name).normalize();
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private void edit(String name, UnaryOperator<String> change) throws IOException {
        write(name, change.apply(Files.readString(project().resolve(name))));
    }

    /** Returns a hash of each file, and 0 for each directory. */
    private static Map<Path, Integer> contents(Path root) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                hashes.put(
                        root.relativize(path), Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path)));
            }
        }
        return hashes;
    }
}

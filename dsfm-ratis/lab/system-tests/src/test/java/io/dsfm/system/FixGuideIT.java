package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code docs/guides/fix-gateway.md}, from {@code dsfm new} to a trade, on free ports. */
@Timeout(900)
@Tag("extended")
final class FixGuideIT {

    private static final Path PAGE = Path.of("../../../docs/guides/fix-gateway.md");
    private static final Pattern PORT = Pattern.compile("\\b([789]10[123]|9878)\\b");

    private final Map<String, String> freePorts = new HashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopProcesses() throws IOException {
        for (String name : List.of("gateway", "n1", "n2", "n3")) {
            Path file = directory.resolve("venue/" + name + ".pid");
            if (Files.exists(file)) {
                ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).ifPresent(process -> {
                    process.destroyForcibly();
                    process.onExit().join();
                });
            }
        }
    }

    @Test
    void twoAuthenticatedTradersTrade() throws Exception {
        Workspace home = new Workspace(Files.createDirectory(directory.resolve("home")));
        Installation.linkInto(home.directory());
        GuideSection.of(PAGE, "Create the project", text -> text).run(home);
        Workspace venue = new Workspace(directory.resolve("venue"));
        for (String file : List.of("n1.yaml", "n2.yaml", "n3.yaml", "fix-gateway/gateway.cfg")) {
            venue.write(file, withFreePorts(Files.readString(venue.directory().resolve(file))));
        }
        venue.write(".mvn/maven.config", "-Dmaven.repo.local=" + MavenProject.localRepository(venue));
        venue.write(".mvn/jvm.config", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");

        GuideSection.of(PAGE, "Make a trade", text -> withFreePorts(text).replace("./dsfm", installedLauncher()))
                .run(venue);

        assertThat(Workspace.entries(venue.directory().resolve("target/venue.jar")))
                .noneMatch(name -> name.contains("quickfix") || name.contains("/fix/"));
        assertThat(Workspace.jars(Workspace.LIB, ".*(quickfix|mina|fix-gateway).*"))
                .isEmpty();
    }

    private String withFreePorts(String text) {
        return PORT.matcher(text)
                .replaceAll(port -> freePorts.computeIfAbsent(
                        port.group(), fixed -> FreePorts.find(1).get(0).toString()));
    }

    /** Uses the DSFM that created the project, with small JVMs. */
    private static String installedLauncher() {
        return "DSFM_HOME= DSFM_CACHE=off DSFM_JAVA_OPTS='" + Installation.ENVIRONMENT.get("DSFM_JAVA_OPTS")
                + "' ./dsfm";
    }
}

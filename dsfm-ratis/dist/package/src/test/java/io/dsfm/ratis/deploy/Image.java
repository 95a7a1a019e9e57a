package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.archive.Programs;
import io.dsfm.ratis.archive.Programs.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * What docker/Dockerfile and docker/application.Dockerfile put into an image: the unpacked archive, and the counter
 * from {@code dsfm new} as the application.
 *
 * @param home the unpacked archive
 * @param environment the variables of every container
 */
record Image(Path home, Map<String, String> environment) {

    /** The deployment files in the repository. */
    static final Path DOCKER = Path.of("../../../docker").toAbsolutePath().normalize();

    /** Several nodes share a small machine. */
    static final String JAVA_OPTIONS = "-Xmx256m -XX:TieredStopAtLevel=1";

    private static final String BUILD = """
            dsfm new counter
            cd counter
            api=$(find repository -name '*.jar' ! -name '*-sources.jar' ! -name '*-javadoc.jar')
            javac -d classes -cp "$api" $(find src/main/java -name '*.java')
            jar cf ../counter.jar -C classes . -C src/main/resources .
            """;

    static Image build(Path folder) throws Exception {
        Path home = Programs.unpackInto(folder);
        String java = System.getProperty("java.home");
        String path = String.join(":", folder + "/bin", home + "/bin", java + "/bin", System.getenv("PATH"));
        Files.createDirectories(folder.resolve("bin"));
        Run built = Programs.run(folder, Map.of("PATH", path, "JAVA_HOME", java), List.of("bash", "-ec", BUILD));
        assertThat(built.exitCode()).as(built.output()).isZero();
        return new Image(
                home,
                Map.of(
                        "PATH",
                        path,
                        "JAVA_HOME",
                        java,
                        "DSFM_CLASSPATH",
                        folder + "/counter.jar",
                        "DSFM_CACHE",
                        "off"));
    }

    /**
     * Returns this image with a CDS archive, for a test that starts many nodes and probes. As in the Dockerfile, a training
     * that fails only makes starts slower.
     */
    Image withClassArchive() throws Exception {
        Map<String, String> cached = new HashMap<>(environment);
        cached.put("DSFM_CACHE", home.resolve("cache").toString());
        Map<String, String> training = new HashMap<>(cached);
        training.put("DSFM_JAVA_OPTS", JAVA_OPTIONS);
        Run prepared = Programs.run(home, training, List.of(home + "/bin/dsfm", "prepare", "--training=1s"));
        System.out.println(prepared.output());
        return new Image(home, Map.copyOf(cached));
    }

    /** A directory at the front of the containers' PATH. */
    Path bin() {
        return home.resolveSibling("bin");
    }

    /** The chart as the archive has it. */
    Path chart() {
        return home.resolve("docker/chart");
    }

    /** Renders the chart as the release {@code dsfm}, and returns the last manifest of each kind. */
    Map<String, JsonNode> render(Host host, List<String> options) throws Exception {
        List<String> command = new ArrayList<>(List.of("helm", "template", "dsfm", chart().toString()));
        command.addAll(options);
        String manifests = host.output(command.toArray(String[]::new));
        Map<String, JsonNode> byKind = new HashMap<>();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(manifests)) {
            JsonNode manifest = new ObjectMapper().valueToTree(document);
            byKind.put(manifest.get("kind").asText(), manifest);
        }
        return byKind;
    }

    /** Helm's options for this image. */
    static List<String> values() {
        return List.of(
                "--set=image=counter,config.group=counter,config.application=counter,config.variants={long}",
                "--set=nodeOptions={--no-rehearsal},javaOptions=" + JAVA_OPTIONS);
    }
}

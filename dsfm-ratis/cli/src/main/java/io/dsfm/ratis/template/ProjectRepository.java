package io.dsfm.ratis.template;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * The Maven repository of a project. It holds the DSFM artifacts that the project needs, so that the project builds
 * anywhere without them being published, and their sources and Javadoc for an IDE.
 *
 * <p>Threading: immutable.
 */
public final class ProjectRepository {

    private static final String API = "dsfm-statemachine-api";

    private static final String PLAIN_POM = """
            <?xml version="1.0" encoding="UTF-8"?>
            <project xmlns="http://maven.apache.org/POM/4.0.0">
                <modelVersion>4.0.0</modelVersion>
                <groupId>io.dsfm</groupId>
                <artifactId>%s</artifactId>
                <version>%s</version>
            %s</project>
            """;

    private static final String DEPENDENCY = """
                <dependencies>
                    <dependency>
                        <groupId>io.dsfm</groupId>
                        <artifactId>%s</artifactId>
                        <version>${project.version}</version>
                    </dependency>
                </dependencies>
            """;

    private final String ownVersion;
    /** By artifact id. */
    private final Map<String, String> poms = new LinkedHashMap<>();
    /** A parent POM has no jar. */
    private final List<Jar> jars = new ArrayList<>();

    /** The suffix follows the version in the file name. It is empty, or a dash and a classifier. */
    private record Jar(String artifact, String suffix, byte[] content) {}

    ProjectRepository(Sample sample, String ownVersion) throws IOException {
        this.ownVersion = ownVersion;
        poms.put(
                API,
                OwnArtifacts.isRelease() ? OwnArtifacts.publishedPom(API) : PLAIN_POM.formatted(API, ownVersion, ""));
        addJars(API, "io/dsfm/statemachine/StateMachine.class");
        if (sample.needsClient() && !OwnArtifacts.isRelease()) {
            poms.put("dsfm-parent", OwnArtifacts.pom(""));
        }
        if (sample.isService()) {
            add("dsfm-service", "dsfm-ratis/service/", "io/dsfm/service/Rejection.class");
            add("dsfm-service-disk", "dsfm-ratis/connectors/service-disk/", "io/dsfm/service/disk/DiskEngine.class");
            add("dsfm-export", "dsfm-ratis/connectors/export/", "io/dsfm/export/Exporter.class");
        }
        if (sample.needsClient()) {
            if (OwnArtifacts.isShaded()) {
                poms.put("dsfm-shaded-parent", OwnArtifacts.pom("dsfm-ratis/dist/shaded/"));
            }
            String module = OwnArtifacts.isShaded() ? "dsfm-ratis/dist/shaded/client/" : "dsfm-ratis/client/";
            add(client(), module, "io/dsfm/ratis/client/GroupClient.class");
        }
    }

    /**
     * Returns the libraries of every sample, and the shaded client, node and API port.
     *
     * @param home DSFM's installation directory; empty if unknown
     */
    public static ProjectRepository forEmbedding(String home) throws IOException {
        String version = SampleFolder.versions().getProperty("version");
        ProjectRepository repository = new ProjectRepository(Sample.LEDGER, version);
        String dependency = API;
        for (Map.Entry<String, Path> shaded : ShadedJars.find(home, version).entrySet()) {
            String artifact = shaded.getKey();
            repository.poms.put(artifact, PLAIN_POM.formatted(artifact, version, DEPENDENCY.formatted(dependency)));
            repository.jars.add(new Jar(artifact, "", Files.readAllBytes(shaded.getValue())));
            dependency = artifact;
        }
        return repository;
    }

    private void add(String artifact, String module, String classFile) throws IOException {
        poms.put(artifact, OwnArtifacts.isRelease() ? OwnArtifacts.publishedPom(artifact) : OwnArtifacts.pom(module));
        addJars(artifact, classFile);
    }

    private void addJars(String artifact, String classFile) throws IOException {
        jars.add(new Jar(artifact, "", OwnArtifacts.jar(artifact, classFile)));
        OwnArtifacts.sources(artifact).ifPresent(content -> jars.add(new Jar(artifact, "-sources", content)));
        OwnArtifacts.javadoc(artifact).ifPresent(content -> jars.add(new Jar(artifact, "-javadoc", content)));
    }

    /** Returns the artifact id of the client that this program runs with, which is the only one that it can copy. */
    static String client() {
        return OwnArtifacts.isShaded() ? "dsfm-client" : "dsfm-client-unshaded";
    }

    /**
     * Returns the version to publish the artifacts under. Maven caches a version permanently, so only the released files
     * have the plain version. Any other build adds a checksum.
     */
    public String version() {
        if (OwnArtifacts.isRelease()) {
            return ownVersion;
        }
        CRC32 checksum = new CRC32();
        poms.values().forEach(pom -> checksum.update(pom.getBytes(UTF_8)));
        jars.forEach(jar -> checksum.update(jar.content()));
        return ownVersion + "-" + HexFormat.of().toHexDigits((int) checksum.getValue());
    }

    /** Writes the artifacts into a directory, and leaves other versions alone. */
    public void write(Path repository) throws IOException {
        String version = version();
        for (Map.Entry<String, String> pom : poms.entrySet()) {
            // The first version in a POM is its parent's, or else its own.
            String text = pom.getValue().replaceFirst("<version>[^<]*</version>", "<version>" + version + "</version>");
            Files.writeString(file(repository, pom.getKey(), version, ".pom"), text);
        }
        for (Jar jar : jars) {
            Files.write(file(repository, jar.artifact(), version, jar.suffix() + ".jar"), jar.content());
        }
    }

    /** Returns the path of an artifact's file, and creates its directory. */
    private static Path file(Path repository, String artifact, String version, String ending) throws IOException {
        Path directory = repository.resolve("io/dsfm").resolve(artifact).resolve(version);
        return Files.createDirectories(directory).resolve(artifact + "-" + version + ending);
    }
}

package io.dsfm.system;

import io.dsfm.ratis.cluster.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** An unpacked sample of a stored format, with configurations on free ports. {@code src/test/stored/make} describes each sample. */
final class StoredSample {

    static final Path SAMPLES = Path.of("src", "test", "stored");

    private static final int NODES_MAX = 4;

    private final Path directory;
    private final Properties expected = new Properties();
    private final List<Integer> ports = FreePorts.find(2 * NODES_MAX);

    StoredSample(String name, Path directory) throws IOException {
        this.directory = directory;
        unpack(SAMPLES.resolve(name + ".zip"));
        try (InputStream file = Files.newInputStream(file("expected.properties"))) {
            expected.load(file);
        }
        if (isService()) {
            supply(Workspace.LIB, "protobuf-java");
            supply(Workspace.LIB.resolve("api"), "protobuf-java-util");
            supply(Workspace.LIB.resolve("api"), "gson");
        }
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    boolean has(String name) {
        return Files.exists(file(name));
    }

    /** Whether the node n4 serves a second shard. */
    boolean isSharded() {
        return has("n4");
    }

    boolean isService() {
        return has("lib/dsfm-service.jar");
    }

    /** Returns a value that was recorded from the version that wrote the sample. */
    String expected(String key) {
        return Objects.requireNonNull(expected.getProperty(key), key);
    }

    /** Makes the service run on this build's library, instead of the one that it was compiled against. */
    void updateServiceLibrary() throws IOException {
        supply(Workspace.LIB.resolve("api"), "dsfm-service");
    }

    /** Returns the JVM option that a command needs to read a backup or an archive: the jars in them find their libraries by relative paths. */
    String temporaryDirectoryOption() throws IOException {
        return "-Djava.io.tmpdir=" + Files.createDirectories(file("tmp"));
    }

    /** Writes the configuration of a stored node. */
    Path configure(String node) throws IOException {
        return write(node, Files.readString(file(node + "/template.yaml")));
    }

    /** Writes the configuration of a new single-node group, which takes the place of the stored one. */
    Path configureRestored() throws IOException {
        return write(
                "restored",
                Files.readString(file("n1/template.yaml"))
                        .replace("group: stored", "group: restored")
                        .replace("{name: stored,", "{name: stored, group: restored,")
                        .replace("n1/data", "restored/data")
                        .replaceAll(".*\\{node: n[23],.*\n", ""));
    }

    private Path write(String name, String template) throws IOException {
        String yaml = template;
        for (int i = 0; i < NODES_MAX; i++) {
            yaml = yaml.replace("RAFT" + (i + 1), ports.get(i).toString())
                    .replace("CLIENT" + (i + 1), ports.get(NODES_MAX + i).toString());
        }
        return Files.writeString(file(name + ".yaml"), yaml.replace("FOLDER", directory.toString()));
    }

    private void supply(Path libraries, String artifact) throws IOException {
        Path jar = Workspace.jars(libraries, artifact + "-\\d.*").get(0);
        Files.copy(jar, file("lib/" + artifact + ".jar"), StandardCopyOption.REPLACE_EXISTING);
    }

    private void unpack(Path archive) throws IOException {
        try (ZipInputStream entries = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                Path path = file(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    Files.createDirectories(path.getParent());
                    Files.copy(entries, path);
                }
            }
        }
    }
}

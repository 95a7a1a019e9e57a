package io.dsfm.ratis.template;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Writes a new project: a Maven build with sample code and a test, configurations for three nodes, and a launcher.
 *
 * <p>Threading: immutable.
 *
 * @param sample the sample to start from
 * @param application a valid application name
 * @param packageName the Java package of the sources
 * @param home DSFM's installation directory, for the launcher; empty if unknown
 */
public record SampleFolder(Sample sample, String application, String packageName, String home) {

    private static final String INDEX = "files.txt";

    /** The key of the API version in versions.properties. */
    private static final String VERSION = "version";

    private static final List<String> COMMON = List.of("pom.xml", "README.md", "dsfm", "gitignore");

    /** Returns the sample's own Java package, which is the default for a new project. */
    public static String packageNameOf(Sample sample) {
        return sample.packageName();
    }

    /**
     * Writes the project, including a Maven repository with the API.
     *
     * @param folder the project directory; created if missing
     * @throws java.nio.file.FileAlreadyExistsException if a file already exists
     */
    public void write(Path folder) throws IOException {
        for (Map.Entry<String, String> file : files().entrySet()) {
            Path path = folder.resolve(file.getKey());
            Directories.create(path.toAbsolutePath().getParent());
            Files.writeString(path, file.getValue(), StandardOpenOption.CREATE_NEW);
            // Executable for everyone, since a service usually runs as another user. The umask decides who can read it.
            if (file.getKey().equals("dsfm") && !path.toFile().setExecutable(true, false)) {
                throw new IOException("a file cannot be made executable: file=" + path);
            }
        }
        ApiRepository.write(folder.resolve("repository"), versions().getProperty(VERSION));
    }

    /** Returns the content of each file by its relative path. */
    public Map<String, String> files() throws IOException {
        Properties versions = versions();
        Map<String, String> files = new LinkedHashMap<>();
        for (String name : COMMON) {
            String path = name.equals("gitignore") ? ".gitignore" : name;
            files.put(path, fill(resource("common/" + name), versions));
        }
        List<String> variants = sample.variants();
        String node = fill(resource("common/node.yaml"), versions);
        files.put("n1.yaml", node(node, "n1", String.join(", ", variants)));
        files.put("n2.yaml", node(node, "n2", variants.get(1)));
        files.put("n3.yaml", node(node, "n3", variants.get(0)));
        String sourcePath = sample.packageName().replace('.', '/');
        for (String path : resource(sample.folder() + "/" + INDEX).lines().toList()) {
            String text = fill(resource(sample.folder() + "/" + path), versions);
            files.put(
                    path.replace(sourcePath, packageName.replace('.', '/')),
                    text.replace(sample.packageName(), packageName));
        }
        return files;
    }

    private static Properties versions() throws IOException {
        Properties versions = new Properties();
        versions.load(new StringReader(resource("versions.properties")));
        versions.setProperty(VERSION, ApiRepository.version(versions.getProperty(VERSION)));
        return versions;
    }

    private static String node(String text, String node, String variants) {
        return text.replace("@node@", node).replace("@variants@", variants);
    }

    private String fill(String text, Properties versions) {
        String filled = text.replace("@application@", application)
                .replace("@package@", packageName)
                .replace("@home@", home)
                .replace("@quoted-home@", quoted(home))
                .replace("@input@", sample.input())
                .replace("@query@", sample.query())
                .replace("@compare@", String.join(",", sample.variants()));
        for (String name : versions.stringPropertyNames()) {
            filled = filled.replace("@" + name + "@", versions.getProperty(name));
        }
        return filled;
    }

    /** Quotes a path for a POSIX shell. */
    public static String quoted(String path) {
        return "'" + path.replace("'", "'\\''") + "'";
    }

    private static String resource(String path) throws IOException {
        try (InputStream in = SampleFolder.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IOException("a template file is missing from the jar: resource=" + path);
            }
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}

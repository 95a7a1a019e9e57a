package io.dsfm.ratis.template;

import io.dsfm.ratis.config.Directories;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Writes a new project: a build with sample code and a test, configurations for three nodes, and a launcher.
 *
 * <p>Threading: immutable.
 *
 * @param application a valid application name
 * @param home DSFM's installation directory, for the launcher; empty if unknown
 */
public record SampleFolder(Sample sample, BuildTool tool, String application, String packageName, String home) {

    /** The placeholders in the common files for which a sample may have a text, in a file of that name. */
    private static final List<String> ADDITIONS =
            List.of("about", "dependencies", "properties", "gradle-dependencies", "gradle-properties", "gradle-tasks");

    private static final String VERSION = "version";

    private static final List<String> COMMON = List.of("README.md", "dsfm", "gitignore");

    /** The common files of which a service has its own version. */
    private static final List<String> OF_SERVICE = List.of("pom.xml", "README.md");

    /** A Maven project. */
    public SampleFolder(Sample sample, String application, String packageName, String home) {
        this(sample, BuildTool.MAVEN, application, packageName, home);
    }

    /**
     * Writes the project, including a Maven repository with the DSFM artifacts that it needs.
     *
     * @param folder the project directory; created if missing
     * @throws java.nio.file.FileAlreadyExistsException if a file already exists
     */
    public void write(Path folder) throws IOException {
        ProjectRepository repository = repository();
        for (Map.Entry<String, String> file : files(repository).entrySet()) {
            Path path = folder.resolve(file.getKey());
            Directories.create(path.toAbsolutePath().getParent());
            Files.writeString(path, file.getValue(), StandardOpenOption.CREATE_NEW);
            // Executable for everyone, since a service usually runs as another user. The umask decides who can read it.
            if (file.getValue().startsWith("#!") && !path.toFile().setExecutable(true, false)) {
                throw new IOException("a file cannot be made executable: file=" + path);
            }
        }
        repository.write(folder.resolve("repository"));
    }

    public Map<String, String> files() throws IOException {
        return files(repository());
    }

    private Map<String, String> files(ProjectRepository repository) throws IOException {
        Properties versions = versions();
        versions.setProperty(VERSION, repository.version());
        Map<String, String> files = new LinkedHashMap<>();
        for (String name :
                Stream.concat(tool.buildFiles.stream(), COMMON.stream()).toList()) {
            String path = name.equals("gitignore") ? ".gitignore" : name;
            String folder = sample.isService() && OF_SERVICE.contains(name) ? sample.folder() : "common";
            files.put(path, fill(tool.adapt(withAdditions(OwnArtifacts.text(folder + "/" + name))), versions));
        }
        List<String> variants = List.of(sample.variants.split(",", -1));
        String node = fill(OwnArtifacts.text("common/node.yaml"), versions);
        String all = String.join(", ", variants);
        files.put("n1.yaml", node(node, 1, all));
        files.put("n2.yaml", node(node, 2, comparesFirst() ? all : variants.get(variants.size() - 1)));
        files.put("n3.yaml", node(node, 3, comparesFirst() ? all : variants.get(0)));
        String sourcePath = sample.packageName().replace('.', '/');
        for (Map.Entry<String, String> source : sources().entrySet()) {
            String text = source.getValue().replace(sample.packageName(), packageName);
            if (tool == BuildTool.GRADLE) {
                text = text.replaceAll("mvn test -Dtest=\\w+Check", "gradle faultCheck");
            }
            files.put(source.getKey().replace(sourcePath, packageName.replace('.', '/')), fill(text, versions));
        }
        return files;
    }

    /** A wrong fill cannot be taken back, so a venue releases only what both variants agree on. */
    private boolean comparesFirst() {
        return sample == Sample.MATCHING_ENGINE;
    }

    private Map<String, String> sources() throws IOException {
        Map<String, String> sources = new LinkedHashMap<>();
        for (String folder : sample == Sample.MATCHING_ENGINE ? List.of("src", "fix-gateway") : List.of("src")) {
            String resources = sample.folder() + "/" + folder;
            for (String path : OwnArtifacts.list(resources)) {
                sources.put(folder + "/" + path, OwnArtifacts.text(resources + "/" + path));
            }
        }
        return sample == Sample.MATCHING_ENGINE ? EngineTemplate.of(sources) : sources;
    }

    private String withAdditions(String common) throws IOException {
        String text = common;
        for (String name : ADDITIONS) {
            String file = sample.folder() + "/" + name + ".txt";
            String addition = OwnArtifacts.exists(file) ? OwnArtifacts.text(file) : "";
            text = text.replace("@" + name + "@", addition);
        }
        return text;
    }

    private ProjectRepository repository() throws IOException {
        return new ProjectRepository(sample, versions().getProperty(VERSION));
    }

    /** Returns the versions of DSFM and of the libraries that it was tested with. */
    public static Properties versions() throws IOException {
        Properties versions = new Properties();
        versions.load(new StringReader(OwnArtifacts.text("versions.properties")));
        return versions;
    }

    private String node(String text, int number, String variants) {
        String api = sample.isService() ? "api: {address: '127.0.0.1:610" + number + "'} # gRPC and JSON\n" : "";
        String arbiter =
                comparesFirst() ? "arbiter: {policy: 'agree:2'} # a result waits until both variants agree\n" : "";
        return text.replace("@node@", "n" + number)
                .replace("@variants@", variants)
                .replace("@api@", api + arbiter);
    }

    private String fill(String text, Properties versions) {
        String filled = text.replace("@application@", application)
                .replace("@package@", packageName)
                .replace("@package-path@", packageName.replace('.', '/'))
                .replace("@proto-package@", packageName.replaceAll("[^A-Za-z0-9_.]", "_"))
                .replace("@client@", ProjectRepository.client())
                .replace("@differing-keys@", differingKeys())
                .replace("@home@", home)
                .replace("@quoted-home@", quoted(home))
                .replace("@input@", sample.input)
                .replace("@query@", sample.query)
                .replace("@compare@", sample.variants);
        for (String name : versions.stringPropertyNames()) {
            filled = filled.replace("@" + name + "@", versions.getProperty(name));
        }
        return filled;
    }

    private String differingKeys() {
        if (sample.isService()) {
            return "`node`, `api`";
        }
        return comparesFirst() ? "`node`" : "`node`, `variants`";
    }

    /** Quotes a path for a POSIX shell. */
    public static String quoted(String path) {
        return "'" + path.replace("'", "'\\''") + "'";
    }
}

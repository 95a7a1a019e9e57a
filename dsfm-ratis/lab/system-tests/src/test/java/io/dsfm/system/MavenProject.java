package io.dsfm.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds a user's Maven project against this build's artifacts, without installing them. The project gets a local
 * repository of its own, which has DSFM's POMs and jars, and links to the real repository for everything else.
 */
final class MavenProject {

    private static final Path ROOT = Path.of("../../..").toAbsolutePath().normalize();
    private static final List<String> MODULES = List.of(
            ".",
            "dsfm-statemachine-api",
            "dsfm-ratis/service",
            "dsfm-ratis/dist/shaded",
            "dsfm-ratis/dist/shaded/client",
            "dsfm-ratis/dist/shaded/node");
    private static final Pattern ARTIFACT = Pattern.compile("(?m)^    <artifactId>(.*)</artifactId>");
    private static final Pattern VERSION = Pattern.compile("<revision>(.*)</revision>");

    private MavenProject() {}

    /** Returns the version of this build. */
    static String version() throws IOException {
        return first(VERSION, Files.readString(ROOT.resolve("pom.xml")));
    }

    /** Returns this build's shaded jar of a module. Its directory may still hold the jars of other versions. */
    static Path shadedJar(String module) throws IOException {
        return ROOT.resolve("dsfm-ratis/dist/shaded/" + module + "/target/dsfm-" + module + "-" + version() + ".jar");
    }

    /** Runs {@code mvn package} in the workspace. */
    static void build(Workspace workspace) throws IOException, InterruptedException {
        Path repository = localRepository(workspace);
        for (String module : MODULES) {
            install(ROOT.resolve(module), repository);
        }
        buildWithOwnRepository(workspace);
    }

    /** Runs {@code mvn package} in a project that brings its own DSFM libraries, as those of {@code dsfm new} do. */
    static void buildWithOwnRepository(Workspace workspace, String... options)
            throws IOException, InterruptedException {
        Stream<String> maven =
                Stream.of("mvn", "-B", "-ntp", "-Dmaven.repo.local=" + localRepository(workspace), "package");
        workspace
                .start(
                        Map.of("MAVEN_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"),
                        Stream.concat(maven, Stream.of(options)).toArray(String[]::new))
                .finish();
    }

    static Path localRepository(Workspace workspace) throws IOException {
        Path repository = workspace.directory().resolve(".repository");
        if (!Files.exists(repository)) {
            Path real =
                    Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
            link(real, repository, "io");
            link(real.resolve("io"), repository.resolve("io"), "dsfm");
        }
        return repository;
    }

    private static void link(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.filter(path -> !path.endsWith(except)).toList()) {
                Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
            }
        }
    }

    private static void install(Path module, Path repository) throws IOException {
        String version = version();
        String pom = Files.readString(module.resolve("pom.xml")).replace("${revision}", version);
        String artifact = first(ARTIFACT, pom);
        Path directory = Files.createDirectories(repository.resolve(Path.of("io", "dsfm", artifact, version)));
        String name = artifact + "-" + version;
        Files.writeString(directory.resolve(name + ".pom"), pom);
        if (!pom.contains("<packaging>pom</packaging>")) {
            Files.copy(module.resolve("target/" + name + ".jar"), directory.resolve(name + ".jar"));
        }
    }

    private static String first(Pattern pattern, String pom) {
        Matcher matcher = pattern.matcher(pom);
        if (!matcher.find()) {
            throw new IllegalArgumentException("not in the POM: " + pattern);
        }
        return matcher.group(1);
    }
}

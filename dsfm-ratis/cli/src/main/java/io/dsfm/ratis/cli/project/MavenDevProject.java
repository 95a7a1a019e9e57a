package io.dsfm.ratis.cli.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/**
 * Builds the Maven project in the working directory for {@code dsfm dev}. Maven takes seconds to start, so it only
 * prepares a base of libraries, resources and generated code, and the project's Java is compiled in this JVM.
 *
 * <p>Threading: the main thread.
 */
final class MavenDevProject implements DevProject {

    static final Path POM = Path.of("pom.xml");
    private static final Path JAVA = Path.of("src/main/java");
    private static final Path BASE = DevNode.HOME.resolve("base");
    private static final String LIST_GOAL = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:list";
    private static final Pattern DEPENDENCY = Pattern.compile(":(compile|runtime|provided|system):(/.*\\.jar)");
    /** Settings with which only Maven compiles correctly. */
    private static final Pattern CUSTOM =
            Pattern.compile("annotationProcessor|compilerArg|sourceDirectory|add-source|kotlin|scala-maven");

    private final List<String> classPath = new ArrayList<>();
    /** The sources from which the base was built. */
    private Map<Path, Object> ofBase = Map.of();

    @Override
    public List<Path> buildFiles() {
        return List.of(POM);
    }

    /** The compiler prints its own errors. */
    @Override
    public void build(Map<Path, Object> sources, Path out) throws IOException, InterruptedException, CommandException {
        boolean isCustom = CUSTOM.matcher(Files.readString(POM, StandardCharsets.ISO_8859_1))
                .find();
        Map<Path, Object> forMaven = new HashMap<>(sources);
        forMaven.keySet().removeIf(file -> !isCustom && file.startsWith(JAVA));
        if (!forMaven.equals(ofBase)) {
            ofBase = Map.of();
            maven(isCustom ? "compile" : "process-resources");
            if (!isCustom) {
                compile(Path.of("target/generated-sources"), BASE);
            }
            ofBase = forMaven;
        }
        FileTree.copy(BASE, out);
        if (!isCustom) {
            compile(JAVA, out);
        }
    }

    private void maven(String phase) throws IOException, InterruptedException, CommandException {
        for (String stale : List.of("classes", "generated-sources", "protobuf-maven-plugin")) {
            FileTree.delete(Path.of("target", stale)); // Maven keeps the outputs of deleted sources
        }
        FileTree.delete(BASE);
        Path list = BASE.resolve("dependencies");
        String program = Files.isExecutable(Path.of("mvnw")) ? "./mvnw" : "mvn";
        var maven = new ProcessBuilder(
                program, "-q", "-B", phase, LIST_GOAL, "-DoutputAbsoluteArtifactFilename", "-DoutputFile=" + list);
        maven.environment().putIfAbsent("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
        Process process;
        try {
            process = maven.redirectErrorStream(true).start();
        } catch (IOException e) {
            throw CommandException.usage("cannot run Maven; put version 3.10 or newer on the PATH", e);
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(output + "the Maven build failed, see above");
        }
        FileTree.copy(Path.of("target/classes"), BASE.resolve("classes"));
        classPath.clear();
        for (Matcher jar = DEPENDENCY.matcher(Files.readString(list)); jar.find(); ) {
            classPath.add(jar.group(2));
            if (!jar.group(1).equals("provided")) { // copied, because a snapshot version may be overwritten
                FileTree.copy(
                        Path.of(jar.group(2)),
                        BASE.resolve(String.format(Locale.ROOT, "lib/%04d.jar", classPath.size())));
            }
        }
    }

    private void compile(Path sources, Path out) throws IOException {
        List<String> files = FileTree.files(sources).stream()
                .map(Path::toString)
                .filter(name -> name.matches(".*/[^/.-]+\\.java"))
                .toList();
        String classes = out.resolve("classes").toString();
        List<String> arguments = new ArrayList<>(List.of("-g", "-parameters", "-encoding", "UTF-8", "-d", classes));
        arguments.addAll(List.of("-cp", classes + ":" + String.join(":", classPath)));
        arguments.addAll(files);
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        if (!files.isEmpty() && javac.run(System.out, System.err, arguments.toArray(String[]::new)) != 0) {
            throw new IOException("the sources do not compile, see above");
        }
    }
}

package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.cli.Tutorial.Command;
import io.dsfm.ratis.cluster.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Types a document's commands, as a reader would, and checks what they print.
 *
 * <p>Nodes do not warm up here: they start sooner, and nobody waits for the first takeover. Maven is a script that uses the
 * JDK's own tools, which is faster, unless the session is {@linkplain #withMaven about the build}.
 */
final class Terminal implements AutoCloseable {

    /** What is started here is over before the optimizing compiler pays. */
    static final String CHEAP = "-XX:TieredStopAtLevel=1";

    private static final Path LAUNCHER = Path.of("../../dsfm");
    private static final Path BASH = Path.of("/bin/bash");
    /** The API, Raft, client and HTTP ports of the samples' three nodes, and of {@code dsfm dev}. */
    private static final List<String> FIXED_PORTS = Stream.of("610", "710", "810", "910")
            .flatMap(prefix -> Stream.of(prefix + 0, prefix + 1, prefix + 2, prefix + 3))
            .toList();

    private static final Pattern PORT =
            Pattern.compile("(?<=127\\.0\\.0\\.1:)(" + String.join("|", FIXED_PORTS) + ")\\b");

    /** A command with the default deadline of 10 s, which a cold JVM on an overloaded machine can miss. */
    private static final Pattern DEFAULT_DEADLINE = Pattern.compile(
            "\\./dsfm (submit|query|transfer|activate|differences|backup|member [a-z]+) (?![^;&|]*--deadline)");

    private final Path directory;
    private final boolean hasMaven;

    /**
     * @param directory an empty folder; the commands begin in one of DSFM in it
     */
    Terminal(Path directory) {
        this(directory, false);
    }

    private Terminal(Path directory, boolean hasMaven) {
        this.directory = directory;
        this.hasMaven = hasMaven;
    }

    /** Returns a terminal with the Maven that is on the path. */
    static Terminal withMaven(Path directory) {
        return new Terminal(directory, true);
    }

    /** Runs all commands in one session. */
    void run(List<Command> commands) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(BASH), "no bash here");
        Path home = prepareHome();
        Path session = Files.writeString(directory.resolve("session"), session(commands));
        Path printed = directory.resolve("printed");
        Path complained = directory.resolve("complained");

        Process bash = new ProcessBuilder(BASH.toString(), session.toString())
                .directory(home.toFile())
                .redirectOutput(printed.toFile())
                .redirectError(complained.toFile())
                .redirectInput(new File("/dev/null"))
                .start();
        try {
            boolean hasEnded = bash.waitFor(900, TimeUnit.SECONDS);
            assertThat(hasEnded)
                    .as("ended in time: %s--- %s%s", Files.readString(printed), Files.readString(complained), logs())
                    .isTrue();
        } finally {
            bash.descendants().forEach(ProcessHandle::destroyForcibly);
            bash.destroyForcibly();
            // A node that a script started in the background is no longer a descendant.
            ProcessHandle.allProcesses()
                    .filter(process -> process.info().commandLine().orElse("").contains("-Ddsfm.home=" + home + " "))
                    .forEach(ProcessHandle::destroyForcibly);
        }

        Matcher section =
                Pattern.compile("(?s)<<<(\\d+)\\n(.*?)>>>\\1:(\\d+)\\n").matcher(Files.readString(printed));
        int done = 0;
        while (section.find()) {
            Command command = commands.get(Integer.parseInt(section.group(1)));
            String said = section.group(2) + "--- " + Files.readString(complained) + logs();
            assertThat(section.group(3))
                    .as("exit code of %s: %s", command.line(), said)
                    .isEqualTo(Integer.toString(command.exitCode()));
            assertThat(command.isPrinted(section.group(2)))
                    .as("%s: %s", command, said)
                    .isTrue();
            done++;
        }
        assertThat(done).as(Files.readString(complained) + logs()).isEqualTo(commands.size());
    }

    /** What the nodes have said. */
    private String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files =
                Files.find(directory, 2, (file, found) -> file.toString().endsWith(".log"))) {
            for (Path file : files.sorted().toList()) {
                all.append("--- ").append(file.getFileName()).append('\n').append(Files.readString(file));
            }
        }
        return all.toString();
    }

    /** What links point to is not ours to delete. */
    @Override
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
            }
        }
    }

    /** The program as it is installed: the launcher and its jars; and a Maven that does what the tutorial needs. */
    private Path prepareHome() throws IOException {
        Path home = Files.createDirectories(directory.resolve("dsfm"));
        Path launcher = Files.copy(LAUNCHER, home.resolve("dsfm"));
        // The build's CDS archive applies only to the jars in their original order.
        // The node's tests register an application with the same name as the tutorial's.
        String jars = JvmFlags.jars()
                .filter(jar -> !(hasMaven && jar.endsWith("-tests.jar")))
                .collect(Collectors.joining(File.pathSeparator));
        Files.writeString(
                launcher,
                Files.readString(launcher)
                        .replace("class_path=\"$lib/*\"", "class_path='" + jars + "':$lib/unpackaged.jar"));
        Path lib = Files.createDirectories(home.resolve("lib"));
        List<String> folders = new ArrayList<>();
        for (String entry : classPath().split(File.pathSeparator, -1)) {
            Path path = Path.of(entry).toAbsolutePath();
            if (Files.isRegularFile(path)) {
                Files.createSymbolicLink(lib.resolve(path.getFileName()), path);
            } else if (Files.isDirectory(path) && !path.endsWith("test-classes")) {
                folders.add(path.toUri().toString());
            }
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", folders));
        new JarOutputStream(Files.newOutputStream(lib.resolve("unpackaged.jar")), manifest).close();
        Path mvn = Files.createDirectories(directory.resolve("tools")).resolve("mvn");
        Files.writeString(mvn, """
                #!/bin/bash
                set -e
                [[ $* == '-q package' || $* == '-q package -DskipTests' ]]
                mkdir -p target/classes
                sources=$(find src/main/java -name '*.java')
                api=$(find repository -name '*.jar' ! -name '*-sources.jar' ! -name '*-javadoc.jar')
                "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 --release 17 -cp "$api" -d target/classes $sources
                cp -r src/main/resources/. target/classes
                "$JAVA_HOME/bin/jar" --create --file "target/$(basename "$PWD").jar" -C target/classes .
                """);
        Files.setPosixFilePermissions(mvn, PosixFilePermissions.fromString("rwx------"));
        return home;
    }

    /** Every command between marks, with ports that are free in the place of those that the sample has, and cold nodes. */
    private String session(List<Command> commands) throws IOException {
        StringBuilder script = new StringBuilder();
        if (hasMaven) {
            // Some versions print a color reset even when they are quiet.
            script.append("mvn() { command mvn -B -DargLine=" + CHEAP
                    + " \"$@\" | sed $'s/\\e\\[0*m//g'; return ${PIPESTATUS[0]}; }\n");
        } else {
            script.append("export PATH='").append(directory.resolve("tools")).append("':$PATH\n");
        }
        script.append("export MAVEN_OPTS=\"${MAVEN_OPTS:-} -XX:+UseSerialGC " + CHEAP + "\"\n");
        script.append("export JAVA_HOME='")
                .append(System.getProperty("java.home"))
                .append("'\n");
        script.append("export DSFM_CLASSPATH= DSFM_CACHE=off\n");
        script.append("export DSFM_JAVA_OPTS='")
                .append(hasMaven ? CHEAP : CHEAP + " " + String.join(" ", DsfmProcesses.archiveFlags()))
                .append("'\n");
        Map<String, Integer> ports = choosePorts();
        for (int i = 0; i < commands.size(); i++) {
            String line = PORT.matcher(commands.get(i).line()).replaceAll(port -> "" + ports.get(port.group()));
            line = line.replace("bin/dsfm new ", "./dsfm new "); // this home has the launcher where a clone has it
            line = DEFAULT_DEADLINE.matcher(line).replaceAll("$0--deadline 1m ");
            line = line.replace(
                    "./dsfm dev ",
                    "./dsfm dev --port %d --client-port %d ".formatted(ports.get("6100"), ports.get("8100")));
            script.append("echo '<<<").append(i).append("'\n");
            script.append(line.replace("./dsfm node ", "./dsfm node --no-warm-up "));
            script.append("\nexit_code=$?; echo \">>>").append(i).append(":$exit_code\"\n");
            // Later commands would only wait for their deadlines.
            script.append("((exit_code == " + commands.get(i).exitCode() + ")) || { kill -9 $(jobs -p); exit; }\n");
            Matcher made = Pattern.compile("\\./dsfm new (\\S+).*").matcher(line);
            if (made.matches()) {
                script.append("sed -i ");
                ports.forEach((fixed, free) -> script.append("-e \"s/:" + fixed + "'/:" + free + "'/\" "));
                script.append(made.group(1)).append("/n?.yaml\n");
            }
        }
        return script.toString();
    }

    /** Returns a free port for each of the samples' fixed ports. */
    private static Map<String, Integer> choosePorts() throws IOException {
        Iterator<Integer> free = FreePorts.find(FIXED_PORTS.size()).iterator();
        return FIXED_PORTS.stream().collect(Collectors.toMap(port -> port, port -> free.next()));
    }

    private static String classPath() {
        return System.getProperty("java.class.path");
    }
}

package io.dsfm.statemachine.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs {@code dsfm check} as the child of a test, so that the nodes are those of a real installation. */
final class CheckProcess {

    private static final String HOME = "DSFM_HOME";
    /** Starts the verdict, which ends the command's output. */
    private static final String REPORT = "FAILED";

    private CheckProcess() {}

    static void run(Class<?> check, List<String> options) {
        Path testClasses = location(check);
        List<Path> tests = Stream.concat(
                        Stream.of(testClasses), classPath().filter(entry -> isGradleTestOutput(entry, testClasses)))
                .distinct()
                .toList();
        List<String> command = new ArrayList<>(List.of(program(), "check", "--class", check.getName()));
        command.addAll(List.of("--test-classpath", join(tests.stream())));
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // Leaves out the tests, which may register variants that exist only for them.
        builder.environment().put("DSFM_CLASSPATH", join(classPath().filter(entry -> !tests.contains(entry))));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new AssertionError(
                    "cannot start '" + command.get(0) + "'; set " + HOME
                            + " to the directory of an unpacked DSFM archive",
                    e);
        }
        try {
            List<String> output = copyOutput(process);
            int exitCode = process.waitFor();
            if (exitCode != 0) {
                throw new AssertionError("dsfm check exited with " + exitCode + ":\n" + report(output));
            }
        } catch (IOException e) {
            throw new AssertionError("cannot read the output of dsfm check", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for dsfm check", e);
        } finally {
            process.destroy(); // its nodes exit with it
        }
    }

    private static String program() {
        String home = System.getenv().getOrDefault(HOME, "");
        if (!home.isEmpty()) {
            Path inArchive = Path.of(home, "bin", "dsfm");
            return (Files.exists(inArchive) ? inArchive : Path.of(home, "dsfm")).toString();
        }
        return Files.isRegularFile(Path.of("dsfm")) ? "./dsfm" : "dsfm";
    }

    /** Gradle splits the tests into {@code classes/LANGUAGE/test} and {@code resources/test}. */
    private static boolean isGradleTestOutput(Path entry, Path testClasses) {
        return testClasses.resolve("../..").normalize().endsWith("classes")
                && !testClasses.endsWith("main")
                && entry.startsWith(testClasses.resolve("../../..").normalize())
                && entry.endsWith(testClasses.getFileName());
    }

    private static Stream<Path> classPath() {
        return Stream.of(System.getProperty("java.class.path"), System.getProperty("jdk.module.path", ""))
                .flatMap(path -> Stream.of(path.split(File.pathSeparator, -1)))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath().normalize())
                .filter(Files::exists);
    }

    private static String join(Stream<Path> entries) {
        return entries.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .normalize();
        } catch (URISyntaxException e) {
            throw new AssertionError("cannot tell where a class comes from: class=" + type.getName(), e);
        }
    }

    private static List<String> copyOutput(Process process) throws IOException {
        List<String> lines = new ArrayList<>();
        try (BufferedReader output = process.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                System.out.println(line);
                lines.add(line);
            }
        }
        return lines;
    }

    /** Returns the report of a failed check, or all of the output if the command did not get that far. */
    private static String report(List<String> output) {
        List<String> report =
                output.stream().dropWhile(line -> !line.startsWith(REPORT)).toList();
        return String.join("\n", report.isEmpty() ? output : report);
    }
}

package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs programs as people would, one at a time and to their end. Use it for the unpacked archive and for tools that may be
 * missing: it returns the exit code instead of asserting it.
 */
public final class Programs {

    private static final int PATIENCE_MINUTES = 10;
    private static final int POLL_MILLIS = 50;

    /** How one ended, and all that it said. */
    public record Run(int exitCode, String output) {

        public boolean isGood() {
            return exitCode == 0;
        }
    }

    private Programs() {}

    /** Unpacks what the build has packed; gives the program's home. */
    public static Path unpackInto(Path folder) throws Exception {
        Path archive;
        try (Stream<Path> built = Files.list(Path.of("target"))) {
            archive = built.filter(file -> file.getFileName().toString().matches("dsfm-.*\\.tar\\.gz"))
                    .findFirst()
                    .orElseThrow();
        }
        Run tar = run(
                folder, Map.of(), List.of("tar", "xzf", archive.toAbsolutePath().toString()));
        assertThat(tar.exitCode()).as(tar.output()).isZero();
        return folder.resolve(archive.getFileName().toString().replace(".tar.gz", ""));
    }

    /** Runs one to its end; a program that does not exist ends with 127, as in a shell. */
    public static Run run(Path folder, Map<String, String> environment, List<String> command) throws Exception {
        return runUntil(folder, environment, command, said -> false);
    }

    /** The same, but it gets SIGTERM once {@code isFarEnough} holds for what it has said. */
    static Run runUntil(
            Path folder, Map<String, String> environment, List<String> command, Predicate<String> isFarEnough)
            throws Exception {
        Path output = Files.createTempFile("program", ".log");
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("DSFM_") || name.startsWith("MAVEN_"));
            builder.environment().putAll(environment);
            Process process = builder.start();
            long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(PATIENCE_MINUTES);
            while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) && System.nanoTime() - endNanos < 0) {
                if (isFarEnough.test(new String(Files.readAllBytes(output), StandardCharsets.UTF_8))) {
                    process.destroy();
                    break;
                }
            }
            boolean hasEnded = process.waitFor(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            process.destroyForcibly();
            String said = Files.readString(output);
            assertThat(hasEnded).as("%s has not ended: %s", command, said).isTrue();
            return new Run(process.exitValue(), said);
        } catch (IOException e) {
            return new Run(127, e.toString());
        } finally {
            Files.delete(output);
        }
    }
}

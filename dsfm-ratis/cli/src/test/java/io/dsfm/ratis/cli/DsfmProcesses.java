package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.host.JvmFlags;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs of the program in processes of their own, with the application {@code echo} on their class path. It bypasses the
 * launcher, and keeps standard output and error apart. Use {@link #runInThisJvm} if a command needs no process, and
 * {@code Terminal} for the commands of a document.
 */
public final class DsfmProcesses implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 60;

    private final Path folder;
    private final List<String> flags;
    private final List<Process> processes = new ArrayList<>();

    /**
     * None runs yet.
     *
     * @param folder for what they need, and what they write to standard error
     * @param flags for their JVMs
     */
    public DsfmProcesses(Path folder, String... flags) throws IOException {
        this.folder = folder;
        this.flags = List.of(flags);
        Path service = folder.resolve("services/META-INF/services/io.dsfm.statemachine.StateMachineProvider");
        Files.createDirectories(service.getParent());
        Files.writeString(service, EchoProvider.class.getName());
    }

    /** Starts one whose standard output is read by the test. */
    public Process start(String... arguments) throws IOException {
        return start(Redirect.PIPE, arguments);
    }

    Process start(Redirect output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                JvmFlags.classPathForArchive() + File.pathSeparator + folder.resolve("services")));
        command.addAll(archiveFlags());
        command.addAll(flags);
        command.add(Dsfm.class.getName());
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectOutput(output)
                .redirectError(folder.resolve("errors-" + processes.size()).toFile())
                .start();
        processes.add(process);
        return process;
    }

    /** The flags for the build's CDS archive, if any. The processes must only read it, so they are not told its name. */
    static List<String> archiveFlags() {
        return JvmFlags.archive(List.of()).stream()
                .filter(flag -> !flag.startsWith("-D"))
                .toList();
    }

    /** Runs a command in this JVM, requires its success, and returns its standard output. */
    String output(String... arguments) throws IOException {
        CommandRun run = runInThisJvm(arguments);
        assertThat(run.exitCode())
                .as("%s: %s", String.join(" ", arguments), run.err())
                .isZero();
        return run.out().strip();
    }

    /** Runs a command that knows {@code echo}, without the cost of a process. */
    CommandRun runInThisJvm(String... arguments) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        URL[] services = {folder.resolve("services").toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(services, original)) {
            thread.setContextClassLoader(loader);
            return CommandRun.of(arguments);
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    /** What it has written to standard error so far. */
    public String errors(Process process) throws IOException {
        return Files.readString(folder.resolve("errors-" + processes.indexOf(process)));
    }

    /** Waits until it has ended. */
    static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS))
                .as("ended in time")
                .isTrue();
        return process.exitValue();
    }

    /** Kills those that are left. */
    @Override
    public void close() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }
}

package io.dsfm.export.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A child process that does not outlive this JVM, even if the JVM is killed. Its output is appended to a file. Use it for
 * servers and exporters that a test suspends or kills, and that do not exit when their standard input closes.
 */
final class Child implements AutoCloseable {

    private static final int TAIL_CHARS = 4_000;

    private final SupervisedProcess process;
    private final Path log;

    Child(ProcessBuilder builder, Path log) throws IOException {
        this.log = log;
        if (builder.redirectOutput().equals(Redirect.PIPE)) {
            builder.redirectOutput(Redirect.appendTo(log.toFile()));
        }
        process = SupervisedProcess.startPiped(builder, log);
        // This JVM's exit closes the pipe. The signal is sent only then, not when the watchdog is destroyed.
        Process watchdog =
                new ProcessBuilder("sh", "-c", "trap '' INT HUP; read line; kill -9 " + process.pid()).start();
        var unused = process.onExit().thenRun(() -> watchdog.toHandle().destroyForcibly());
    }

    String log() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    void requireAlive() throws IOException {
        if (!process.isAlive()) {
            throw new AssertionError("exited with " + process.exitStatus() + ": " + tail());
        }
    }

    void awaitLog(String text) throws Exception {
        Await.until("'" + text + "' in " + log, () -> {
            requireAlive();
            return log().contains(text);
        });
    }

    /** Waits for the process to end, and returns its exit code. */
    int awaitExit() throws IOException, InterruptedException {
        if (!process.awaitExit(Await.TIMEOUT)) {
            throw new AssertionError("did not exit: " + tail());
        }
        return process.exitStatus();
    }

    /** Waits for the process to end with exit code 0. */
    void awaitSuccess() throws IOException, InterruptedException {
        if (awaitExit() != 0) {
            requireAlive();
        }
    }

    /** Sends SIGTERM, and waits for the exit. */
    void terminate() throws IOException, InterruptedException {
        process.terminate();
        awaitExit();
    }

    void suspend() throws IOException, InterruptedException {
        process.suspend();
    }

    void resume() throws IOException, InterruptedException {
        process.resume();
    }

    /** Sends SIGKILL to a process that must still be running, and waits for the exit. */
    void kill() throws IOException {
        requireAlive();
        close();
    }

    @Override
    public void close() {
        process.kill();
        process.onExit().join();
    }

    private String tail() throws IOException {
        String text = log();
        return log + "\n" + text.substring(Math.max(0, text.length() - TAIL_CHARS));
    }
}

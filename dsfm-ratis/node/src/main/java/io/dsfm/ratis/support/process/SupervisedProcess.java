package io.dsfm.ratis.support.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A child process that logs to a file, can be signalled, and knows whether its exit was requested.
 *
 * <p>Standard input is always a pipe from this JVM. A child that exits at the end of its input therefore cannot outlive
 * this JVM, unless it is suspended; see {@link #killOnShutdown}.
 *
 * <p>Threading: any thread.
 */
public final class SupervisedProcess {

    /** How long a signal may take to be sent, or SIGKILL to take effect. */
    public static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(10);

    private final Process process;
    private volatile boolean exitExpected;
    private volatile boolean suspended;

    private SupervisedProcess(Process process) {
        this.process = process;
    }

    /** Starts a process in the directory of {@code log}, and appends all its output to that file. */
    public static SupervisedProcess start(List<String> command, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(log.toAbsolutePath().getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log.toFile()));
        builder.environment().remove("DSFM_NODE"); // it would override the name in a child node's configuration
        return new SupervisedProcess(builder.start());
    }

    /** Starts a process whose standard output the caller reads, and appends its standard error to {@code log}. */
    public static SupervisedProcess startPiped(ProcessBuilder builder, Path log) throws IOException {
        return new SupervisedProcess(
                builder.redirectError(Redirect.appendTo(log.toFile())).start());
    }

    /** Kills the process if it is still running when this JVM shuts down. */
    public void killOnShutdown() {
        Thread hook = new Thread(this::kill, "kill-" + pid());
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            kill();
            return;
        }
        // Removal fails during shutdown, when it no longer matters.
        var unused = process.onExit().thenRun(() -> Runtime.getRuntime().removeShutdownHook(hook));
    }

    public long pid() {
        return process.pid();
    }

    public OutputStream stdin() {
        return process.getOutputStream();
    }

    public InputStream stdout() {
        return process.getInputStream();
    }

    /** Whether the process exists, even if it is suspended. */
    public boolean isAlive() {
        return process.isAlive();
    }

    public boolean isSuspended() {
        return suspended && isAlive();
    }

    /** The exit status of a process that has exited: 128 + N after signal N. */
    public int exitStatus() {
        return process.exitValue();
    }

    /** Whether the process was asked to exit, or is allowed to. */
    public boolean isExitExpected() {
        return exitExpected;
    }

    /** Declares whether the process is allowed to exit unprompted. */
    public void expectExit(boolean expected) {
        exitExpected = expected;
    }

    public CompletableFuture<SupervisedProcess> onExit() {
        return process.onExit().thenApply(exited -> this);
    }

    /** Waits for the process to exit, and returns whether it did in time. */
    public boolean awaitExit(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Sends SIGKILL without waiting. Output that the process has already written can still be read. */
    public void kill() {
        exitExpected = true;
        process.toHandle().destroyForcibly(); // Process.destroyForcibly would also close the pipes
    }

    public void killAndWait() throws IOException, InterruptedException {
        kill();
        if (!awaitExit(SIGNAL_TIMEOUT)) {
            throw new IOException("process still running after SIGKILL: pid=" + pid());
        }
    }

    /** Sends SIGTERM and closes the pipes, without waiting. A suspended process gets SIGKILL instead. */
    public void terminate() {
        exitExpected = true;
        if (suspended) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
    }

    /** Asks the process to exit by closing its standard input, without waiting. */
    public void closeStdin() {
        exitExpected = true;
        try {
            stdin().close();
        } catch (IOException e) {
            // The process has already exited.
        }
    }

    /** Sends SIGSTOP. The process's connections stay open. */
    public void suspend() throws IOException, InterruptedException {
        signal("STOP");
        suspended = true;
    }

    /** Sends SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
        suspended = false;
    }

    /** Java cannot send these signals, but every shell has a built-in {@code kill}. */
    private void signal(String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
        if (!kill.waitFor(SIGNAL_TIMEOUT.toSeconds(), TimeUnit.SECONDS) || kill.exitValue() != 0) {
            throw new IOException("cannot send signal: pid=" + pid() + ", signal=" + name);
        }
    }
}

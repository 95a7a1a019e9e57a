package io.dsfm.ratis.harness.process;

import static io.dsfm.ratis.support.process.SupervisedProcess.SIGNAL_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A child process that speaks a line protocol on standard input and output. It is killed when this JVM shuts down.
 *
 * <p>Threading: any thread. One daemon thread writes the input, and another reads the output and runs the callbacks.
 */
public final class LineProcess {

    public static final int MAX_LINE_BYTES = 64 << 20;

    private static final int MAX_QUEUED_LINES = 50_000;
    private static final int MAX_ERRORS = 3;
    private static final long POLL_MILLIS = 100;

    private final String name;
    private final Path log;
    /** Earlier processes have written the log up to here. */
    private final long logStartBytes;

    private final SupervisedProcess process;
    private final Consumer<String> onFailure;
    private final BlockingQueue<String> input = new ArrayBlockingQueue<>(MAX_QUEUED_LINES);
    private final BlockingQueue<String> output = new ArrayBlockingQueue<>(MAX_QUEUED_LINES);
    private final Thread writer;
    private final Thread reader;

    private LineProcess(
            String name,
            ProcessBuilder builder,
            Path log,
            @Nullable Consumer<String> onLine,
            Consumer<String> onFailure)
            throws IOException {
        this.name = name;
        this.log = log;
        this.logStartBytes = log.toFile().length();
        this.process = SupervisedProcess.startPiped(builder, log);
        this.onFailure = onFailure;
        this.writer = new Thread(this::write, name + "-writer");
        this.reader = new Thread(() -> read(onLine == null ? this::retain : onLine), name + "-reader");
    }

    /** Starts a process whose output is read with {@link #awaitLine}. Standard error is appended to {@code log}. */
    public static LineProcess start(String name, ProcessBuilder builder, Path log) throws IOException {
        return new LineProcess(name, builder, log, null, failure -> {}).startThreads();
    }

    /**
     * Starts a process whose output is passed to a callback. Standard error is appended to {@code log}.
     *
     * @param mayExit whether the process is allowed to exit unprompted; see {@link #allowExit}
     * @param onFailure receives a description if the process exits or closes its output unexpectedly
     */
    public static LineProcess start(
            String name,
            ProcessBuilder builder,
            Path log,
            boolean mayExit,
            Consumer<String> onLine,
            Consumer<String> onFailure)
            throws IOException {
        LineProcess started = new LineProcess(name, builder, log, onLine, onFailure);
        started.process.expectExit(mayExit);
        return started.startThreads();
    }

    private LineProcess startThreads() {
        process.killOnShutdown();
        for (Thread thread : new Thread[] {reader, writer}) {
            thread.setDaemon(true);
            thread.start();
        }
        return this;
    }

    /** The underlying process, for its pid and for signals. */
    public SupervisedProcess process() {
        return process;
    }

    /** Queues a line without blocking. Drops it if the queue is full, for example because the process is suspended. */
    public void send(String line) {
        input.offer(line);
    }

    /** Skips output up to the next line that starts with {@code prefix}, and returns the rest of that line. */
    public String awaitLine(String prefix, Duration timeout) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            String line = output.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (line != null && line.startsWith(prefix)) {
                return line.substring(prefix.length());
            }
            if (!reader.isAlive() && output.isEmpty()) {
                throw new IOException(unexpectedExit());
            }
        }
        throw new IOException(name + ": timed out waiting for output: prefix=" + prefix + ", timeout=" + timeout);
    }

    /** Allows the process to exit unprompted without a failure being reported. */
    public void allowExit() {
        process.expectExit(true);
    }

    /** Reverses {@link #allowExit}, and reports a failure immediately if the process has already exited. */
    public void forbidExit() {
        process.expectExit(false);
        if (!process.isAlive()) {
            onFailure.accept(unexpectedExit());
        }
    }

    /** Sends SIGKILL, and waits until the process is gone and all its output has been delivered. */
    public void kill() throws IOException, InterruptedException {
        process.killAndWait();
        writer.interrupt();
        reader.join(SIGNAL_TIMEOUT.toMillis());
    }

    /**
     * Closes standard input and waits for the process to exit. Kills it after the timeout.
     *
     * @return whether it exited in time
     */
    public boolean stop(Duration timeout) throws IOException, InterruptedException {
        allowExit();
        writer.interrupt(); // closes the pipe
        if (process.awaitExit(timeout)) {
            return true;
        }
        kill();
        return false;
    }

    /** Keeps the most recent lines for {@link #awaitLine}. */
    private void retain(String line) {
        while (!output.offer(line)) {
            output.poll();
        }
    }

    private void read(Consumer<String> onLine) {
        String problem = "";
        try (LineReader lines = new LineReader(process.stdout())) {
            for (String line = lines.next(); line != null; line = lines.next()) {
                onLine.accept(line);
            }
        } catch (IOException e) {
            problem = ", " + e.getMessage();
        }
        if (!process.isExitExpected()) {
            onFailure.accept(unexpectedExit() + problem);
        }
    }

    private String unexpectedExit() {
        try {
            if (process.awaitExit(SIGNAL_TIMEOUT)) {
                return name + ": exited unexpectedly: exit status " + process.exitStatus() + lastErrors();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return name + ": closed its standard output unexpectedly";
    }

    /** The log may be gone when the failure is read, as it is after a CI run. */
    private String lastErrors() {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(logStartBytes);
            List<String> errors = new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.contains(" ERROR "))
                    .toList();
            return errors.stream()
                    .skip(Math.max(0, errors.size() - MAX_ERRORS))
                    .map(line -> "; " + line)
                    .collect(Collectors.joining());
        } catch (IOException e) {
            return "; cannot read its log: " + e;
        }
    }

    private void write() {
        try (Writer lines = new BufferedWriter(new OutputStreamWriter(process.stdin(), UTF_8))) {
            while (process.isAlive()) {
                String line = input.poll(1, TimeUnit.SECONDS);
                if (line != null) {
                    lines.write(line);
                    lines.write('\n');
                }
                if (input.isEmpty()) {
                    lines.flush();
                }
            }
        } catch (IOException e) {
            // The process has exited. The reader reports that if it was unexpected.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

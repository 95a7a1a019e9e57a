package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.client.Result;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prints one line per input, in input order, as soon as its result arrives, even while standard input is still open.
 *
 * <p>Failure: once the output fails, no more results may be added. Requests in flight are still awaited, so that the
 * number of unprinted results is known.
 *
 * <p>Threading: the main thread calls {@link #add} and {@link #finish}, and a dedicated thread prints. The client's
 * window bounds the queue.
 */
final class ResultPrinter {

    /** {@code text} is null for the printer's own. */
    private record Entry(
            CompletableFuture<Result> result, @Nullable Supplier<ResultText> text) {}

    private static final Entry END = new Entry(new CompletableFuture<>(), null);

    private final LinkedBlockingQueue<Entry> pending = new LinkedBlockingQueue<>();
    private final PrintWriter out;
    private final ResultText text;
    private final Thread thread = new Thread(this::printAll, "dsfm-results");

    /** The worst outcome so far. Written by the printing thread and read after it has exited. */
    private ExitCode exitCode = ExitCode.OK;

    private volatile @Nullable OutputException broken;
    /** The number of unprinted results. Accessed like {@link #exitCode}. */
    private long missing;

    ResultPrinter(PrintWriter out, ResultText text) {
        this.out = out;
        this.text = text;
        thread.setDaemon(true);
        thread.start();
    }

    void add(CompletableFuture<Result> result) {
        pending.add(new Entry(result, null));
    }

    /** Adds a result with a format of its own, which is needed only once the result has arrived. */
    void add(CompletableFuture<Result> result, Supplier<ResultText> ownText) {
        pending.add(new Entry(result, ownText));
    }

    /**
     * Whether the output has failed, so that the results of further inputs would be lost. A closed pipe, as with
     * {@code head}, does not count, and the remaining inputs are still submitted.
     */
    boolean isBroken() {
        OutputException failure = broken;
        return failure != null && !failure.isBrokenPipe();
    }

    /** Waits until everything is printed, and returns the exit code. */
    ExitCode finish() throws InterruptedException, CommandException {
        pending.add(END);
        thread.join();
        OutputException failure = broken;
        if (failure == null || failure.isBrokenPipe()) {
            return exitCode;
        }
        throw CommandException.failed(
                failure.getMessage() + ": unprinted results=" + missing
                        + "; their inputs were submitted, and no further inputs were read",
                failure);
    }

    private void printAll() {
        try {
            for (Entry entry = pending.take(); !entry.equals(END); entry = pending.take()) {
                Throwable failure = await(entry.result);
                if (broken == null) {
                    tryPrint(entry, failure);
                } else {
                    missing++;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void tryPrint(Entry entry, @Nullable Throwable failure) {
        try {
            out.println(failure == null ? line(entry) : text.failure(String.valueOf(failure.getMessage())));
            if (pending.isEmpty() || END.equals(pending.peek())) {
                out.flush();
            }
        } catch (OutputException e) {
            missing++;
            broken = e;
        } catch (RuntimeException e) {
            // The application's text format failed; the next result may still be printable.
            exitCode = ExitCode.INTERNAL;
            out.println(text.failure("the application cannot format this result: " + e));
        }
    }

    private String line(Entry entry) {
        return (entry.text == null ? text : entry.text.get()).line(entry.result.join());
    }

    /** Waits for a result, and returns its failure or null. */
    private @Nullable Throwable await(CompletableFuture<Result> result) {
        try {
            result.join();
            return null;
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            var failed = cause instanceof IllegalArgumentException ? ExitCode.FAILED : FailureReport.exitCode(cause);
            if (failed.code() > exitCode.code()) {
                exitCode = failed;
            }
            return cause;
        }
    }
}

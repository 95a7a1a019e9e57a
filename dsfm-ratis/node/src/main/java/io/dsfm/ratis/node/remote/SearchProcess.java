package io.dsfm.ratis.node.remote;

import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.node.upgrade.version.SearchMain;
import io.dsfm.ratis.node.upgrade.version.SearchRequest;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A child process that searches for a minimal counterexample; see {@link SearchMain}.
 *
 * <p>Threading: one thread calls {@link #find}; any thread may close it.
 */
public final class SearchProcess implements AutoCloseable {

    /** Well above the search's own time limit. */
    private static final long TIMEOUT_SECONDS = 3 * SearchMain.TIMEOUT.toSeconds();

    private final Process process;

    private SearchProcess(Process process) {
        this.process = process;
    }

    /** Starts a process with a shadow's JVM and options, or with the node's JVM for null. */
    public static SearchProcess start(@Nullable ProcessOptions options) throws IOException {
        boolean isJava = options != null && options.command().isEmpty();
        return new SearchProcess(new ProcessBuilder(HostCommand.ofSearch(isJava ? options : ProcessOptions.DEFAULT))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start());
    }

    /** Returns the lines of the counterexample, or an empty list if none was found. */
    public List<String> find(SearchRequest request) throws IOException {
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(this::close);
        try (BufferedWriter out = process.outputWriter(StandardCharsets.UTF_8);
                BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line : request.lines()) {
                out.write(line);
                out.newLine();
            }
            out.close(); // EOF ends the request
            return in.lines().toList();
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}

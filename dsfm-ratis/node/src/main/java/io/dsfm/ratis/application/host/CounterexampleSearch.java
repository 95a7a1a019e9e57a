package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.version.SearchMain;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches for minimal counterexamples, one at a time, each in a child process that runs {@link SearchMain}.
 *
 * <p>Threading: a dedicated thread; any thread may call it.
 */
public final class CounterexampleSearch {
    private static final Logger LOG = LoggerFactory.getLogger(CounterexampleSearch.class);
    private static final int WAITING_MAX = 8;

    /** Well above the search's own time limit. */
    private static final long TIMEOUT_SECONDS = 3 * SearchMain.TIMEOUT.toSeconds();

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), new DiscardPolicy());
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final ProcessOptions options;

    /** Searches with the shadow's JVM and options, if it has its own. */
    public CounterexampleSearch(InstanceProfile shadow) {
        options = shadow.process() == null || shadow.hasProgram() ? ProcessOptions.DEFAULT : shadow.process();
        thread.setThreadFactory(Daemons.named("search-" + shadow.label()));
        if (!JvmFlags.canStartChild()) {
            LOG.warn("differences will have no minimal counterexample: {}", JvmFlags.NO_CHILD);
        }
    }

    /** Queues a {@linkplain SearchMain#request request}, or drops it if the queue is full. */
    public void offer(String request, Consumer<List<String>> onFound) {
        thread.execute(() -> {
            try {
                onFound.accept(find(request));
            } catch (IOException | RuntimeException e) {
                LOG.debug("counterexample search failed", e);
            }
        });
    }

    private List<String> find(String request) throws IOException {
        Process process = new ProcessBuilder(HostCommand.ofSearch(options))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        stopped.copy()
                .completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenRun(process::destroyForcibly);
        try (BufferedWriter out = process.outputWriter(StandardCharsets.UTF_8);
                BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            out.write(request);
            out.close(); // EOF ends the request
            return in.lines().toList();
        } finally {
            process.destroyForcibly();
        }
    }

    public void stop() {
        thread.shutdownNow();
        stopped.complete(null);
    }
}

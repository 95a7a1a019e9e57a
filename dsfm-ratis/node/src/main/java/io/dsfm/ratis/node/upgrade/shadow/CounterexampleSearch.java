package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.host.JvmFlags;
import io.dsfm.ratis.node.remote.SearchProcess;
import io.dsfm.ratis.node.upgrade.version.Findings;
import io.dsfm.ratis.node.upgrade.version.SearchRequest;
import io.dsfm.ratis.thread.Daemons;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches for a minimal counterexample for each new kind of difference, one at a time, in a child process that loads
 * both versions.
 *
 * <p>Threading: a dedicated thread; the shadow's thread calls {@link #offer}.
 */
final class CounterexampleSearch {

    private static final Logger LOG = LoggerFactory.getLogger(CounterexampleSearch.class);
    private static final int WAITING_MAX = 8;

    private record Search(ShadowSetup setup, Findings findings, SearchRequest request) {}

    private final BlockingQueue<Search> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final Thread thread;
    private volatile boolean isStopped;
    private volatile @Nullable SearchProcess process;

    CounterexampleSearch(String label) {
        this.thread = Daemons.named("search-" + label).newThread(this::run);
    }

    void start() {
        if (!JvmFlags.canStartChild()) {
            LOG.warn("differences will have no minimal counterexample: {}", JvmFlags.NO_CHILD);
            return;
        }
        thread.start();
    }

    void stop() {
        isStopped = true;
        SearchProcess running = process;
        if (running != null) {
            running.close();
        }
        thread.interrupt();
    }

    /** Queues a search for a new kind of difference, or drops it if the queue is full. */
    void offer(ShadowSetup setup, Findings findings, String kind, List<String> recording) {
        SearchRequest request = new SearchRequest(
                setup.versions().later().application(),
                setup.baseline().variant(),
                jar(setup.baseline()),
                setup.versions().earlierVersion(),
                setup.profile().variant(),
                jar(setup.profile()),
                setup.outputBytesMax(),
                kind,
                recording);
        boolean isQueued = waiting.offer(new Search(setup, findings, request));
        LOG.debug("new kind of difference: kind={}, isQueued={}", kind, isQueued);
    }

    private static String jar(InstanceProfile profile) {
        Path jar = profile.jar();
        return jar == null ? "" : jar.toAbsolutePath().toString();
    }

    private void run() {
        while (!isStopped) {
            try {
                Search search = waiting.take();
                SearchProcess started =
                        SearchProcess.start(search.setup().profile().process());
                process = started;
                if (isStopped) {
                    started.close();
                }
                search.findings().onCounterexample(search.request().kind(), started.find(search.request()));
            } catch (InterruptedException e) {
                return;
            } catch (IOException | RuntimeException e) {
                LOG.debug("counterexample search failed", e);
            }
        }
    }
}

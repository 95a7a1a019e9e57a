package io.dsfm.ratis.api.token;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.Tokens;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the keys, at most once a second: a file always, and an address when it is due or a call waits for it. Every
 * well-formed answer replaces the keys, even if it has none. After a failure, the previous keys stay in use.
 *
 * <p>Threading: thread-safe. It loads on a thread of its own.
 */
final class KeyLoader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KeyLoader.class);
    private static final int WAITING_MAX = 256;
    private static final int WAIT_SECONDS = 5;
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration FETCH_DEADLINE = Duration.ofSeconds(10);
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** A file that is empty for this many reads is not being rewritten: its last key was removed. */
    private static final int EMPTY_READS = 5;

    private final String name;
    private final boolean isFile;
    private final KeySource source;
    private final long refreshNanos;
    private final BlockingQueue<CompletableFuture<Boolean>> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("dsfm-token-keys", true));
    private volatile KeySet keys = KeySet.NONE;
    private volatile @Nullable String failure;
    private long dueNanos = System.nanoTime();
    private int emptyReads;
    /** The content of a pipe, which can be read only once. */
    private @Nullable String piped;

    /** An issuer's outage must not keep a node from starting, but with {@code requiresFile}, an unusable file does. */
    KeyLoader(Tokens settings, boolean requiresFile) throws ConfigException {
        this(settings, requiresFile, INTERVAL);
    }

    KeyLoader(Tokens settings, boolean requiresFile, Duration interval) throws ConfigException {
        name = settings.keys();
        isFile = !Tokens.isAddress(name);
        source = new KeySource(name, FETCH_DEADLINE);
        refreshNanos = isFile ? 0 : settings.refresh().toNanos();
        if (isFile && requiresFile) {
            requireFile();
        }
        thread.scheduleWithFixedDelay(this::poll, 0, interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void requireFile() throws ConfigException {
        try {
            keys = load();
            if (keys.keys().isEmpty() && keys.skipped() > 0) {
                throw new IOException("no usable key");
            }
        } catch (IOException e) {
            String accepted = "a JWKS, or PEM public keys or certificates, with EC or RSA keys of at least 2048 bits";
            throw new ConfigException(
                    new Problem("configuration", "tokens.keys", "found " + name + ": " + e, accepted));
        }
    }

    /** Returns the same object until the keys change. */
    KeySet keys() {
        return keys;
    }

    /** Returns why the last load failed, or null if it did not. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Completes, in bounded time, with whether the keys were loaded after this call. */
    CompletableFuture<Boolean> reload() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        boolean isQueued = waiting.offer(done);
        return done.completeOnTimeout(false, isQueued ? WAIT_SECONDS : 0, TimeUnit.SECONDS);
    }

    private void poll() {
        List<CompletableFuture<Boolean>> served = new ArrayList<>();
        long startNanos = System.nanoTime();
        waiting.drainTo(served);
        boolean isDue = startNanos - dueNanos >= 0;
        if (served.isEmpty() && !isDue) {
            return;
        }
        try {
            onLoaded(load());
        } catch (IOException | RuntimeException e) { // an exception would end all later polls
            if (failure == null && !thread.isShutdown()) {
                LOG.warn("cannot load the token keys, keeping the old ones: source={}, {}", name, e.toString());
            }
            failure = e.getClass() == IOException.class ? e.getMessage() : e.toString();
        }
        boolean isLoaded = failure == null;
        dueNanos = startNanos + (isLoaded ? refreshNanos : Math.min(refreshNanos, RETRY_NANOS_MAX));
        served.forEach(done -> done.complete(isLoaded));
    }

    private KeySet load() throws IOException {
        String text = piped == null ? source.read() : piped;
        boolean isPipe = isFile && Files.exists(Path.of(name)) && !Files.isRegularFile(Path.of(name));
        if (isPipe) {
            piped = text;
        }
        emptyReads = isFile && KeySet.isBlank(text) ? Math.min(emptyReads + 1, EMPTY_READS) : 0;
        return emptyReads == EMPTY_READS ? KeySet.NONE : KeySet.parse(text);
    }

    private void onLoaded(KeySet loaded) {
        if (failure != null || !loaded.equals(keys)) {
            keys = loaded;
            LOG.info(
                    "loaded the token keys: source={}, usable={}, skipped={}",
                    name,
                    loaded.keys().size(),
                    loaded.skipped());
        }
        failure = null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

package io.dsfm.ratis.api.token;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.Tokens;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the keys, at most once a second: a file always, and an address when it is due or a call waits for it. After a
 * failure, the previous keys stay in use.
 *
 * <p>Threading: thread-safe. It loads on a thread of its own.
 */
final class KeyLoader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KeyLoader.class);
    private static final int WAITING_MAX = 256;
    private static final int WAIT_SECONDS = 5;

    private final String source;
    private final long refreshNanos;
    private final BlockingQueue<CompletableFuture<Boolean>> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("dsfm-api-keys", true));
    private volatile KeySet keys = new KeySet(List.of());
    private long dueNanos = System.nanoTime();
    private boolean isFailing;

    /** Throws if a file is unusable. An issuer's outage must not keep a node from starting. */
    KeyLoader(Tokens settings) throws ConfigException {
        source = settings.keys();
        refreshNanos = Tokens.isAddress(source) ? settings.refresh().toNanos() : 0;
        try {
            keys = Tokens.isAddress(source) ? keys : KeySet.load(source);
        } catch (IOException e) {
            String accepted = "a JWKS, or PEM public keys or certificates, with EC or RSA keys of at least 2048 bits";
            throw new ConfigException(
                    new Problem("configuration", "tokens.keys", "found " + source + ": " + e, accepted));
        }
        thread.scheduleWithFixedDelay(this::poll, 0, 1, TimeUnit.SECONDS);
    }

    /** Returns the same object until the keys change. */
    KeySet keys() {
        return keys;
    }

    /** Completes, in bounded time, with whether the keys were loaded after this call. */
    CompletableFuture<Boolean> reload() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        return done.completeOnTimeout(false, waiting.offer(done) ? WAIT_SECONDS : 0, TimeUnit.SECONDS);
    }

    private void poll() {
        List<CompletableFuture<Boolean>> served = new ArrayList<>();
        if (waiting.drainTo(served) == 0 && System.nanoTime() - dueNanos < 0) {
            return;
        }
        dueNanos = System.nanoTime() + refreshNanos;
        try {
            KeySet loaded = KeySet.load(source);
            if (isFailing || !loaded.equals(keys)) {
                keys = loaded;
                LOG.info("loaded the token keys: source={}", source);
            }
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn("cannot load the token keys, keeping the old ones: source={}, {}", source, e.toString());
            }
            isFailing = true;
        }
        served.forEach(done -> done.complete(!isFailing));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

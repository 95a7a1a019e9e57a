package io.dsfm.ratis.bench.driver;

import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A load in which no request may fail, because figures without the failed requests would flatter the system.
 *
 * @param window the most requests in flight
 */
public record StrictLoad(Load load, int window) {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    public static StrictLoad closed(int window) {
        return new StrictLoad(new Load.Closed(window), window);
    }

    public static StrictLoad open(int perSecond, int window) {
        return new StrictLoad(new Load.Open(perSecond), window);
    }

    public String title() {
        return load.title();
    }

    /**
     * Applies the load.
     *
     * @throws IllegalStateException if a request fails or gets no result; its cause is the first failure
     */
    public Measurement apply(Sender sender, Duration time) throws InterruptedException {
        AtomicReference<Throwable> cause = new AtomicReference<>();
        Sender watched = () -> sender.send().whenComplete((result, failure) -> {
            if (failure != null) {
                cause.compareAndSet(null, failure);
            }
        });
        Measurement measured = new LoadGenerator(watched, TIMEOUT, 1, LoadClock.SYSTEM).apply(load, window, time);
        if (measured.failed() + measured.unanswered() > 0) {
            throw new IllegalStateException(
                    "requests failed: failed=" + measured.failed() + ", unanswered=" + measured.unanswered(),
                    cause.get());
        }
        return measured;
    }
}

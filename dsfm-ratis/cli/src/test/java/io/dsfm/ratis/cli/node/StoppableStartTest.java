package io.dsfm.ratis.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A stop at each step of a node's start. */
@Timeout(30)
final class StoppableStartTest {

    private final List<String> steps = new CopyOnWriteArrayList<>();
    private StoppableStart start;
    private FutureTask<Boolean> stop;

    @BeforeEach
    void begin() {
        start = new StoppableStart();
        stop = new FutureTask<>(() -> {
            start.stop();
            return steps.add("stopped");
        });
    }

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void interruptsThePreparationAndWaitsUntilItHasTidiedUp() throws Exception {
        Callable<Callable<AutoCloseable>> endless = () -> {
            try {
                beginStop();
                new CountDownLatch(1).await();
                return this::open;
            } finally {
                steps.add("tidied");
            }
        };

        assertThatThrownBy(() -> start.run(endless)).isInstanceOf(InterruptedException.class);

        stop.get();
        assertThat(steps).containsExactly("tidied", "stopped");
    }

    @Test
    void opensNothingAfterAPreparationThatMissedTheInterrupt() throws Exception {
        Callable<Callable<AutoCloseable>> deaf = () -> {
            beginStop();
            return this::open;
        };

        assertThatThrownBy(() -> start.run(deaf)).isInstanceOf(InterruptedException.class);

        Thread.interrupted();
        stop.get();
        assertThat(steps).containsExactly("stopped");
    }

    @Test
    void letsANodeOpenItsDataUndisturbedAndThenClosesIt() throws Exception {
        assertThatThrownBy(() -> start.run(() -> () -> {
                    beginStop();
                    return open();
                }))
                .isInstanceOf(InterruptedException.class);

        stop.get();
        assertThat(steps).containsExactly("opened", "closed", "stopped");
    }

    @Test
    void tellsOfAStartThatFailsMeanwhile() {
        IOException damage = new IOException("damaged");

        assertThatThrownBy(() -> start.run(() -> () -> {
                    beginStop();
                    throw damage;
                }))
                .isSameAs(damage);

        assertThatThrownBy(stop::get).cause().isSameAs(damage);
    }

    @Test
    void closesANodeThatIsUp() throws Exception {
        start.run(() -> this::open);

        start.stop();

        assertThat(steps).containsExactly("opened", "closed");
    }

    private AutoCloseable open() {
        steps.add(Thread.interrupted() ? "opened under an interrupt" : "opened");
        return () -> steps.add("closed");
    }

    /** Returns when the stop waits for the start, or has ended. */
    private void beginStop() {
        Thread stopper = new Thread(stop, "stop");
        stopper.start();
        while (stopper.isAlive() && stopper.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
    }
}

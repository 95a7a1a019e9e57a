package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import example.poison.Bugs;
import io.dsfm.service.guard.CallGuard;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.internal.CallRecorder;
import io.dsfm.statemachine.internal.MeasuredService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Prints what a transfer without and with timing, one turn of a small loop, and the guard around a call cost. The argument is {@code plain} or {@code transformed}, so that
 * each gets a JVM of its own. {@code call-cost.sh} alternates between them.
 */
final class CallCost {

    private static final int ROUNDS = 15;
    private static final int TRANSFERS = 100_000;
    private static final int TURNS = 20_000_000;

    /** Reads the clock as a node does. A node also looks the method up, and updates its histogram. */
    private static final class Stopwatch implements CallRecorder {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void onInput(InputContext context, String method, String code, long durationNanos) {}

        @Override
        public void onQuery(String caller, String method, String code, long durationNanos) {}
    }

    private CallCost() {}

    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "call-cost"));
        Driver driver = args[0].equals("plain")
                ? Driver.of(Bugs.Sound.class, "heap")
                : new Driver(GuardedJar.open(Bugs.Sound.class, directory).create());
        byte[] transfer = Driver.encode("Run", note("a transfer"));
        Runnable transfers = () -> {
            for (int i = 0; i < TRANSFERS; i++) {
                driver.submit(transfer);
            }
        };
        double transferNanos = fastestNanos(transfers);
        driver.machine.internalCapability(MeasuredService.class).orElseThrow().reportTo(new Stopwatch());
        double timedNanos = fastestNanos(transfers);
        double loopNanos = fastestNanos(() -> driver.query("Read", note("" + TURNS)));
        CallGuard guard = new CallGuard(1 << 20);
        double guardNanos = fastestNanos(() -> runEmpty(guard));
        System.out.printf(
                "%-12s transfer %.0f ns, timed %.0f ns, turn of a loop %.2f ns, guard of an empty call %.0f ns%n",
                args[0], transferNanos / TRANSFERS, timedNanos / TRANSFERS, loopNanos / TURNS, guardNanos / TRANSFERS);
    }

    private static void runEmpty(CallGuard guard) {
        try {
            for (int i = 0; i < TRANSFERS; i++) {
                guard.run("Run", false, attempt -> attempt, () -> {});
            }
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** A busy machine disturbs the fastest round least. */
    private static double fastestNanos(Runnable round) {
        long[] nanos = new long[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            long startNanos = System.nanoTime();
            round.run();
            nanos[i] = System.nanoTime() - startNanos;
        }
        return (double) Arrays.stream(nanos).min().orElseThrow();
    }
}

package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import example.poison.Bugs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Prints what a transfer and one turn of a small loop cost. The argument is {@code plain} or {@code transformed}, so that
 * each gets a JVM of its own. {@code call-cost.sh} alternates between them.
 */
final class CallCost {

    private static final int ROUNDS = 15;
    private static final int TRANSFERS = 100_000;
    private static final int TURNS = 20_000_000;

    private CallCost() {}

    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "call-cost"));
        Driver driver = args[0].equals("plain")
                ? Driver.of(Bugs.Sound.class, "heap")
                : new Driver(GuardedJar.open(Bugs.Sound.class, directory).create());
        byte[] transfer = Driver.encode("Run", note("a transfer"));
        double transferNanos = medianNanos(() -> {
            for (int i = 0; i < TRANSFERS; i++) {
                driver.submit(transfer);
            }
        });
        double loopNanos = medianNanos(() -> driver.query("Read", note("" + TURNS)));
        System.out.printf(
                "%-12s transfer %.0f ns, turn of a loop %.2f ns%n",
                args[0], transferNanos / TRANSFERS, loopNanos / TURNS);
    }

    private static double medianNanos(Runnable round) {
        long[] nanos = new long[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            long startNanos = System.nanoTime();
            round.run();
            nanos[i] = System.nanoTime() - startNanos;
        }
        Arrays.sort(nanos);
        return (double) nanos[ROUNDS / 2];
    }
}

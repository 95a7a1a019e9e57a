package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import example.poison.Bugs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Runs calls in a JVM of its own while a thread watches them, as in a node. Arguments: a directory, and requests. */
final class SmallHeap {

    private SmallHeap() {}

    public static void main(String[] args) throws IOException {
        Driver driver = new Driver(GuardedJar.open(Bugs.class, Path.of(args[0])).create());
        var watchdog = Executors.newSingleThreadScheduledExecutor();
        watchdog.scheduleWithFixedDelay(driver.machine::watchCall, 0, 20, TimeUnit.MILLISECONDS);
        try {
            for (int i = 1; i < args.length; i++) {
                driver.isReplay = args[i].startsWith("replay ");
                long startNanos = System.nanoTime();
                Throwable abort = driver.submit("Run", note(args[i].replace("replay ", ""))).abort;
                long millis = (System.nanoTime() - startNanos) / 1_000_000;
                System.out.println(args[i] + ": " + (abort == null ? "ok" : abort.getMessage()) + "; millis=" + millis);
            }
        } finally {
            watchdog.shutdown();
        }
    }
}

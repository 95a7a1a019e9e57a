package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import example.poison.Bugs;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Runs calls in a JVM of its own, and watches their memory. The calls pace the watch themselves, because a thread with a clock
 * would race with them. Arguments: a directory, and requests.
 */
final class SmallHeap {

    private SmallHeap() {}

    public static void main(String[] args) throws IOException {
        Driver driver = new Driver(GuardedJar.open(Bugs.class, Path.of(args[0])).create());
        Runnable watch = driver.machine::watchCall;
        System.getProperties().put(Bugs.HOOK, watch);
        for (int i = 1; i < args.length; i++) {
            driver.isReplay = args[i].startsWith("replay ");
            long startNanos = System.nanoTime();
            Throwable abort = driver.submit("Run", note(args[i].replace("replay ", ""))).abort;
            long millis = (System.nanoTime() - startNanos) / 1_000_000;
            System.out.println(args[i] + ": " + (abort == null ? "ok" : abort.getMessage()) + "; millis=" + millis);
        }
    }
}

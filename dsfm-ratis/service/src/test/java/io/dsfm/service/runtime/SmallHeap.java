package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import example.poison.Bugs;
import io.dsfm.service.Code;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.FrozenQueries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Runs calls in a JVM of its own, and watches their memory. The calls pace the watch themselves, because a thread with a clock
 * would race with them. Arguments: a directory, and requests.
 */
final class SmallHeap {

    private static final String ON_VIEW = "on a view ";

    private SmallHeap() {}

    /** Returns the code of the answer, which is null if the query succeeded. */
    private static Code queryOnView(Driver driver, String request) {
        FrozenQueries.View view = driver.machine
                .internalCapability(FrozenQueries.class)
                .orElseThrow()
                .freeze();
        Runnable watch = view::watch;
        System.getProperties().put(Bugs.HOOK, watch);
        return Reply.decode(ByteBuffer.wrap(view.query("", ByteBuffer.wrap(Driver.encode("Read", note(request))))))
                .code();
    }

    public static void main(String[] args) throws IOException {
        Driver driver = new Driver(GuardedJar.open(Bugs.class, Path.of(args[0])).create());
        Runnable watch = driver.machine::watchCall;
        for (int i = 1; i < args.length; i++) {
            if (args[i].startsWith(ON_VIEW)) {
                System.out.println(args[i] + ": " + queryOnView(driver, args[i].substring(ON_VIEW.length())));
                continue;
            }
            System.getProperties().put(Bugs.HOOK, watch);
            driver.isReplay = args[i].startsWith("replay ");
            long startNanos = System.nanoTime();
            Throwable abort = driver.submit("Run", note(args[i].replace("replay ", ""))).abort;
            long millis = (System.nanoTime() - startNanos) / 1_000_000;
            System.out.println(args[i] + ": " + (abort == null ? "ok" : abort.getMessage()) + "; millis=" + millis);
        }
    }
}

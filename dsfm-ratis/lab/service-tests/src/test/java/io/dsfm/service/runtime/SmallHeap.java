package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import example.poison.Bugs;
import io.dsfm.service.Code;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.internal.FrozenQueries;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs calls in a JVM of its own, and watches their memory. The calls pace the watch themselves, because a thread with a clock
 * would race with them. Arguments: a directory, and requests.
 */
final class SmallHeap {

    private static final String ON_VIEW = "on a view ";

    private static final String BESIDE_WRITES = "beside writes ";

    private SmallHeap() {}

    /** Returns the code of the answer, which is null if the query succeeded, and whether a node would ban the query. */
    private static String queryOnView(Driver driver, String request) {
        FrozenQueries.View view = MachineInternals.of(driver.machine)
                .internalCapability(FrozenQueries.class)
                .orElseThrow()
                .freeze();
        List<byte[]> written = new ArrayList<>();
        AtomicBoolean isBlamed = new AtomicBoolean();
        Runnable watch = () -> {
            if (request.startsWith(BESIDE_WRITES)) {
                CompletableFuture.runAsync(() -> keepTwoMegabytes(written)).join();
            }
            isBlamed.set(view.watch());
        };
        System.getProperties().put(Bugs.HOOK, watch);
        System.gc(); // the garbage of earlier requests would hide growth
        byte[] query = Driver.encode("Read", note(request.replace(BESIDE_WRITES, "")));
        Code code = Reply.decode(ByteBuffer.wrap(view.query("", ByteBuffer.wrap(query))))
                .code();
        return code + ", isBlamed=" + isBlamed;
    }

    private static void keepTwoMegabytes(List<byte[]> kept) {
        for (int i = 0; i < 128; i++) {
            kept.add(new byte[16 << 10]);
        }
    }

    public static void main(String[] args) throws IOException {
        Driver driver = new Driver(GuardedJar.open(Bugs.class, Path.of(args[0])).create());
        Runnable watch = MachineInternals.of(driver.machine)::watchCall;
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

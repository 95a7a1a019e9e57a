package io.dsfm.ratis.cli.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.support.memory.JvmHeap;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Runaways;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;

/**
 * Halts a node's process when its heap or metaspace is exhausted, because any thread may then get an {@link
 * OutOfMemoryError}, swallow it and leave the node half alive. {@code -XX:+CrashOnOutOfMemoryError} would also end the
 * process for one impossible allocation in a handler, which harms no other thread.
 *
 * <p>The JVM clears all soft references before it throws that error, so a cleared canary means that an allocation may
 * have failed. Memory counts as exhausted if a collection at that time left the heap nearly full, if metaspace is
 * nearly full, or if this class cannot allocate either.
 *
 * <p>While there are {@link Runaways}, a nearly full heap is enough. The JVM would otherwise collect garbage for up to a
 * minute before an allocation fails.
 *
 * <p>The JVM counts the collections that leave a pool above its threshold. This class reads those counts, not the
 * usage, because the thread that filled the heap may drop its objects, and a further collection may free them, before
 * the watchdog is scheduled.
 *
 * <p>Threading: runs on its own daemon thread until the process exits; any thread may call the static methods.
 */
final class MemoryWatchdog {

    /** The exit status of a JVM that has aborted. */
    static final int EXIT_STATUS = 134;

    /** How often the canary is read, so that the JVM does not clear it for being unused. */
    private static final long TOUCH_MILLIS = 500;

    /** A JVM thread publishes the counts some time after a collection, so they are polled after an alarm. */
    private static final long POLL_MILLIS = 20;

    private static final int POLLS = 25;

    private static final int PROBE_CHUNK_BYTES = 16 << 10;
    private static final long PROBE_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 20, 64L << 20);

    // Halting must neither allocate nor load a class.
    private static final Runtime RUNTIME = Runtime.getRuntime();
    private static final Class<OutOfMemoryError> OUT_OF_MEMORY = OutOfMemoryError.class;
    private static final Class<Error> ERROR = Error.class;
    private static final FileOutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);
    private static final byte[] MESSAGE = ("dsfm node: out of memory (java.lang.OutOfMemoryError); restart the node,"
                    + " and if this repeats, raise its limit, such as -Xmx in DSFM_JAVA_OPTS: maxHeapMiB="
                    + (RUNTIME.maxMemory() >> 20) + "\n")
            .getBytes(US_ASCII);

    private final ReferenceQueue<Object> cleared = new ReferenceQueue<>();
    private final JvmHeap heap = new JvmHeap();
    /** For each pool of the heap, how many collections had left it nearly full when the canary was last seen alive. */
    private final long[] fullCounts;

    private SoftReference<Object> canary = new SoftReference<>(new Object(), cleared);

    private MemoryWatchdog() {
        fullCounts = new long[heap.startCountingFullPools()];
    }

    /** Starts watching, and makes an uncaught {@link OutOfMemoryError} halt the process. */
    static void start() {
        try {
            Class.forName("java.lang.Shutdown"); // used by halt, and allocates when it is initialized
        } catch (ClassNotFoundException e) {
            // This JDK halts in another way.
        }
        Runaways.exist(); // loads and links its code while there is memory
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            haltIfOutOfMemory(failure);
            System.err.print("Exception in thread \"" + thread.getName() + "\" ");
            failure.printStackTrace(System.err);
        });
        Daemons.shared("memory-watchdog").newThread(new MemoryWatchdog()::run).start();
    }

    /**
     * Halts the process if the failure that has ended a thread is an {@link OutOfMemoryError}. The JVM wraps that in another
     * error if it runs out of memory while it links a lambda.
     */
    static void haltIfOutOfMemory(Throwable failure) {
        Throwable cause = ERROR.isInstance(failure) ? failure.getCause() : null;
        if (OUT_OF_MEMORY.isInstance(failure) || OUT_OF_MEMORY.isInstance(cause)) {
            try {
                failure.printStackTrace(System.err);
            } finally {
                halt();
            }
        }
    }

    private void run() {
        try {
            awaitExhaustion();
        } catch (OutOfMemoryError e) {
            // Also exhaustion, for example of a fragmented heap whose usage is well below its size.
        }
        halt();
    }

    private void awaitExhaustion() {
        long[] counts = new long[fullCounts.length];
        int pollsLeft = 0;
        while (true) {
            awaitAlarm(pollsLeft > 0 ? POLL_MILLIS : TOUCH_MILLIS);
            // Read before the canary, so that the collection that clears it is never taken for an earlier one.
            heap.readFullPoolCounts(counts);
            if (Runaways.exist() && wasHeapFull(counts)) {
                return;
            }
            boolean isAlarm = canary.get() == null;
            if (isAlarm) {
                pollsLeft = POLLS;
            }
            if (pollsLeft == 0) {
                System.arraycopy(counts, 0, fullCounts, 0, counts.length);
                continue;
            }
            pollsLeft--;
            if (wasHeapFull(counts)) {
                return;
            }
            if (isAlarm) {
                canary = new SoftReference<>(new Object(), cleared);
                probeHeap();
                if (heap.isMetaspaceFull()) {
                    return;
                }
            }
        }
    }

    private void awaitAlarm(long timeoutMillis) {
        try {
            cleared.remove(timeoutMillis);
        } catch (InterruptedException e) {
            // The watchdog runs for as long as the process does.
        }
    }

    private boolean wasHeapFull(long[] counts) {
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] == fullCounts[i]) {
                return false;
            }
        }
        return counts.length > 0;
    }

    /** Throws {@link OutOfMemoryError} if the heap has no room for a modest number of small objects. */
    private static void probeHeap() {
        byte[][] chunks = new byte[(int) (PROBE_BYTES / PROBE_CHUNK_BYTES)][];
        try {
            for (int i = 0; i < chunks.length; i++) {
                chunks[i] = new byte[PROBE_CHUNK_BYTES];
            }
        } finally {
            Reference.reachabilityFence(chunks);
        }
    }

    /** Synchronized, so that the message is printed once. */
    private static synchronized void halt() {
        try {
            STANDARD_ERROR.write(MESSAGE);
        } catch (IOException e) {
            // The exit status still tells.
        } finally {
            RUNTIME.halt(EXIT_STATUS);
        }
    }
}

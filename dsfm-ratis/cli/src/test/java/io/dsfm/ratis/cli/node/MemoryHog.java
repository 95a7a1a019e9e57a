package io.dsfm.ratis.cli.node;

import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A program that runs out of memory in the way that its argument names, and exits with 0 if it survives. */
final class MemoryHog {

    /** Only a failing test waits this long, since the watchdog ends the process. */
    private static final long PATIENCE_MILLIS = 30_000;

    private static volatile Object @Nullable [] live;

    private MemoryHog() {}

    public static void main(String[] arguments) throws InterruptedException {
        MemoryWatchdog.start();
        Thread.sleep(1); // links the call while there is memory
        switch (arguments[0]) {
            case "huge" -> {
                failHugeAllocations();
                Thread.sleep(700);
                return;
            }
            case "huge-then-small" -> {
                failHugeAllocations();
                fill(() -> new long[32]);
            }
            case "small" -> fill(() -> new long[32]);
            case "arrays" -> fill(() -> new byte[1 << 20]);
            case "dropped" -> {
                fill(() -> new long[32]);
                live = null;
                System.gc();
            }
            case "classes" ->
                fill(() -> Proxy.newProxyInstance(
                        new URLClassLoader(new URL[0]), new Class<?>[] {Runnable.class}, (proxy, method, with) -> 0));
            case "uncaught" -> new Thread(() -> keep(new long[1 << 30])).start();
            case "uncaught-in-linkage" ->
                new Thread(() -> {
                            throw new InternalError(new OutOfMemoryError("Metaspace")); // as a lambda's first use does
                        })
                        .start();
            default -> throw new IllegalArgumentException(arguments[0]);
        }
        Thread.sleep(PATIENCE_MILLIS);
    }

    /** Fails repeatedly, with half of the heap in use. */
    private static void failHugeAllocations() throws InterruptedException {
        for (long bytes = 0; bytes < Runtime.getRuntime().maxMemory() / 2; bytes += 1024) {
            keep(new byte[1024]);
        }
        for (int i = 0; i < 5; i++) {
            fill(() -> new long[1 << 30]);
            fill(() -> new PriorityQueue<>(Integer.MAX_VALUE));
            Thread.sleep(30);
        }
    }

    /** Keeps objects until an allocation fails, and swallows the error. */
    private static void fill(Supplier<Object> objects) {
        try {
            while (true) {
                keep(objects.get());
            }
        } catch (OutOfMemoryError e) {
            // As a careless library would.
        }
    }

    private static void keep(Object object) {
        live = new Object[] {object, live};
    }
}

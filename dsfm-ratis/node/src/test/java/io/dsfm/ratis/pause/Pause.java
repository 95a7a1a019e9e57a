package io.dsfm.ratis.pause;

import java.lang.StackWalker.StackFrame;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lists the lock boundaries that one node passes during an operation, and holds the first thread that reaches a chosen
 * one. It sees only classes from a {@link PausingLoader}.
 *
 * <p>A boundary is named after its method and a hash of its callers, so the name repeats until the code changes.
 *
 * <p>Threading: any thread. One pause at a time is open.
 */
public final class Pause implements AutoCloseable {

    /** Enough callers to tell the uses of a lock apart, and few enough to merge the paths that lead to one use. */
    private static final int FRAMES = 4;

    private static final Pattern WATCHED = Pattern.compile("(io\\.dsfm|org\\.apache\\.ratis)\\.(?!.*(Pause|Lock)$).*");
    private static final InheritableThreadLocal<String> NODE = new InheritableThreadLocal<>();
    private static volatile @Nullable Pause open;

    private final String node;
    private final Pattern operation;
    private final String boundary;
    private final Set<String> passed = new CopyOnWriteArraySet<>();
    private final AtomicReference<Thread> held = new AtomicReference<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private volatile String stack = "";

    private Pause(String node, String operation, String boundary) {
        this.node = node;
        this.operation = Pattern.compile(operation);
        this.boundary = boundary;
    }

    /**
     * Starts watching a node's threads.
     *
     * @param operation a pattern that is found in "Class.method" of some frame while a thread runs the operation
     * @param boundary where to hold the thread; empty to hold none
     */
    public static Pause open(String node, String operation, String boundary) {
        Pause pause = new Pause(node, operation, boundary);
        open = pause;
        return pause;
    }

    /** Runs {@code task} as a thread of {@code node}. The threads that it starts, and theirs, belong to that node. */
    public static <T> T on(String node, Callable<T> task) throws Exception {
        String before = NODE.get();
        NODE.set(node);
        try {
            return task.call();
        } finally {
            NODE.set(before);
        }
    }

    /** Called by the instrumented classes. */
    public static void onBoundary(String kind) {
        Pause pause = open;
        if (pause != null && pause.held.get() == null && pause.node.equals(NODE.get())) {
            pause.pass(kind);
        }
    }

    private void pass(String kind) {
        List<StackFrame> frames = StackWalker.getInstance()
                .walk(all -> all.filter(
                                frame -> WATCHED.matcher(frame.getClassName()).matches())
                        .toList());
        if (frames.stream().noneMatch(frame -> operation.matcher(method(frame)).find())) {
            return;
        }
        List<String> lines = frames.stream()
                .map(frame -> method(frame) + ":" + frame.getLineNumber())
                .toList();
        int callers = lines.subList(0, Math.min(FRAMES, lines.size())).hashCode();
        String name =
                kind + "-" + method(frames.get(0)).replaceAll("[^\\w.]", "_") + "-" + Integer.toHexString(callers);
        passed.add(name);
        if (name.equals(boundary) && held.compareAndSet(null, Thread.currentThread())) {
            stack = "    " + String.join("\n    ", lines);
            resumed.join(); // keeps an interrupt for the code that follows, as a descheduled thread does
        }
    }

    private static String method(StackFrame frame) {
        return frame.getClassName().substring(frame.getClassName().lastIndexOf('.') + 1) + "." + frame.getMethodName();
    }

    /** The boundaries passed so far, in order. */
    public List<String> passed() {
        return List.copyOf(passed);
    }

    public boolean isReached() {
        return held.get() != null;
    }

    /** Whether another thread waits for a lock that the held thread owns. */
    public boolean isBlockingOthers() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds())).anyMatch(this::waitsForHeld);
    }

    @SuppressWarnings("deprecation") // Thread.threadId needs Java 19
    private boolean waitsForHeld(@Nullable ThreadInfo thread) {
        return thread != null && thread.getLockOwnerId() == held.get().getId();
    }

    /** Where the thread was held. */
    public String stack() {
        return stack;
    }

    /** Resumes the held thread. */
    @Override
    public void close() {
        open = null;
        resumed.complete(null);
    }
}

package io.dsfm.ratis.application.host;

import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.support.memory.HeapGauge;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of a host process, which runs one out-of-process instance for a node. Standard input and output carry
 * the protocol, and the process exits when either is closed. The application's {@code System.out} is redirected to
 * standard error.
 *
 * <p>Threading: the main thread runs the state machine; {@link #watchNode} has a separate thread.
 */
public final class HostMain {

    private static final int NODE_EXITED = 0;
    private static final int FAILED = 1;
    private static final long WATCH_NANOS = 100_000_000;
    private static final long CALL_WATCH_NANOS = 20_000_000;

    /** The work of a host process, on the pipes from and to its node. */
    @FunctionalInterface
    interface Body {
        void run(InputStream in, OutputStream out) throws IOException;
    }

    private HostMain() {}

    /** Runs the host. There are no arguments, since the handshake says what to run. */
    public static void main(String[] arguments) {
        serve(HostMain::run);
    }

    /** Runs the body, and halts the process when it ends. */
    static void serve(Body body) {
        InputStream in = new FileInputStream(FileDescriptor.in);
        OutputStream out = new FileOutputStream(FileDescriptor.out);
        System.setOut(System.err);
        System.setIn(InputStream.nullInputStream());
        int status = FAILED;
        try {
            body.run(in, out);
        } catch (EOFException e) {
            status = NODE_EXITED;
        } catch (Throwable e) {
            e.printStackTrace(System.err);
        }
        Runtime.getRuntime().halt(status); // even if the application started non-daemon threads
    }

    private static void run(InputStream in, OutputStream out) throws IOException {
        PipeLink pipe = new PipeLink(in, out);
        Message message = new Message();
        pipe.receive(message);
        Handshake handshake = Handshake.read(message);
        SharedMemory memory = handshake.memory().isEmpty() ? null : SharedMemory.open(Path.of(handshake.memory()));
        startNodeWatch(memory);
        Link link = memory == null ? pipe : MemoryLink.ofProcess(memory, in, out);
        Host host;
        StateMachineProvider provider;
        try {
            provider = Variants.find(handshake.application(), handshake.variant(), handshake.jar());
            host = new Host(
                    () -> provider.create(handshake.settings()),
                    provider.specificationVersion(),
                    link,
                    handshake.outputBytesMax(),
                    handshake.readsMeasurements());
        } catch (IOException | RuntimeException | Error e) {
            pipe.send(
                    message.begin(MessageType.FAILED).putText(e.getMessage() == null ? e.toString() : e.getMessage()));
            throw e;
        }
        startCallWatch(host.watch, provider.callTimeLimit());
        Map<String, String> welcome = new LinkedHashMap<>();
        welcome.put(Handshake.PROTOCOL, Integer.toString(Handshake.VERSION));
        welcome.put(Handshake.SPECIFICATION, Integer.toString(provider.specificationVersion()));
        welcome.put(Handshake.MIN_SPECIFICATION, Integer.toString(provider.minSpecificationVersion()));
        welcome.put(Handshake.REVERTIBLE, Boolean.toString(host.isRevertible()));
        welcome.put(Handshake.REPLAY_FLAG, Boolean.toString(true));
        welcome.put(Handshake.BACKGROUND_WORK, Boolean.toString(true));
        welcome.put(Handshake.HISTORY_LOST, Boolean.toString(true));
        welcome.put(Handshake.OUTPUT_LIMIT, Boolean.toString(true));
        welcome.put(Handshake.CALLERS, Boolean.toString(true));
        welcome.put(Handshake.MEMORY, Boolean.toString(memory != null));
        pipe.send(message.begin(MessageType.WELCOME).putPairs(welcome));
        try {
            while (true) {
                link.receive(message);
                host.on(message);
            }
        } finally {
            host.close();
        }
    }

    static void startCallWatch(HostWatch watch, Duration limit) {
        if (!limit.isZero()) {
            Thread calls = new Thread(() -> watchCalls(watch, limit), "call-watch");
            calls.setDaemon(true);
            calls.start();
        }
    }

    static void startNodeWatch(@Nullable SharedMemory memory) {
        ProcessHandle node = ProcessHandle.current().parent().orElse(null);
        HeapGauge gauge = HeapGauge.ofThisJvm();
        Thread watchdog = new Thread(() -> watchNode(node, memory, gauge), "node-watch");
        watchdog.setDaemon(true);
        watchdog.start();
    }

    private static void watchCalls(HostWatch watch, Duration limit) {
        while (true) {
            watch.check(limit);
            LockSupport.parkNanos(CALL_WATCH_NANOS);
        }
    }

    /** Halts this process when its node exits, even if the state machine hangs. Until then, reports the heap usage. */
    private static void watchNode(@Nullable ProcessHandle node, @Nullable SharedMemory memory, HeapGauge gauge) {
        Runtime runtime = Runtime.getRuntime();
        boolean isMeasuring = false;
        // Watch for reparenting, because an exited node can linger as a zombie.
        while (node == null || node.equals(ProcessHandle.current().parent().orElse(null))) {
            if (memory != null) {
                long usedBytes = runtime.totalMemory() - runtime.freeMemory();
                memory.heap(usedBytes, runtime.maxMemory());
                if (!isMeasuring && usedBytes >= runtime.maxMemory() / 100 * HeapGauge.WARN_PERCENT) {
                    isMeasuring = true; // not earlier, because loading the management classes would slow every start
                    gauge.start();
                }
                memory.liveHeap(gauge.get());
            }
            LockSupport.parkNanos(WATCH_NANOS);
        }
        runtime.halt(NODE_EXITED);
    }
}

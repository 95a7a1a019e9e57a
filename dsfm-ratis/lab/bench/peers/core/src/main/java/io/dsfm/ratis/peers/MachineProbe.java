package io.dsfm.ratis.peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** Measures the costs that every system pays on this machine: fsync, thread wake-ups and loopback messages. */
public final class MachineProbe {

    private static final int RECORD_LENGTH = 128;
    private static final int PREALLOCATED = 4 << 20;

    private MachineProbe() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        System.out.printf(
                "%d cores, load average %.2f; microseconds:%n",
                Runtime.getRuntime().availableProcessors(), MachineUse.loadAverage());
        for (boolean metadata : new boolean[] {false, true}) {
            for (boolean preallocated : new boolean[] {false, true}) {
                print(
                        "append " + RECORD_LENGTH + " bytes, force(" + metadata + "), file "
                                + (preallocated ? "preallocated" : "growing"),
                        appendAndForce(metadata, preallocated));
            }
        }
        wakeUps(10_000);
        print("wake a parked thread and be woken", wakeUps(20_000));
        loopback(10_000);
        print("64 bytes over TCP loopback and back", loopback(20_000));
        print("sleep of 1 us", time(2_000, i -> LockSupport.parkNanos(1_000)));
    }

    private interface Step {
        void run(int number) throws IOException;
    }

    private static Histogram time(int times, Step step) throws IOException {
        Histogram nanos = new Histogram(3);
        for (int i = 0; i < times; i++) {
            long start = System.nanoTime();
            step.run(i);
            nanos.recordValue(System.nanoTime() - start);
        }
        return nanos;
    }

    private static void print(String what, Histogram nanos) {
        System.out.printf(
                "%-55s p50 %6.0f  p90 %6.0f  p99 %6.0f  max %6.0f%n",
                what,
                nanos.getValueAtPercentile(50) / 1e3,
                nanos.getValueAtPercentile(90) / 1e3,
                nanos.getValueAtPercentile(99) / 1e3,
                nanos.getMaxValue() / 1e3);
    }

    private static Histogram appendAndForce(boolean metadata, boolean preallocated) throws IOException {
        Path file = Files.createTempFile("bench-peers-", ".probe");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (preallocated) {
                channel.write(ByteBuffer.allocate(PREALLOCATED), 0);
                channel.force(true);
            }
            return time(2_000, i -> {
                channel.write(ByteBuffer.allocate(RECORD_LENGTH), (long) i * RECORD_LENGTH);
                channel.force(metadata);
            });
        } finally {
            Files.delete(file);
        }
    }

    private static Histogram wakeUps(int times) throws IOException, InterruptedException {
        Thread here = Thread.currentThread();
        AtomicBoolean isOthersTurn = new AtomicBoolean();
        Thread other = new Thread(() -> {
            for (int i = 0; i < times; i++) {
                while (!isOthersTurn.get()) {
                    LockSupport.park();
                }
                isOthersTurn.set(false);
                LockSupport.unpark(here);
            }
        });
        other.start();
        Histogram nanos = time(times, i -> {
            isOthersTurn.set(true);
            LockSupport.unpark(other);
            while (isOthersTurn.get()) {
                LockSupport.park();
            }
        });
        other.join();
        return nanos;
    }

    private static Histogram loopback(int times) throws IOException, InterruptedException {
        try (ServerSocketChannel server =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel client = SocketChannel.open(server.getLocalAddress());
                SocketChannel accepted = server.accept()) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            accepted.setOption(StandardSocketOptions.TCP_NODELAY, true);
            Thread echo = new Thread(() -> {
                try {
                    ByteBuffer message = ByteBuffer.allocateDirect(64);
                    for (int i = 0; i < times; i++) {
                        receive(accepted, message);
                        send(accepted, message);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            echo.start();
            ByteBuffer message = ByteBuffer.allocateDirect(64);
            Histogram nanos = time(times, i -> {
                send(client, message);
                receive(client, message);
            });
            echo.join();
            return nanos;
        }
    }

    private static void send(SocketChannel channel, ByteBuffer message) throws IOException {
        message.clear();
        while (message.hasRemaining()) {
            channel.write(message);
        }
    }

    private static void receive(SocketChannel channel, ByteBuffer message) throws IOException {
        message.clear();
        while (message.hasRemaining()) {
            if (channel.read(message) < 0) {
                throw new IOException("the connection was closed");
            }
        }
    }
}

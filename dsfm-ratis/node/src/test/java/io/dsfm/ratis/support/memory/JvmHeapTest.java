package io.dsfm.ratis.support.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gauge tells live data from garbage under each collector. {@code -Ddsfm.test.other-jdk} selects the JDK. */
@Tag("slow")
final class JvmHeapTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1",
                "-XX:+UseG1GC -XX:+DisableExplicitGC",
                "-XX:+UseSerialGC",
                "-XX:+UseParallelGC",
                "-XX:+UseZGC"
            })
    void garbageIsNoPressureAndAGrowingStateIsStoppedInTime(String options, @TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        String jdk = System.getProperty("dsfm.test.other-jdk", System.getProperty("java.home"));
        List<String> command =
                new ArrayList<>(List.of(Path.of(jdk, "bin", "java").toString()));
        command.addAll(List.of(options.split(" ")));
        command.addAll(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Table.class.getName()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readString(output))
                    .contains("after overwriting: NORMAL", "stopped above 60%: true", "after deleting: NORMAL");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Polls the gauge between its writes, so that the outcome does not depend on the scheduler. */
    static final class Table {
        private static final int ROW_BYTES = 1_024;
        private static final int ROWS_PER_PERCENT = (int) (Runtime.getRuntime().maxMemory() / 100 / ROW_BYTES);

        private final HeapGauge gauge = new HeapGauge(85);
        private final Heap heap = new JvmHeap();
        private final List<byte[]> rows = new ArrayList<>(100 * ROWS_PER_PERCENT);

        public static void main(String[] arguments) throws InterruptedException {
            new Table().run();
        }

        private void run() throws InterruptedException {
            gauge.begin(new Hurried(heap));
            while (rows.size() < 45 * ROWS_PER_PERCENT) {
                rows.add(new byte[ROW_BYTES]);
            }
            overwrite();
            while (!poll().isAtLeast(Pressure.FULL)) {
                for (int row = 0; row < ROWS_PER_PERCENT; row++) {
                    rows.add(new byte[ROW_BYTES].clone().clone()); // twice as much garbage as data
                }
            }
            int percent = rows.size() / ROWS_PER_PERCENT;
            System.out.println("stopped above 60%: " + (percent > 60) + ", at " + percent + "%, " + gauge.get());

            for (int row = 0; row < rows.size(); row += 2) {
                rows.set(row, null);
            }
            while (poll() != Pressure.NORMAL) {
                Thread.sleep(50);
            }
            System.out.println("after deleting: " + gauge.get().pressure() + ", rows=" + rows.size());
        }

        /** Leaves garbage all over the old generation. */
        private void overwrite() throws InterruptedException {
            Random random = new Random(1);
            boolean wasFull = false;
            for (int percent = 0; percent < 300; percent++) {
                for (int row = 0; row < ROWS_PER_PERCENT; row++) {
                    rows.set(random.nextInt(rows.size()), new byte[ROW_BYTES]);
                }
                wasFull |= poll().isAtLeast(Pressure.FULL);
            }
            System.out.println("after overwriting: " + (wasFull ? Pressure.FULL : Pressure.NORMAL));
        }

        private Pressure poll() throws InterruptedException {
            gauge.poll(new Hurried(heap));
            return gauge.get().pressure();
        }
    }

    /** The real heap without the gauge's waits, during which this program would allocate nothing. */
    private record Hurried(Heap heap) implements Heap {
        private static long skippedNanos;

        @Override
        public int maxMebibytes() {
            return heap.maxMebibytes();
        }

        @Override
        public int occupiedPercent() {
            return heap.occupiedPercent();
        }

        @Override
        public long collections() {
            return heap.collections();
        }

        @Override
        public long fullCollections() {
            return heap.fullCollections();
        }

        @Override
        public void collect() {
            heap.collect();
        }

        @Override
        public boolean tryCollectFully() {
            return heap.tryCollectFully();
        }

        @Override
        public long nanoTime() {
            return heap.nanoTime() + skippedNanos;
        }

        @Override
        public void sleep(long millis) {
            skippedNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        }
    }
}

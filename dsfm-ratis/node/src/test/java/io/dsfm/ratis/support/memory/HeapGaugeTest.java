package io.dsfm.ratis.support.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gauge's decisions, on a model of a heap. {@link JvmHeapTest} has the real collectors. */
final class HeapGaugeTest {

    private final HeapGauge gauge = new HeapGauge(85);
    private final Model heap = new Model();

    @BeforeEach
    void begin() {
        gauge.begin(heap);
    }

    @Test
    void aHeapWithRoomIsNeverCollected() throws InterruptedException {
        heap.live = 40;
        heap.garbage = 34;

        assertThat(after(600)).isEqualTo(new HeapUsage(Pressure.NORMAL, 74, 1_024));
        assertThat(heap.collections).isZero();
    }

    @Test
    void garbageThatMarkingFindsCausesNeitherPressureNorAPause() throws InterruptedException {
        heap.live = 40;
        heap.garbage = 55;

        assertThat(after(1)).isEqualTo(new HeapUsage(Pressure.NORMAL, 40, 1_024));
        assertThat(heap.fullCollections).isZero();
    }

    @Test
    void garbageAmongLiveObjectsIsRuledOutByAFullCollection() throws InterruptedException {
        heap.live = 60;
        heap.scattered = 30;

        assertThat(after(1)).isEqualTo(new HeapUsage(Pressure.NORMAL, 60, 1_024));
        assertThat(heap.pressureAtFullCollection).isEqualTo(Pressure.FULL);
    }

    @Test
    void garbageThatIsFreedOnceCommandsWaitCostsNoFullCollection() throws InterruptedException {
        heap.live = 65;
        heap.scattered = 25;
        heap.catchesUp = true;

        assertThat(after(1)).isEqualTo(new HeapUsage(Pressure.NORMAL, 65, 1_024));
        assertThat(heap.fullCollections).isZero();
    }

    @Test
    void aWarningCostsNoFullCollection() throws InterruptedException {
        heap.live = 76;

        assertThat(after(600).pressure()).isEqualTo(Pressure.HIGH);
        assertThat(heap.fullCollections).isZero();
    }

    @Test
    void eachPressureEndsFivePointsBelowItsStart() throws InterruptedException {
        assertThat(pressureAt(74)).isEqualTo(Pressure.NORMAL);
        assertThat(pressureAt(78)).isEqualTo(Pressure.HIGH);
        assertThat(pressureAt(84)).isEqualTo(Pressure.HIGH);
        assertThat(pressureAt(87)).isEqualTo(Pressure.FULL);
        assertThat(pressureAt(90)).isEqualTo(Pressure.CRITICAL);
        assertThat(pressureAt(85)).isEqualTo(Pressure.CRITICAL);
        assertThat(pressureAt(80)).isEqualTo(Pressure.FULL);
        assertThat(pressureAt(79)).isEqualTo(Pressure.HIGH);
        assertThat(pressureAt(70)).isEqualTo(Pressure.HIGH);
        assertThat(pressureAt(69)).isEqualTo(Pressure.NORMAL);
    }

    @Test
    void slowCollectionsAreRareWhileTheHeapStaysFull() throws InterruptedException {
        heap.collectionSeconds = 10;
        heap.live = 86;

        assertThat(after(1_000).pressure()).isEqualTo(Pressure.FULL);
        assertThat(heap.fullCollections).isBetween(2L, 10L);
    }

    @Test
    void aHeapThatWasBrieflyFullSoonHasRoomAgain() throws InterruptedException {
        heap.collectionSeconds = 10;
        heap.live = 86;
        assertThat(after(1).pressure()).isEqualTo(Pressure.FULL);

        heap.live = 20;
        heap.garbage = 66;

        assertThat(after(11).pressure()).isEqualTo(Pressure.NORMAL);
    }

    @Test
    void nothingStaysRefusedIfTheJvmDeclinesToConfirm() throws InterruptedException {
        heap.declines = true;
        heap.scattered = 90;

        assertThat(after(60).pressure()).isEqualTo(Pressure.NORMAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "79", "98", "85%", "0.85", "-85"})
    void anInvalidLimitIsNamed(String text) {
        assertThatThrownBy(() -> HeapGauge.parseLimit(text))
                .hasMessageContaining("dsfm.heap-limit=" + text + ", accepted: 80 to 97, or off");
    }

    @Test
    void theEncodingIsStable() {
        HeapUsage usage = new HeapUsage(Pressure.FULL, 86, 512);

        assertThat(usage.encode()).isEqualTo(0x200_0000_56_02L);
        assertThat(HeapUsage.decode(usage.encode())).isEqualTo(usage);
        assertThat(HeapUsage.decode(0x200_0000_56_04L)).isEqualTo(HeapUsage.UNKNOWN);
    }

    /** Data that is dropped stays in the heap as garbage. */
    private Pressure pressureAt(int livePercent) throws InterruptedException {
        heap.garbage += Math.max(0, heap.live - livePercent);
        heap.live = livePercent;
        return after(60).pressure();
    }

    private HeapUsage after(long seconds) throws InterruptedException {
        long endNanos = heap.nanos + TimeUnit.SECONDS.toNanos(seconds);
        while (heap.nanos < endNanos) {
            gauge.poll(heap);
            heap.sleep(50);
        }
        return gauge.get();
    }

    /** Like G1 without load: only a full collection frees the garbage that is scattered among live objects. */
    private final class Model implements Heap {
        int live;
        int garbage;
        int scattered;
        long collectionSeconds;
        boolean declines;
        /** Whether the collector frees the scattered garbage by itself once commands are refused. */
        boolean catchesUp;

        long collections;
        long fullCollections;
        long nanos;
        Pressure pressureAtFullCollection = Pressure.NORMAL;

        @Override
        public int maxMebibytes() {
            return 1_024;
        }

        @Override
        public int occupiedPercent() {
            return live + garbage + scattered;
        }

        @Override
        public long collections() {
            return collections;
        }

        @Override
        public long fullCollections() {
            return fullCollections;
        }

        @Override
        public void collect() {
            garbage = 0;
            collections++;
            nanos += TimeUnit.SECONDS.toNanos(collectionSeconds);
        }

        @Override
        public boolean tryCollectFully() {
            if (declines) {
                return false;
            }
            pressureAtFullCollection = gauge.get().pressure();
            collect();
            scattered = 0;
            fullCollections++;
            return true;
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public void sleep(long millis) {
            nanos += TimeUnit.MILLISECONDS.toNanos(millis);
            if (catchesUp && gauge.get().pressure() == Pressure.FULL) {
                scattered = 0;
            }
        }
    }
}

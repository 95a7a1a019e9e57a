package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dsfm.service.store.HeapStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SnapshotFormatTest {

    /** Stored snapshots and running groups depend on these bytes, which include the digest. */
    private static final String FORMAT_1 =
            "44534653" + "01" + "00" + "03" + "04246964730201000880000000000000010101088000000000000001"
                    + "122474696d65723a70726f62652e416c61726d01088000000000000001030a0174"
                    + "056c6f6e6773020101030a0161010200" + "3bfd7250f4cc52bc";

    @Test
    void theFormatAndTheDigestNeverChange() throws IOException {
        assertThat(HexFormat.of().formatHex(write())).isEqualTo(FORMAT_1);
    }

    @Test
    void refusesEveryTruncationAndEveryChangedBit() throws IOException {
        byte[] snapshot = write();
        read(snapshot);
        for (int i = 0; i < snapshot.length; i++) {
            byte[] truncated = Arrays.copyOf(snapshot, i);
            assertThatIOException().isThrownBy(() -> read(truncated));
            for (int bit = 0; bit < 8; bit++) {
                byte[] changed = snapshot.clone();
                changed[i] = (byte) (changed[i] ^ (1 << bit));
                assertThatIOException().as("byte %d, bit %d", i, bit).isThrownBy(() -> read(changed));
            }
        }
        assertThatIOException()
                .isThrownBy(() -> read(Arrays.copyOf(snapshot, snapshot.length + 1)))
                .withMessageContaining("bytes after its end");
    }

    @Test
    void namesAnUnknownFormatAndAnImpossibleLength() {
        assertThatIOException()
                .isThrownBy(() -> read(HexFormat.of().parseHex("4453465302")))
                .withMessageContaining("format=2, accepted: 1");
        assertThatIOException()
                .isThrownBy(() -> read(HexFormat.of().parseHex("4453465301ffffffff07")))
                .withMessageContaining("a catalog is too large: bytes=2147483647");
    }

    @Test
    void aRestoreCreatesANewServiceObjectUnlessItFails() throws IOException {
        try (Driver driver = Driver.of(Probe.class, "heap")) {
            byte[] snapshot = driver.snapshot();
            Probe.commit(driver, (probe, context) -> probe.longs.put(1L, note("kept")));
            Probe before = Probe.of(driver);
            byte[] badCatalog = HexFormat.of().parseHex("44534653010163");

            assertThatIOException().isThrownBy(() -> driver.restore(badCatalog)).withMessageContaining("catalog");
            assertThat(Probe.of(driver)).isSameAs(before);
            assertThat(driver.digest()).isNotZero();

            driver.restore(snapshot);
            assertThat(Probe.of(driver)).isNotSameAs(before);
            assertThat(driver.digest()).isZero();
        }
    }

    /** Returns a snapshot with an empty catalog, whose format has its own number. */
    private static byte[] write() throws IOException {
        try (Rows rows = new Rows(HeapStore::new)) {
            SystemTables system =
                    new SystemTables(rows, Definition.of(Probe.class).handlers().timers());
            system.takeId(1);
            system.addTimer("probe.Alarm", Probe.alarm("t").toByteArray());
            rows.put(rows.table("longs"), new byte[] {2}, new byte[0]);
            rows.put(rows.table("longs"), new byte[] {1}, note("a").toByteArray());
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            SnapshotFormat.write(
                    new SnapshotFormat.Summary(new byte[0], rows.rowCounts(), rows.digest()), rows.current(), out);
            return out.toByteArray();
        }
    }

    private static void read(byte[] snapshot) throws IOException {
        try (Rows rows = new Rows(HeapStore::new)) {
            SnapshotFormat.read(new ByteArrayInputStream(snapshot), rows, catalog -> catalog);
        }
    }
}

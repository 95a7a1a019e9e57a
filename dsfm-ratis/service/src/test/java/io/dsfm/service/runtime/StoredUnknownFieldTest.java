package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.commit;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows and timers stay usable with a value that was stored while its number was not declared. */
final class StoredUnknownFieldTest {

    /** Field 1 is now a string. The values are an integer, and bytes that are not UTF-8. */
    @ParameterizedTest
    @ValueSource(strings = {"0805", "0a01ff"})
    void theValueIsIgnored(String stray) throws Exception {
        UnknownFieldSet unknown = UnknownFieldSet.parseFrom(HexFormat.of().parseHex(stray));
        try (Driver driver = Driver.of(Probe.class, "heap")) {
            commit(driver, (probe, context) -> {
                probe.longs.put(1L, Note.newBuilder().setUnknownFields(unknown).build());
                context.schedule(
                        Duration.ZERO,
                        Alarm.newBuilder().setUnknownFields(unknown).build());
            });

            Driver.Output fired = Probe.fire(driver, 1, (probe, context) -> {
                assertThat(probe.longs.scan().stream()).hasSize(1);
                probe.longs.put(2L, probe.longs.get(1L));
            });

            assertThat(fired.failure).isNull();
            commit(driver, (probe, context) -> assertThat(probe.longs.get(2L)).isEqualTo(Note.getDefaultInstance()));
        }
    }
}

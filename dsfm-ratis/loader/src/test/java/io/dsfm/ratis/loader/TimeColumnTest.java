package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for times and durations. */
final class TimeColumnTest {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static Cell cell(String text) {
        return new Cell(2, "at", text);
    }

    private static String time(@Nullable ZoneId zone, TimeColumn.@Nullable Unit unit, String text) {
        TimeColumn column = new TimeColumn(zone, unit);
        column.observe(cell(text), /* isDuration= */ false);
        column.decide();
        return column.readTime(cell(text));
    }

    private static Duration duration(TimeColumn.@Nullable Unit unit, String text) {
        TimeColumn column = new TimeColumn(null, unit);
        column.observe(cell(text), /* isDuration= */ true);
        column.decide();
        return Duration.parse("PT" + column.readDuration(cell(text)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2026-07-01T12:00:00+02:00", "2026-07-01 12:00+02", "2026-07-01 10:00 UTC", "1782900000000"})
    void readsATimeThatHasOneReading(String text) {
        assertThat(time(null, null, text)).isEqualTo("2026-07-01T10:00:00Z");
    }

    @Test
    void aTimeWithoutAZoneNeedsTheOption() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> time(null, null, "2026-07-01 12:00"))
                .withMessageContaining("--time-zone");
        assertThat(time(BERLIN, null, "2026-07-01 12:00:00.25")).isEqualTo("2026-07-01T10:00:00.250Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1782900000", "1782900000000000", "202607011200", "5"})
    void aNumberThatMayNotBeMillisecondsNeedsAUnit(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> time(null, null, text))
                .withMessageContaining("--time-unit");
    }

    @Test
    void aNumberCountsFrom1970InUtcWhateverTheZone() {
        assertThat(time(BERLIN, TimeColumn.Unit.SECONDS, "86400.5")).isEqualTo("1970-01-02T00:00:00.500Z");
        assertThat(time(null, TimeColumn.Unit.MILLIS, "-1500")).isEqualTo("1969-12-31T23:59:58.500Z");
    }

    @Test
    void aLocalDateRejectsOnlyItsRow() {
        TimeColumn column = new TimeColumn(null, null);
        column.observe(cell("01/02/2026"), /* isDuration= */ false);
        column.decide();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> column.readTime(cell("01/02/2026")))
                .withMessageStartingWith("field 'at'");
    }

    @ParameterizedTest
    @CsvSource({
        "1.5s, PT1.5S",
        "1 day 02:03:04, PT26H3M4S",
        "P1DT2H, PT26H",
        "3 days, PT72H",
        "-1 days +23:00:00, PT-1H",
        "-00:00:01.5, PT-1.5S"
    })
    void readsADuration(String text, Duration expected) {
        assertThat(duration(null, text)).isEqualTo(expected);
    }

    @Test
    void aNumberAsADurationAlwaysNeedsAUnit() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> duration(null, "1782900000000"))
                .withMessageContaining("--time-unit");
        assertThat(duration(TimeColumn.Unit.MICROS, "1500")).isEqualTo(Duration.ofNanos(1_500_000));
    }
}

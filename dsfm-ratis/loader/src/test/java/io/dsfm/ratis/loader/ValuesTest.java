package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each spelling of a cell has one value, stops the load, or rejects its row. */
final class ValuesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            price | 1,234.5 | | 1234.5
            price | 1.234,5 | | 1234.5
            price | 1 234,567 | | 1234.567
            price | 1,500 | --decimal=comma | 1.5
            id | 1,500 | --decimal=point | 1500
            id | 9007199254740991.0 | | 9007199254740991
            id | 9007199254740993 | | 9007199254740993
            tags | [-2147483648] | | [-2147483648]
            kind | front row | | "FRONT_ROW"
            kind | Front-Row | | "FRONT_ROW"
            kind | FrontRow | | "FRONT_ROW"
            code | AGE= | | "AGE="
            code | \\x00a | | "AGE="
            code | b'\\x00a' | | "AGE="
            code | \\xcafe0001 | | "yv4AAQ=="
            code | \\x0061 | --bytes=hex | "AGE="
            code | 0xCAFE0001 | --bytes=hex | "yv4AAQ=="
            code | 00112233-4455-6677-8899-aabbccddeeff | --bytes=hex | "ABEiM0RVZneImaq7zN3u/w=="
            note | '007 | --apostrophes=keep | "'007"
            note | '007 | --apostrophes=remove | "007"
            next | {'id': None, 'note': None} | --null=None | {}
            at | 2026-07-01 12:00+02 | | "2026-07-01T10:00:00Z"
            at | 1782900000000 | | "2026-07-01T10:00:00Z"
            at | -1500 | --time-unit=millis | "1969-12-31T23:59:58.500Z"
            at | 86400.5 | --time-unit=seconds | "1970-01-02T00:00:00.500Z"
            wait | P1DT2H | | "93600s"
            wait | 3 days | | "259200s"
            wait | -00:00:01.5 | | "-1.5s"
            wait | 1500 | --time-unit=micros | "0.0015s"
            """)
    void readsWhatHasOneReading(String field, String cell, @Nullable String option, String json) throws IOException {
        ReadFile file = option == null ? read(field, cell) : read(field, cell, option);
        assertThat(file.reasons()).isEmpty();
        assertThat(SeatRecorder.TEXT.formatInput(ByteBuffer.wrap(file.inputs().get(0))))
                .isEqualTo(SeatRecorder.request("{\"" + field + "\":" + json + "}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id | 1,000 | 1000 (--decimal point) or 1.000 (--decimal comma)
            code | abcd | 3 bytes (--bytes base64) or 2 bytes (--bytes hex) or 4 bytes (--bytes text)
            code | test | --bytes
            code | \\x0012 | --bytes
            code | \\xCAFE | --bytes
            code | 0xCAFE0001 | --bytes
            code | 00112233-4455-6677-8899-aabbccddeeff | --bytes
            note | NA | --null 'NA'
            note | None | --null 'None'
            next | {'note': None} | --null 'None'
            note | '007 | --apostrophes
            note | '=A1 | --apostrophes
            at | 5 | --time-unit
            wait | 1782900000000 | --time-unit
            """)
    void stopsAtTwoReadings(String field, String cell, String advice) {
        assertThatThrownBy(() -> read(field, cell)).hasMessageContainingAll("line 2", field, advice);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id | 10,00 | an integer
            id | 5.5 | an integer
            count | -1 | from 0 to
            tags | [2147483648] | to 2147483647
            kind | PLAIN- | PLAIN-
            kind | -plain | -plain
            names | {'red', 'blue'} | apostrophes
            names | {'red'} | apostrophes
            at | 2026-07-01-10:30:00 | clock time or an offset
            at | 2026-07-01-1030 | clock time or an offset
            at | 2026-07-01 12:00 CET | summer time
            at | 01/02/2026 | YYYY-MM-DD
            """)
    void rejectsWhatDoesNotFitItsField(String field, String cell, String reason) throws IOException {
        assertThat(read(field, cell).reasons()).singleElement().asString().contains(reason);
    }

    private ReadFile read(String field, String cell, String... options) throws IOException {
        String text = field + ",sold\n" + (cell.contains(",") ? '"' + cell + '"' : cell) + ",false\n";
        return ReadFile.of(folder, SeatRecorder.SCHEMA.method("AddSeat"), SeatRecorder.TEXT, text, options);
    }
}

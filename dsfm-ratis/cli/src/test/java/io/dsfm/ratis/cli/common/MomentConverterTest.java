package io.dsfm.ratis.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MomentConverterTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T18:00:00Z",
                "2030-01-31t18:00z",
                " 2030-01-31 18:00 utc ",
                "2030-01-31 19:00:00.000+01",
                "2030-01-31 19:00:00 +0100",
                "2030/1/31 7:00\u202fPM Europe/Berlin",
                "2030-01-31 13:00 America/New_York",
                "2030-01-31 19:00 CET",
                "2030-01-31 18:53:28+00:53:28",
                "2030-01-31 10:00:00 -0800 PST",
                "2030-1-31T19:0:0.0000000000+1:00",
                "2030-01-31T19:00[Europe/Berlin]",
                "2030-01-31T19:00+01:00[Europe/Berlin]",
                "2030-02-01 UTC+6",
                "2030-01-31 6pm UTC",
                "Thu Jan 31 18:00:00 UTC 2030",
                "Thu, 31 Jan 2030 18:00:00 GMT"
            })
    void readsATimeAsPeopleTypeIt(String text) {
        assertThat(Instant.ofEpochSecond(0, new MomentConverter().convert(text).timestampNanos()))
                .isEqualTo("2030-01-31T18:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T18:00:00",
                "2030-01-31 6:00 pm",
                "2030-01-31",
                "2030-02-30 18:00Z",
                "2030-10-27 02:30 Europe/Berlin",
                "2030-01-31 18:00 IST",
                "2030-01-31 18:00:00+00 BC",
                "2030-01-31 18:00:00.0000000001Z",
                "01/02/2030 18:00Z",
                "9999-01-01 00:00Z",
                "0",
                ""
            })
    void refusesAnAmbiguousOrImpossibleOneWithAnExample(String text) {
        assertThatThrownBy(() -> new MomentConverter().convert(text))
                .hasMessageContainingAll("found '" + text + "'", "such as 2026-12-24T18:00:00Z");
    }
}

package io.dsfm.ratis.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.stored.backup.ByteRate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class ByteRateConverterTest {

    @Test
    void isWrittenAsASize() {
        assertThat(new ByteRateConverter().convert("25MiB")).isEqualTo(new ByteRate(25 << 20));
        assertThat(new ByteRateConverter().convert("0")).isEqualTo(new ByteRate(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "fast", "-1", "1KiB", "25MB", "9999999TiB"})
    void refusesWhatIsNoRate(String text) {
        assertThatThrownBy(() -> new ByteRateConverter().convert(text))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageContaining("'" + text + "'")
                .hasMessageContaining("64KiB");
    }
}

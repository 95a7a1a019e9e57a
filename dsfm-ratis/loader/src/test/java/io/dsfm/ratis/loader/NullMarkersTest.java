package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What words such as NULL mean in a text column. */
final class NullMarkersTest {

    /** Whether an unquoted word in a text column is a marker, if other columns mark missing values as given. */
    private static boolean isMarker(@Nullable String option, String word, String... elsewhere) {
        NullMarkers markers = new NullMarkers(option);
        markers.observeText(new Cell(2, "name", word), /* isQuoted= */ false);
        List.of(elsewhere).forEach(markers::observeUnset);
        markers.decide(/* hasQuotedHeader= */ false);
        return markers.isMarker(word);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NULL", "\\N"})
    void theOptionDecidesAboutASuspectWord(String word) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> isMarker(null, word))
                .withMessageContaining("--null '" + word + "'");
        assertThat(isMarker(word, word)).isTrue();
        assertThat(isMarker("", word)).isFalse();
    }

    @Test
    void nullIsTextIfANumberIsMissingAsAnEmptyCell() {
        assertThat(isMarker(null, "NULL", "")).isFalse();
    }

    @Test
    void anOrdinaryWordIsSuspectOnlyIfAnotherColumnUsesItAsAMarker() {
        assertThat(isMarker(null, "NA")).isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> isMarker(null, "NA", "NA"))
                .withMessageContaining("--null 'NA'");
    }
}

package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lists and objects that PostgreSQL, Python and DuckDB write into a cell. */
final class LiteralsTest {

    private static String json(String text, boolean isList) {
        return Literals.parse(text, isList, style -> {}).toString();
    }

    @Test
    void onlyAnUnquotedNullIsMissingInAPostgresArray() {
        assertThat(json("{1,\"b, c\",NULL,\"NULL\"}", true)).isEqualTo("[\"1\",\"b, c\",null,\"NULL\"]");
        assertThat(json("{}", true)).isEqualTo("[]");
    }

    @Test
    void readsTheObjectsOfPythonAndDuckDb() {
        assertThat(json("{'id': 1, 'tags': ['it\\'s', NULL]}", false))
                .isEqualTo("{\"id\":\"1\",\"tags\":[\"it's\",null]}");
        assertThat(json("{a=1}", false)).isEqualTo("{\"a\":\"1\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "[1", "[1] 2", "['a' 'b']", "{a=1, a=2}", "{a}"})
    void rejectsWhatIsNoCompleteListOrObject(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> json(text, false));
    }
}

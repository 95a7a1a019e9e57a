package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms of bytes that a load accepts. */
final class BytesColumnTest {

    /** Returns the bytes of the column's first cell, in hexadecimal. */
    private static String first(String... cells) {
        BytesColumn column = new BytesColumn();
        for (String text : cells) {
            column.observe(new Cell(2, "data", text));
        }
        column.decide();
        return HexFormat.of().formatHex(Base64.getDecoder().decode(column.read(cells[0])));
    }

    @ParameterizedTest
    @ValueSource(strings = {"AGE=", "\\x0061", "\\x00a", "b'\\x00a'"})
    void readsEachForm(String text) {
        assertThat(first(text)).isEqualTo("0061");
    }

    @Test
    void oneEscapedCellChangesTheReadingOfTheOthers() {
        assertThat(first("\\x0012")).isEqualTo("0012");
        assertThat(first("\\x0012", "a\\x00")).isEqualTo("003132");
        assertThat(first("AAAA")).isEqualTo("000000");
        assertThat(first("AAAA", "a\\x00")).isEqualTo("41414141");
    }

    @Test
    void refusesAColumnThatContradictsItselfOrDecidesNothing() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> first("\\xff", "a\\x00"))
                .withMessageContaining("Base64");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> first("\\x0012", "AAAA"))
                .withMessageContaining("Base64");
    }
}

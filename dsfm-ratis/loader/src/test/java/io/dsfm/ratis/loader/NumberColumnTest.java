package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Int64Value;
import com.google.protobuf.UInt32Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for the decimal mark and for integers. */
final class NumberColumnTest {

    private static Cell cell(String text) {
        return new Cell(2, "amount", text);
    }

    /** Returns a column of fractions after its first reading. */
    private static NumberColumn decided(boolean impliesPoint, String... cells) {
        NumberColumn column = new NumberColumn(null);
        for (String text : cells) {
            column.observe(cell(text), /* isInteger= */ false);
        }
        column.decide(impliesPoint);
        return column;
    }

    @ParameterizedTest
    @ValueSource(strings = {"1234.5", "1,234.5", "1.234,5", "1234,5"})
    void aCellWithOneReadingNeedsNoDecision(String text) {
        assertThat(decided(false, text).read(cell(text))).isEqualTo("1234.5");
    }

    @Test
    void anotherCellShowsTheMarkOfADoubtfulOne() {
        assertThat(decided(false, "1.500", "2.5").read(cell("1.500"))).isEqualTo("1.500");
        assertThat(decided(true, "1.500", "2,5").read(cell("1.500"))).isEqualTo("1500");
        assertThat(decided(false, "1,500", "2.5").read(cell("1,500"))).isEqualTo("1500");
    }

    @Test
    void refusesADoubtfulCellIfNoMarkOrBothAreShown() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decided(false, "1.500", "7"))
                .withMessageContainingAll("line 2", "'1.500'", "--decimal");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decided(true, "1.500", "2.5", "2,5"))
                .withMessageContaining("--decimal");
    }

    @Test
    void theFormatImpliesAPointOnlyForFractions() {
        assertThat(decided(true, "1.500").read(cell("1.500"))).isEqualTo("1.500");

        NumberColumn integers = new NumberColumn(null);
        integers.observe(cell("1.500"), /* isInteger= */ true);
        assertThatIllegalArgumentException().isThrownBy(() -> integers.decide(true));
    }

    @Test
    void aChosenMarkRejectsCellsWithTheOther() {
        NumberColumn column = new NumberColumn(NumberColumn.Decimal.COMMA);

        assertThat(column.read(cell("1,500"))).isEqualTo("1.500");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> column.read(cell("1,234.5")))
                .withMessageContaining("decimal comma");
    }

    @Test
    void anIntegerMayHaveAZeroFractionWhileADoubleIsExact() {
        FieldDescriptor int64 = Int64Value.getDescriptor().findFieldByName("value");

        assertThat(integer(int64, "5.0")).isEqualTo("5");
        assertThat(integer(int64, "9007199254740991.0")).isEqualTo("9007199254740991");
        assertThat(integer(int64, "9007199254740993")).isEqualTo("9007199254740993");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> integer(int64, "9007199254740993.0"))
                .withMessageContaining("lost digits");
        assertThatIllegalArgumentException().isThrownBy(() -> integer(int64, "5.5"));
    }

    @Test
    void anIntegerMustFitItsField() {
        FieldDescriptor int32 = Int32Value.getDescriptor().findFieldByName("value");
        FieldDescriptor uint32 = UInt32Value.getDescriptor().findFieldByName("value");

        assertThat(integer(int32, "-2147483648")).isEqualTo("-2147483648");
        assertThat(integer(uint32, "4294967295")).isEqualTo("4294967295");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> integer(int32, "2147483648"))
                .withMessageEndingWith("from -2147483648 to 2147483647");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> integer(uint32, "-1"))
                .withMessageEndingWith("from 0 to 4294967295");
    }

    private static String integer(FieldDescriptor field, String text) {
        return NumberColumn.integer(field, text, cell(text));
    }
}

package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CsvRowsTest {
    @Test
    void escapesTextThatASpreadsheetWouldConvert() {
        String texts = "=1+1|+49 30|-x|@A1|\tx|\rx| =A1|007|1234567890123456789|1e5|3/4|2026-01-02|MARCH1|1-Sep|TRUE"
                + "|9:30 pm|$5|5%|#N/A|'=1|''007|" + "1e".repeat(100_000) + "1";
        for (String text : texts.split("\\|", -1)) {
            assertThat(CsvRows.escape(text, ',')).isEqualTo("'" + text);
            assertThat(CsvRows.unescape("'" + text, true, ',')).isEqualTo(text);
        }
    }

    @Test
    void leavesOtherTextAlone() {
        for (String text : List.of("", "'", "Zoë", "May", "E12", "12E", "'90s", "a=b", "2026-01-02T03:04:05Z")) {
            assertThat(CsvRows.escape(text, ',')).isEqualTo(text);
            assertThat(CsvRows.unescape(text, true, ',')).isEqualTo(text);
        }
    }

    @Test
    void escapesFormulasThatAnotherSeparatorWouldUncover() {
        String text = "ann;=1+1;x\t@A1\n\"+1;'=2; - b;\t=3";
        String escaped = "ann;'=1+1;x\t'@A1\n'\"+1;''=2; - b;\t'=3";

        assertThat(CsvRows.escape(text, ',')).isEqualTo(escaped);
        assertThat(CsvRows.unescape(escaped, true, ',')).isEqualTo(text);
        assertThat(CsvRows.unescape(escaped, false, ',')).isEqualTo(escaped);
        assertThat(CsvRows.escape("a,=1", ';')).isEqualTo("a,'=1");
        assertThat(CsvRows.escapeJson("[\"a;=1\"]")).isEqualTo("[\"a\\u003b=1\"]");
    }
}

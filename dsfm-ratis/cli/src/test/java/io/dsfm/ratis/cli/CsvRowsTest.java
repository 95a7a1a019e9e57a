package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CsvRowsTest {
    @Test
    void escapesTextThatASpreadsheetWouldConvert() {
        String texts = "=1+1|+49 30|-x|@A1|\tx|\rx| =A1|007|1234567890123456789|1e5|3/4|2026-01-02|MARCH1|1-Sep|TRUE"
                + "|9:30 pm|$5|5%|#N/A|'=1|''007|" + "1e".repeat(100_000) + "1";
        for (String text : texts.split("\\|", -1)) {
            assertThat(CsvRows.escape(text)).isEqualTo("'" + text);
            assertThat(CsvRows.unescape("'" + text)).isEqualTo(text);
        }
    }

    @Test
    void leavesOtherTextAlone() {
        for (String text : List.of("", "'", "Zoë", "May", "E12", "12E", "'90s", "a=b", "2026-01-02T03:04:05Z")) {
            assertThat(CsvRows.escape(text)).isEqualTo(text);
            assertThat(CsvRows.unescape(text)).isEqualTo(text);
        }
    }

    @Test
    void keepsNumbersAndTellsEmptyTextFromNone() throws Exception {
        var out = new StringWriter();

        new CsvRows(out, List.of("a", "b", "c", "d", "e", "f"), Set.of("b"))
                .write(new ObjectMapper().readTree("{\"a\":-5,\"b\":\"-6\",\"c\":\"-7\",\"d\":[1,2],\"e\":\"\"}"));

        assertThat(out).hasToString("\ufeffa,b,c,d,e,f\r\n-5,-6,'-7,\"[1,2]\",\"\",\r\n");
    }
}

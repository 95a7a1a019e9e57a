package io.dsfm.ratis.loader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import org.junit.jupiter.api.Test;

/** Which dialect a file has, and when that is ambiguous. Every file here has a header and two columns. */
final class DialectDetectorTest {

    private static Dialect detect(String text) throws IOException {
        RowFile.Source source = new RowFile.Source() {
            @Override
            public BufferedReader open() {
                return new BufferedReader(new StringReader(text));
            }

            @Override
            public boolean hasByteOrderMark() {
                return false;
            }
        };
        FileHead head = FileHead.of(source);
        return new DialectDetector(source, head, CsvLayout.of(head, 0), 2, cells -> true).detect();
    }

    @Test
    void aNullMarkerBetweenTabsShowsCopy() throws IOException {
        assertThat(detect("id\tname\n1\ta\\tb\n2\t\\N\n")).isEqualTo(Dialect.COPY);
    }

    @Test
    void refusesBackslashesBetweenTabsThatMayAllBeEscapes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> detect("id\tpath\n1\tC:\\new\n"))
                .withMessageContainingAll("line 2", "--dialect copy");
    }

    @Test
    void backslashesAreTextIfOneIsNoEscapeOrTheSeparatorIsAComma() throws IOException {
        assertThat(detect("id\tpath\n1\tC:\\new\n2\tC:\\Users\n")).isEqualTo(Dialect.CSV);
        assertThat(detect("id,path\n1,C:\\new\n")).isEqualTo(Dialect.CSV);
    }

    @Test
    void aRuleOrAFooterShowsPsql() throws IOException {
        assertThat(detect(" id | name \n----+------\n  1 | a\n(1 row)\n")).isEqualTo(Dialect.PSQL);
        assertThat(detect("id|name\n1|a\n(1 row)\n")).isEqualTo(Dialect.PSQL);
    }

    @Test
    void refusesAFewNeedlessQuotesBetweenTabsButNotBetweenCommas() throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> detect("id\tname\n1\t\"a\"\n2\tb\n"))
                .withMessageContainingAll("line 2", "--dialect plain");
        assertThat(detect("id,name\n1,\"a\"\n2,b\n")).isEqualTo(Dialect.CSV);
    }

    @Test
    void aCellThatNeedsItsQuotesExplainsTheNeedlessOnes() throws IOException {
        assertThat(detect("id\tname\n1\t\"a\"\n2\tb\n3\t\"c\td\"\n")).isEqualTo(Dialect.CSV);
    }

    @Test
    void refusesAQuotedCellThatHoldsWholeRows() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> detect("id,name\n1,\"a\n2,b\n3,c\"\n"))
                .withMessageContainingAll("line 2", "whole rows");
    }

    @Test
    void brokenQuotingIsTextOnlyBetweenTabsOrBars() throws IOException {
        assertThat(detect("id|name\n1|\"Bo\" Smith\n2|b\n")).isEqualTo(Dialect.PLAIN);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> detect("id,name\n1,\"Bo\" Smith\n2,b\n"))
                .withMessageContaining("broken quoting");
    }
}

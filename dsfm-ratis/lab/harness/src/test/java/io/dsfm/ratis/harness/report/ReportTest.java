package io.dsfm.ratis.harness.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReportTest {

    private static final String MARKUP = "<i a=\"b\">";

    @Test
    void alignsTableColumns() {
        assertThat(new Table("name", ">count")
                        .row("a", 1)
                        .row("longer", 1_234_567)
                        .text())
                .isEqualTo("name      count\na             1\nlonger  1234567\n");
    }

    @Test
    void omitsSectionsWithoutContent() {
        Report report = new Report("title", "").section("nothing", "note", new Table("a"), new Block.Items(List.of()));

        assertThat(report.text(false)).doesNotContain("nothing");
        assertThat(report.html()).doesNotContain("nothing");
    }

    @Test
    void escapesTextInEveryPartOfAPage() {
        Axis axis = Axis.linear(MARKUP, List.of(1.0)).withFormat(value -> MARKUP);
        List<Series> series = Arrays.stream(Series.Shape.values())
                .map(shape -> new Series(MARKUP, Series.BLUE, shape).add(0, 1))
                .toList();

        String html = new Report(MARKUP, MARKUP)
                .verdict(false, MARKUP)
                .section(Report.Layout.COLLAPSED, MARKUP, MARKUP, Text.link(MARKUP, MARKUP))
                .section(
                        MARKUP,
                        MARKUP,
                        new Table(MARKUP).row(MARKUP),
                        Block.Items.of(Text.Tone.BAD, List.of(MARKUP)),
                        new Block.Tiles(Map.of(MARKUP, MARKUP)),
                        new Block.Shares(Map.of(MARKUP, 1L)),
                        new Plot(MARKUP, axis, axis, series, List.of(new Plot.Marker(0, 1, MARKUP, MARKUP)), true))
                .html();

        assertThat(html).contains("&lt;i a=&quot;b&quot;&gt;").doesNotContain("<i a", "a=\"b");
    }
}

package io.dsfm.ratis.harness.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

final class PlotTest {

    @Test
    void drawsALineAndMarksForEachSeriesAndNamesIt() throws Exception {
        List<Series> series = List.of(
                new Series("a < b", Series.BLUE, Series.Shape.LINE_WITH_MARKS)
                        .add(500, 1)
                        .add(1_000, 20, "high & late", true),
                new Series("other", Series.GREY, Series.Shape.LINE_WITH_MARKS, true).add(500, 3),
                new Series("not there", Series.GREY, Series.Shape.LINE_WITH_MARKS, true).add(500, Double.NaN));
        Document svg = parse(new Plot(
                        "title",
                        Axis.logarithmic("rate", Series.xs(series)),
                        Axis.logarithmic("ms", Series.ys(series)),
                        series)
                .svg());

        assertThat(svg.getElementsByTagName("polyline").getLength()).isEqualTo(2);
        assertThat(svg.getElementsByTagName("circle").getLength()).isEqualTo(3);
        assertThat(svg.getElementsByTagName("circle")
                        .item(1)
                        .getAttributes()
                        .getNamedItem("fill")
                        .getNodeValue())
                .isEqualTo("white");
        assertThat(svg.getElementsByTagName("title").item(1).getTextContent()).isEqualTo("high & late: 1000, 20");
        assertThat(svg.getDocumentElement().getTextContent())
                .contains("title", "rate", "ms", "a < b", "other")
                .doesNotContain("not there");
    }

    private static Document parse(String svg) throws Exception {
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(svg)));
    }
}

package io.dsfm.demo.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class HtmlReportTest {

    @Test
    void holdsThePlots() {
        String html = html(List.of());

        assertThat(html)
                .contains("Latency over time", "Throughput over time", "Latency by percentile", "class=\"bar\"");
        assertThat(html.split("<svg ", -1)).hasSize(1 + 3);
        assertThat(html).contains(">SIGKILL n1</text>").doesNotContain("NaN");
    }

    @Test
    void loadsNothingFromElsewhere() {
        String html = html(List.of());

        assertThat(html).doesNotContainPattern(Pattern.compile("(src|href)\\s*=", Pattern.CASE_INSENSITIVE));
        assertThat(html).doesNotContain("@import", "url(", "fetch(", "XMLHttpRequest");
    }

    @Test
    void showsFindingsAsText() {
        assertThat(html(List.of("</script><b>'\"$1\\%s")))
                .contains("&lt;/script&gt;&lt;b&gt;'&quot;$1\\%s")
                .doesNotContain("</script>");
    }

    private static String html(List<String> findings) {
        return new DemoDocument(SampleReport.of(SampleReport.CLEAN, findings)).html();
    }
}

package io.dsfm.demo.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.report.DemoReport.Checks;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemoDocumentTest {

    @Test
    void showsChecksLatencyTakeoversAndWins() {
        String text = cleanText();

        assertThat(text)
                .contains("✓ lost", "✓ digests", "ladder", "PASSED")
                .containsPattern("SIGKILL +n1 +10.0 s +21 +87 ms");
        assertThat(text).contains("p99.9", "4.2 ms", "▲ SIGKILL n1");
        assertThat(text).containsPattern("n1 +612 of 1,024 MB +44 +1 +320 ms");
        assertThat(text).doesNotContain("✗", "FAILED", "\u001b");
    }

    @Test
    void showsEachPhaseAndTheWholeRun() {
        assertThat(cleanText())
                .containsPattern("cold start +12,500 +1.4 ms")
                .containsPattern("steady state +28,900 +1.1 ms +1.5 ms +2.7 ms")
                .containsPattern("failover +240 +45 ms")
                .containsPattern("recovery +8,360 +1.3 ms")
                .containsPattern("whole load +50,000 .* 4.2 ms +71 ms +88 ms");
        assertThat(new DemoDocument(SampleReport.of(SampleReport.CLEAN, List.of())).html())
                .contains("Latency by phase", "cold start", "p99, steady state", "whole load");
    }

    @Test
    void claimsNoSteadyStateForADrill() {
        DemoDocument drill = new DemoDocument(SampleReport.ofDrill());

        assertThat(List.of(drill.text(false), drill.html()))
                .allSatisfy(shown -> assertThat(shown).contains("4.2 ms").doesNotContain("steady", "cold start"));
    }

    /** The sample's n3 has no instance: it had died. */
    @Test
    void claimsEqualDigestsOnlyOfTheNodesThatToldThem() {
        String text = cleanText();

        assertThat(text).containsPattern("digests +equal  2 instances on 2 nodes, none from n3");
    }

    @Test
    void staysWithinEightyColumns() {
        String text = cleanText();

        assertThat(text.lines()).allMatch(line -> line.length() <= 80);
    }

    @Test
    void raisesTheColumnOfTheTakeoverAboveAllOthers() {
        List<String> lines = cleanText().lines().toList();

        String highest = lines.stream()
                .filter(line -> line.matches(".*[▁▂▃▄▅▆▇█].*"))
                .findFirst()
                .orElseThrow();
        String marks =
                lines.stream().filter(line -> line.contains("▲")).findFirst().orElseThrow();
        assertThat(highest.strip().replaceAll("[^▁▂▃▄▅▆▇█]", "")).hasSize(1);
        assertThat(highest.indexOf(highest.replaceAll("[^▁▂▃▄▅▆▇█]", "")))
                .isBetween(marks.indexOf('▲') - 1, marks.indexOf('▲') + 1);
    }

    @Test
    void tellsWhatIsWrong() {
        String text = new DemoDocument(SampleReport.of(
                        new Checks(50_000, 49_999, 1, 0, 0, 0, 0, 0, true), List.of("no result: request=7")))
                .text(true);

        assertThat(text).contains("✗ lost", "no result: request=7", "FAILED", "\u001b[1;31m");
    }

    private static String cleanText() {
        return new DemoDocument(SampleReport.of(SampleReport.CLEAN, List.of())).text(false);
    }
}

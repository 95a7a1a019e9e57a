package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each fault fires its alert, each alert has a runbook, and rules and dashboard ask for metrics that there are. */
@Tag("slow")
final class AlertRulesTest {

    private static final Path HOME = Path.of("../..");
    private static final Path FOLDER = HOME.resolve("docker/monitoring");
    private static final Pattern METRIC = Pattern.compile("\\b(?:dsfm|jvm|process|ratis)_[a-z_]+\\b");
    private static final Pattern RUNBOOK = Pattern.compile("(?m)^ {10}runbook_url: (docs/\\S+\\.md)#(\\S+)$");
    private static final Pattern SUFFIX = Pattern.compile("_(bucket|count|sum)$");

    @Test
    void eachFaultFiresItsAlertAndNothingElseDoes() throws Exception {
        assumeTrue(Programs.find("promtool").isPresent(), "no promtool on the PATH");
        Process process = new ProcessBuilder("promtool", "test", "rules", "alerts-test.yaml")
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isZero();
    }

    @Test
    void everyAlertLinksToASectionOfTheDocs() throws IOException {
        List<String> rules =
                List.of(Files.readString(FOLDER.resolve("alerts.yaml")).split("- alert: ", -1));

        assertThat(rules.subList(1, rules.size())).hasSizeGreaterThan(10).allSatisfy(rule -> {
            Matcher link = RUNBOOK.matcher(rule);
            assertThat(link.find()).as("has a runbook_url").isTrue();
            assertThat(anchors(HOME.resolve(link.group(1)))).contains(link.group(2));
        });
    }

    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.matches("#+ .*"))
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9 -]", "")
                        .strip()
                        .replace(' ', '-'))
                .toList();
    }

    @Test
    void rulesAndDashboardUseMetricsThatThereAre() throws IOException {
        String page = Files.readString(HOME.resolve("docs/reference/metrics.md"));
        String dashboard = Files.readString(FOLDER.resolve("dashboard.json"));

        assertThat(new ObjectMapper().readTree(dashboard).path("panels").size()).isGreaterThan(10);
        for (String text : List.of(dashboard, Files.readString(FOLDER.resolve("alerts.yaml")))) {
            assertThat(METRIC.matcher(text)
                            .results()
                            .map(name -> SUFFIX.matcher(name.group()).replaceAll("")))
                    .hasSizeGreaterThan(5)
                    .allSatisfy(name -> assertThat(page).contains("| `" + name + "` |"));
        }
    }
}

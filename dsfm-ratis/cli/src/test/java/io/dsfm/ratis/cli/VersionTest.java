package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.node.DsfmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The files that must spell DSFM's version agree with the root POM. */
final class VersionTest {

    private static final Path HOME = Path.of("../..");
    private static final Pattern REVISION = Pattern.compile("<revision>(.*)</revision>");
    /** In the name of a released file, or in a dependency. */
    private static final Pattern MENTION =
            Pattern.compile("(?:\\bdsfm-|<artifactId>dsfm-[a-z0-9-]+</artifactId>\\s*<version>)(\\d+\\.\\d+\\.\\d+)");

    @Test
    void theChartHasTheVersion() throws IOException {
        assertThat(Files.readAllLines(HOME.resolve("docker/chart/Chart.yaml")))
                .contains("version: " + version(), "appVersion: " + version());
    }

    @Test
    void theBuildGivesTheNodeItsVersion() throws IOException {
        assertThat(DsfmNode.class.getResourceAsStream("version.txt")).hasContent(version());
    }

    @Test
    void theManualNamesNoOtherVersion() throws IOException {
        String version = version();
        List<String> mentions = new ArrayList<>();
        for (Path page : pages()) {
            MENTION.matcher(Files.readString(page))
                    .results()
                    .forEach(mention -> mentions.add(HOME.relativize(page) + ": " + mention.group(1)));
        }

        assertThat(mentions).isNotEmpty().allMatch(mention -> mention.endsWith(": " + version), "is " + version);
    }

    /** All but the page about earlier versions. */
    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(HOME.resolve("docs"))) {
            return Stream.concat(docs, Stream.of(HOME.resolve("README.md")))
                    .filter(file -> file.toString().endsWith(".md") && !file.endsWith("upgrading-dsfm.md"))
                    .toList();
        }
    }

    private static String version() throws IOException {
        return REVISION.matcher(Files.readString(HOME.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}

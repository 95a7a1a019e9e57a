package io.dsfm.ratis.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The feature levels, and their page in the docs. */
final class FeatureLevelTest {

    private static final Path PAGE = Path.of("../../docs/reference/feature-levels.md");

    /** What each released version declares. Add a version here when it is released. */
    private static final List<Map.Entry<String, Integer>> RELEASED =
            List.of(Map.entry("1.0.0", 7), Map.entry("1.1.0", 8), Map.entry("1.2.0", 9), Map.entry("1.3.0", 10));

    @Test
    void numbersAreConsecutiveAndEndWithTheLatest() {
        assertThat(FeatureLevel.values())
                .extracting(FeatureLevel::number)
                .containsExactly(-1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
        assertThat(FeatureLevel.values()).endsWith(FeatureLevel.LATEST);
    }

    @Test
    void aNewerNodeSupportsAllKnownFeatures() {
        assertThat(FeatureLevel.of(FeatureLevel.LATEST.number() + 1)).isEqualTo(FeatureLevel.LATEST);
    }

    @Test
    void thePageHasEachFeatureLevelWithItsFirstRelease() throws IOException {
        List<String> rows = Files.readAllLines(PAGE).stream()
                .filter(line -> line.matches("\\| -?\\d+ \\|.*"))
                .toList();

        assertThat(rows)
                .zipSatisfy(
                        List.of(FeatureLevel.values()),
                        (row, level) -> assertThat(row)
                                .startsWith("| " + level.number() + " | `" + level + "` |")
                                .endsWith("| " + firstRelease(level) + " |"));
    }

    @Test
    void thePageHasEachRequirementInTheWordsOfItsRefusal() throws IOException {
        List<String> page = Files.readAllLines(PAGE);

        for (FeatureRequirement requirement : EnumSet.complementOf(EnumSet.of(FeatureRequirement.NONE))) {
            String refusal = requirement.refusal("n1", FeatureLevel.LEGACY);
            String cause = refusal.replaceAll(".*; the group (.*), so .*", "$1");
            String harm = refusal.contains("cannot read")
                    ? "stop"
                    : refusal.replaceAll(".* level would (.*)\\. Upgrade.*", "$1");
            assertThat(page).contains("| " + cause + " | " + requirement.level().number() + " | " + harm + " |");
        }
    }

    private static String firstRelease(FeatureLevel level) {
        return RELEASED.stream()
                .filter(release -> release.getValue() >= level.number())
                .map(release -> "`" + release.getKey() + "`")
                .findFirst()
                .orElse("none yet");
    }
}

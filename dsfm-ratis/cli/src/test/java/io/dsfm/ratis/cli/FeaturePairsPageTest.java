package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of feature pairs is complete, and names only tests that exist. */
final class FeaturePairsPageTest {

    private static final Path PAGE = Path.of("../../docs/internals/feature-pairs.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| ([a-z ]+) \\| ([a-z ]+) \\| `\\w+#\\w+`");
    private static final Pattern TEST = Pattern.compile("`(\\w+)#(\\w+)`");

    @Test
    void everyPairHasOneRowWithATest() throws IOException {
        List<Set<String>> pairs = ROW.matcher(Files.readString(PAGE))
                .results()
                .map(row -> Set.of(row.group(1), row.group(2)))
                .toList();
        int features = (int) pairs.stream().flatMap(Set::stream).distinct().count();

        assertThat(features).isGreaterThanOrEqualTo(10);
        assertThat(pairs).doesNotHaveDuplicates().hasSize(features * (features - 1) / 2);
    }

    @Test
    void everyNamedTestExists() throws IOException {
        Map<String, Path> sources = new HashMap<>();
        addSources(Path.of(".."), sources);

        for (MatchResult test : TEST.matcher(Files.readString(PAGE)).results().toList()) {
            assertThat(sources.get(test.group(1) + ".java"))
                    .as(test.group())
                    .isNotNull()
                    .content(StandardCharsets.UTF_8)
                    .contains("void " + test.group(2) + "(");
        }
    }

    /** Skips build output, which other modules change meanwhile. */
    private static void addSources(Path directory, Map<String, Path> sources) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".java")) {
                    sources.put(name, file);
                } else if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) && !name.equals("target")) {
                    addSources(file, sources);
                }
            }
        }
    }
}

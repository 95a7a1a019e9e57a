package io.dsfm.ratis.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archiver.Archiver;
import io.dsfm.ratis.stored.archiver.RestoreTester;
import io.dsfm.ratis.stored.archiver.SnapshotPolicy;
import io.dsfm.ratis.stored.backup.ByteRate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchivePagesTest {

    @Test
    void theReferenceHasEveryMetricAndNoOther(@TempDir Path directory) throws Exception {
        Archive archive = Archive.open(directory.toString());
        Duration day = Duration.ofDays(1);
        RestoreTester tester = new RestoreTester(archive, day, new RestoreTester.Program(List.of(), Map.of()), "");
        SnapshotPolicy policy = new SnapshotPolicy(day, null, ByteRate.UNLIMITED, false);
        Archiver idle =
                new Archiver(archive, new NodeConnector(List.of(), "group", null), List.of(), "", policy, tester);

        String served = new ArchivePages(archive, idle, tester).metrics();

        String reference = Files.readString(Path.of("../../docs/reference/metrics.md"));
        assertThat(namesAndTypes("# TYPE (\\w+) (\\w+)", served))
                .isNotEmpty()
                .isEqualTo(namesAndTypes("`(dsfm_archive_\\w+)` \\| (\\w+)", reference));
    }

    private static List<String> namesAndTypes(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1) + " " + match.group(2))
                .toList();
    }
}

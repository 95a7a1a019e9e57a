package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SkipFileTest {

    private static final String STORED = """
            skip term=1 index=5 position=3 sequence=2
            hold term=2 index=9 position=6 sequence=4
            checksum=328f5f1f
            """;

    @Test
    void theFormatIsFixedAndDamageIsFound(@TempDir Path group) throws Exception {
        Path file = Files.writeString(group.resolve("skipped-inputs"), STORED);

        Skips skips = SkipFile.read(group);
        EarlierVotes votes = EarlierVotes.read(group);
        SkipFile.write(group, skips);

        assertThat(skips.all()).containsExactly(new Skip(1, 5, 3, 2, SkipKind.SKIP));
        assertThat(votes.blocked().all()).containsExactly(new Skip(2, 9, 6, 4, SkipKind.SKIP));
        assertThat(file).content().startsWith("skip term=1 index=5 position=3 sequence=2\nchecksum=");
        Files.writeString(file, STORED.replace("hold", "skip"));
        assertThatThrownBy(() -> SkipFile.read(group)).isInstanceOf(DamagedDataException.class);
    }
}

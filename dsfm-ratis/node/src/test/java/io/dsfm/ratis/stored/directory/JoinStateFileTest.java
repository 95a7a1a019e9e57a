package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node's data say of its part in the group. */
final class JoinStateFileTest {

    private static final JoinState NEW = new JoinState(JoinStatus.FULL, 7, 9, Set.of(), new EntryId(3, 1_200));

    @TempDir
    private Path directory;

    @Test
    void aNewNodeKnowsAfterARestartWhereTheLeadersLogEndedWhenItWasLetIn() throws Exception {
        JoinStateFile.write(directory, NEW);

        assertThat(JoinStateFile.read(directory)).isEqualTo(NEW);
    }

    @Test
    void dataOfAMemberAreThoseOfEarlierVersions() throws Exception {
        JoinStateFile.write(directory, NEW.added());

        assertThat(Files.readAllLines(directory.resolve("membership")).stream().filter(line -> !line.startsWith("#")))
                .containsExactly("standing=full", "life=0000000000000007", "identity=0000000000000009", "founders=");
        assertThat(JoinStateFile.read(directory)).isEqualTo(NEW.added());
    }

    @Test
    void whatIsDamagedIsNamed() throws Exception {
        JoinStateFile.write(directory, NEW);
        Path file = directory.resolve("membership");
        Files.writeString(file, Files.readString(file).replace("3/1200", "3"));

        assertThatThrownBy(() -> JoinStateFile.read(directory))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a wrong checksum");

        Files.writeString(file, Files.readString(file).replaceAll("(?m)^#.*\n", "")); // as before there was a checksum
        assertThatThrownBy(() -> JoinStateFile.read(directory))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("found 'let-in=3', accepted: let-in=TERM/INDEX");
    }
}

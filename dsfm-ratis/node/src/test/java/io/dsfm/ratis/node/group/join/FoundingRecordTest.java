package io.dsfm.ratis.node.group.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.Claim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node a has the first record, and node b of another group has the second. */
final class FoundingRecordTest {

    @Test
    void aGroupThatHasIncludedTheNodeWinsWhateverTheClocksSay() {
        FoundingRecord established = new FoundingRecord(2_000, Set.of("b"));
        FoundingRecord mistaken = new FoundingRecord(1_000, Set.of());

        assertThat(mistaken.yieldsTo("a", claim(established, "b"))).isTrue();
        assertThat(established.yieldsTo("b", claim(mistaken, "a"))).isFalse();
    }

    @Test
    void ofTwoGroupsThatHaveNeverMetTheOlderWins() {
        FoundingRecord older = new FoundingRecord(1_000, Set.of());
        FoundingRecord newer = new FoundingRecord(2_000, Set.of());

        assertThat(newer.yieldsTo("a", claim(older, "b"))).isTrue();
        assertThat(older.yieldsTo("b", claim(newer, "a"))).isFalse();
    }

    @Test
    void neitherRestoredDataNorAGroupThatKnowsTheStaleNodeGivesWay() {
        for (FoundingRecord own : List.of(FoundingRecord.NONE, new FoundingRecord(2_000, Set.of("b")))) {
            assertThat(own.yieldsTo("b", new Claim(Claim.ESTABLISHED, true))).isFalse();
        }
    }

    @Test
    void survivesARestartAndCountsAsNoneIfDamaged(@TempDir Path directory) throws IOException {
        FoundingRecord written = new FoundingRecord(1_000, Set.of()).with(Set.of("b", "c"));
        written.write(directory);
        assertThat(FoundingRecord.read(directory)).isEqualTo(written);

        Path file = directory.resolve("founded");
        Files.writeString(file, Files.readString(file).replace("\nb\n", "\nf\n"));
        assertThat(FoundingRecord.read(directory)).isEqualTo(FoundingRecord.NONE);

        Files.writeString(file, "# Written by version 1.1.\n1000\nb\nc\n");
        assertThat(FoundingRecord.read(directory)).isEqualTo(written);

        Files.writeString(file, "#\nnonsense\n");
        assertThat(FoundingRecord.read(directory)).isEqualTo(FoundingRecord.NONE);
    }

    private static Claim claim(FoundingRecord sender, String node) {
        return new Claim(sender.sinceMillis(node), true);
    }
}

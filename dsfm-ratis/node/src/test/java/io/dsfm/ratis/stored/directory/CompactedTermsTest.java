package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactedTermsTest {

    /** The term of each entry. A term's first entry has no inputs. */
    private static final long[] TERMS = {1, 1, 1, 1, 2, 3, 3, 3, 3, 3, 4, 4};

    @TempDir
    private Path directory;

    @Test
    void knowsItsOwnEntriesAfterARestart() {
        open().record(new Log(0), 2);
        open().record(new Log(0), 7);
        open().record(new Log(8), 11);

        for (long index : new long[] {1, 2, 3, 6, 7, 8, 9, 11}) {
            assertThat(contradicts(
                            EntryMark.of(TERMS[(int) index], index, entry(index).bytes())))
                    .as("index %d", index)
                    .isFalse();
        }
    }

    @Test
    void contradictsTheEntriesOfAnotherHistory() {
        open().record(new Log(0), 11);

        assertThat(contradicts(new EntryMark(8, 2, 108, 1))).as("another term").isTrue();
        assertThat(contradicts(new EntryMark(4, 1, 104, 1))).as("a longer term").isTrue();
        assertThat(contradicts(new EntryMark(8, 3, 105, 1)))
                .as("an earlier use of the term")
                .isTrue();
        assertThat(contradicts(new EntryMark(6, 3, 106, 1)))
                .as("another first entry")
                .isTrue();
    }

    @Test
    void claimsNothingAboutEntriesThatItMissedOrFromADamagedFile() throws IOException {
        open().record(new Log(0), 2);
        open().record(new Log(8), 9);

        assertThat(open().at(3)).isEmpty();
        assertThat(open().at(7)).isEmpty();
        assertThat(open().at(8)).isPresent();
        Files.writeString(directory.resolve("compacted-terms"), "damaged");
        assertThat(open().at(8)).isEmpty();
    }

    private boolean contradicts(EntryMark entry) {
        return open().at(entry.index()).orElseThrow().contradicts(entry);
    }

    private CompactedTerms open() {
        return new CompactedTerms(new RaftDirectory(directory));
    }

    private static InputBatch entry(long index) {
        return InputBatch.of(TERMS[(int) index], index, 100 + index, List.of(new Input.FireTimers(4)), new byte[0]);
    }

    private record Log(long startIndex) implements LogReader {
        @Override
        public InputBatch read(long index) {
            return entry(index);
        }

        @Override
        public long termAt(long index) {
            return TERMS[(int) index];
        }

        @Override
        public long termOfInputsAt(long index) {
            return index > 0 && termAt(index - 1) == termAt(index) ? termAt(index) : UncommittedTail.NO_TERM;
        }

        @Override
        public long lastIndex() {
            return TERMS.length - 1L;
        }

        @Override
        public long committedIndex() {
            return lastIndex();
        }
    }
}

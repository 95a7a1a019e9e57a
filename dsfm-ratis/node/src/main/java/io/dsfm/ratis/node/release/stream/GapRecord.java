package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.stored.results.Gap;
import io.dsfm.ratis.stored.results.ResultFile;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries open gaps across a restart. A start reads only the newest result file, so the log could otherwise be compacted before a
 * gap is found. While a gap is open, a file records where the results should begin, and makes the next start search all files.
 * A second file lists the lost gaps, which every run finds again.
 *
 * <p>Threading: the stream thread.
 */
final class GapRecord {

    private static final Logger LOG = LoggerFactory.getLogger(GapRecord.class);
    private static final int GAP_BYTES = 2 * Long.BYTES;
    private static final long NO_FILE = 0;
    private static final long NO_SEARCH = Long.MAX_VALUE;

    private final Path directory;
    private final ResultStore store;

    /** The sequence in the file. */
    private long recordedFirst = NO_FILE;

    /** The first sequence of the last result file that was searched. */
    private long searchedThrough = NO_SEARCH;

    GapRecord(Path directory, ResultStore store) {
        this.directory = directory;
        this.store = store;
    }

    /** Starts the search if the previous run has left a gap. */
    void load() {
        Path file = SmallFile.OPEN_GAPS.in(directory);
        if (!Files.exists(file)) {
            return;
        }

        searchedThrough = 0;
        try {
            recordedFirst = Math.max(1, ByteBuffer.wrap(Reread.allBytes(file)).getLong());
        } catch (IOException | BufferUnderflowException e) {
            recordedFirst = Long.MAX_VALUE; // only a gap before the first file goes unnoticed
        }
    }

    boolean isSearching() {
        return searchedThrough != NO_SEARCH;
    }

    /** Reads one file at a time, so that new results and subscribers do not wait. Returns whether it has done any work. */
    boolean searchNextFile() {
        if (!isSearching() || store.isFailed()) {
            return false;
        }
        if (searchedThrough == 0) {
            store.expectFrom(recordedFirst);
        }

        Optional<ResultFile> next = store.files().stream()
                .filter(each -> each.firstSequence() > searchedThrough)
                .findFirst();
        searchedThrough = next.map(ResultFile::firstSequence).orElse(NO_SEARCH);
        next.ifPresent(store::check);
        return true;
    }

    /** Records a gap as lost, and returns false if an earlier run has done so. A disk error only repeats the report. */
    boolean recordLost(Gap gap) {
        List<Gap> lost = readLost();
        if (lost.contains(gap)) {
            return false;
        }

        lost.removeIf(each -> each.last() < store.oldest());
        lost.add(gap);
        ByteBuffer stored = ByteBuffer.allocate(lost.size() * GAP_BYTES);
        lost.forEach(each -> stored.putLong(each.first()).putLong(each.last()));
        try {
            SmallFile.LOST_GAPS.write(directory, stored.array());
        } catch (IOException e) {
            LOG.debug("cannot record a lost gap: {}", e.toString());
        }
        return true;
    }

    private List<Gap> readLost() {
        List<Gap> lost = new ArrayList<>();
        ByteBuffer stored = ByteBuffer.wrap(SmallFile.LOST_GAPS.readBytesOrIgnore(directory));
        while (stored.remaining() >= GAP_BYTES) {
            lost.add(new Gap(stored.getLong(), stored.getLong()));
        }
        return lost;
    }

    /** A failure is not retried, because the scrubber finds the gap too. */
    void record(boolean hasOpenGaps) {
        long first = hasOpenGaps ? store.oldest() : NO_FILE;
        if (first == recordedFirst || isSearching() || store.isFailed()) {
            return;
        }

        recordedFirst = first;
        try {
            if (hasOpenGaps) {
                SmallFile.OPEN_GAPS.write(
                        directory,
                        ByteBuffer.allocate(Long.BYTES).putLong(first).array());
            } else {
                SmallFile.OPEN_GAPS.delete(directory);
            }
        } catch (IOException e) {
            LOG.debug("cannot record whether results are missing: {}", e.toString());
        }
    }
}

package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which terms the compacted log had, and how each began, so that the node can still tell whether an old entry is
 * from its history. Histories part at an election, because a restore, a forced recovery and a reverted disk all need one.
 *
 * <p>The record may have holes: it lacks entries that version 1.0 compacted, or that this node received in a snapshot.
 *
 * <p>Threading: any thread that may block.
 */
public final class CompactedTerms {

    private static final Logger LOG = LoggerFactory.getLogger(CompactedTerms.class);
    private static final int SPANS_MAX = 4_096;

    private final Path directory;

    /** In the order of the log. */
    private final List<Span> spans = new ArrayList<>();

    /**
     * An inclusive range of entries, whose inputs are all from one term.
     *
     * @param first the first entry with inputs
     */
    public record Span(long fromIndex, long throughIndex, EntryMark first) {

        /** Whether an entry with inputs, whose index is in this range, is from another history. */
        public boolean contradicts(EntryMark entry) {
            if (entry.index() == first.index()) {
                return entry.term() != first.term()
                        || (entry.digest() != EntryMark.UNKNOWN && entry.digest() != first.digest());
            }
            // A reverted disk uses a term again, but later. A leader's time never decreases.
            boolean isOlder = entry.timestampNanos() != 0 && entry.timestampNanos() < first.timestampNanos();
            return entry.term() != first.term() || entry.index() < first.index() || isOlder;
        }

        private String line() {
            return fromIndex + " " + throughIndex + " " + first.index() + " " + first.term() + " "
                    + first.timestampNanos() + " " + first.digest() + "\n";
        }

        private static Span parse(String line) {
            long[] fields =
                    Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
            return new Span(fields[0], fields[1], new EntryMark(fields[2], fields[3], fields[4], fields[5]));
        }
    }

    /** Reads the record. It is stored beside the log, so that it is deleted with the log. */
    public CompactedTerms(RaftDirectory group) {
        directory = group.path();
        SmallFile.COMPACTED_TERMS
                .readOrIgnore(directory)
                .lines()
                .map(Span::parse)
                .forEach(spans::add);
    }

    /** Returns the range that includes an index, if it is recorded. */
    public synchronized Optional<Span> at(long index) {
        return spans.stream()
                .filter(span -> span.fromIndex <= index && index <= span.throughIndex)
                .findFirst();
    }

    /** Records committed entries that are about to be purged. It does not fail, because a full disk needs the purge. */
    public synchronized void record(LogReader log, long throughIndex) {
        long recordedIndex = lastIndex();
        try {
            if (log.startIndex() >= 0) {
                scan(log, Math.max(log.startIndex(), recordedIndex + 1), Math.min(throughIndex, log.lastIndex()));
            }
            if (lastIndex() > recordedIndex) {
                SmallFile.COMPACTED_TERMS.write(
                        directory, spans.stream().map(Span::line).collect(Collectors.joining()));
            }
        } catch (IOException | IllegalStateException e) { // the log of a removed member is closed
            LOG.warn("cannot record the terms of the compacted log: directory={}, {}", directory, e.toString());
        }
    }

    private long lastIndex() {
        return spans.isEmpty() ? -1 : spans.get(spans.size() - 1).throughIndex;
    }

    /** Reads from the disk only at the start of a term. */
    private void scan(LogReader log, long startIndex, long throughIndex) throws IOException {
        long index = startIndex;
        while (index <= throughIndex) {
            long term = log.termAt(index);
            if (term == UncommittedTail.NO_TERM) {
                return; // a leader's snapshot has replaced the log
            }
            Span last = spans.isEmpty() ? null : spans.get(spans.size() - 1);
            if (last != null && last.first.term() == term) {
                index = endOfTerm(log, term, index, throughIndex);
                spans.set(spans.size() - 1, new Span(last.fromIndex, index, last.first));
            } else if (log.termOfInputsAt(index) == term) {
                InputBatch entry = log.read(index);
                if (entry == null) {
                    return;
                }
                add(new Span(Math.max(startIndex, lastIndex() + 1), index, EntryMark.of(term, index, entry.bytes())));
            }
            index++;
        }
    }

    private void add(Span span) {
        if (spans.size() >= SPANS_MAX) {
            spans.remove(0);
        }
        spans.add(span);
    }

    /** Finds a term's last entry in a range that starts in that term. */
    private static long endOfTerm(LogReader log, long term, long fromIndex, long throughIndex) {
        long low = fromIndex;
        long high = throughIndex;
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (log.termAt(middle) == term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}

package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.config.DamagedDataException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading every segment in a log directory of a stopped node.
 *
 * @param flaws the damaged segments and the gaps, in the order of the log
 * @param tornWrite the torn write that a crash left at the end, or null
 * @param lastIndex the index of the last complete entry; -1 if there is none
 * @param lastTerm the term of that entry; 0 if there is none
 */
public record SegmentSurvey(List<Flaw> flaws, @Nullable TornWrite tornWrite, long lastIndex, long lastTerm) {

    /**
     * Damage in a segment, or a gap before it.
     *
     * @param index the first entry that cannot be read; after a gap, {@link Long#MAX_VALUE}
     */
    public record Flaw(SegmentName segment, long index, String text) {}

    /** Describes each damaged or missing file. */
    public List<String> damage() {
        return flaws.stream().map(Flaw::text).toList();
    }

    /**
     * An incomplete write at the end of a segment.
     *
     * @param keptBytes the segment's length up to the incomplete entry
     * @param index the first incomplete entry
     * @param lastIndex the last complete entry after it, or {@code index} if there is none
     * @param isOutOfOrder whether complete entries follow the incomplete one, which happens because a disk may write
     *     sectors in any order
     */
    public record TornWrite(Path file, long keptBytes, long index, long lastIndex, boolean isOutOfOrder) {}

    /**
     * Reads all segments in a directory.
     *
     * @param coveredThrough the last index that a snapshot covers, up to which entries may be missing; -1 for none
     * @throws IOException if the directory cannot be read
     */
    public static SegmentSurvey of(Path directory, long coveredThrough) throws IOException {
        return of(directory, coveredThrough, -1);
    }

    /** Like {@link #of(Path, long)}, but accepts a {@link SegmentOutline} of the segments that end at or before {@code skimmedThrough}. */
    public static SegmentSurvey of(Path directory, long coveredThrough, long skimmedThrough) throws IOException {
        SortedMap<Long, SegmentName> segments = new TreeMap<>();
        SegmentName.in(directory).forEach(name -> segments.put(name.firstIndex(), name));
        return new Surveyor(coveredThrough, skimmedThrough).read(segments.values());
    }

    /** Reads one segment, or returns empty if the file is not named like one. */
    public static Optional<SegmentSurvey> ofOne(Path file) throws IOException {
        Optional<SegmentName> name = SegmentName.of(file);
        return name.isEmpty()
                ? Optional.empty()
                : Optional.of(new Surveyor(Long.MAX_VALUE, -1).read(List.of(name.get())));
    }

    /** Opens one segment at a time, since there may be more than the file descriptor limit. */
    private static final class Surveyor {
        private final long coveredThrough;
        private final long skimmedThrough;
        private final List<Flaw> flaws = new ArrayList<>();
        private @Nullable TornWrite tornWrite;
        private long lastIndex = -1;
        private long lastTerm;

        Surveyor(long coveredThrough, long skimmedThrough) {
            this.skimmedThrough = skimmedThrough;
            this.coveredThrough = coveredThrough;
        }

        SegmentSurvey read(Collection<SegmentName> segments) throws IOException {
            long next = 0;
            for (SegmentName name : segments) {
                if (name.firstIndex() > next && name.firstIndex() - 1 > coveredThrough) {
                    String text = "entries " + next + " to " + (name.firstIndex() - 1) + " are missing before ";
                    flaws.add(new Flaw(name, Long.MAX_VALUE, text + name.path()));
                }
                SegmentOutline outline = name.endIndex() <= skimmedThrough ? SegmentOutline.tryRead(name) : null;
                if (outline == null) {
                    try (SegmentFile segment = new SegmentFile(name)) {
                        read(segment);
                    }
                } else {
                    lastIndex = name.endIndex();
                    lastTerm = outline.term();
                }
                next = name.isOpen() ? lastIndex + 1 : name.endIndex() + 1;
            }
            return new SegmentSurvey(List.copyOf(flaws), tornWrite, lastIndex, lastTerm);
        }

        private void read(SegmentFile segment) {
            try {
                if (segment.name().isOpen()) {
                    tornWrite = segment.readAfterCrash(this::onEntry).orElse(null);
                } else {
                    segment.read(this::onEntry);
                }
            } catch (DamagedSegmentException e) {
                onDamage(segment.name(), e.found());
            } catch (IOException | DamagedDataException e) {
                onDamage(segment.name(), "unreadable: " + e.getMessage());
            }
        }

        private void onDamage(SegmentName name, String found) {
            flaws.add(new Flaw(name, Math.max(lastIndex + 1, name.firstIndex()), name.path() + " (" + found + ")"));
        }

        private boolean onEntry(StoredEntry entry) {
            lastIndex = entry.index();
            lastTerm = entry.term();
            return true;
        }
    }
}

package io.dsfm.ratis.stored.verify;

import io.dsfm.ratis.stored.archive.ArchivedSnapshot;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A part of an archive's history, to any moment of which a restore has all that it needs.
 *
 * @param end the last moment, inclusive. If it is before the snapshot's time, only the snapshot's sequence can be restored
 * @param ownVersions the configured versions whose jars the archive never had, so that the operator must supply them
 * @param isUnlinked whether some chunks do not name their predecessor, so that only a replay shows that they continue it
 */
public record RestorableRange(ArchivedSnapshot start, Instant end, Set<Integer> ownVersions, boolean isUnlinked) {

    public RestorableRange {
        ownVersions = Set.copyOf(ownVersions);
    }

    /** Appends the range that starts where this one ends. */
    RestorableRange then(RestorableRange next) {
        Set<Integer> versions = new TreeSet<>(ownVersions);
        versions.addAll(next.ownVersions);
        return new RestorableRange(
                start, next.end.isAfter(end) ? next.end : end, versions, isUnlinked || next.isUnlinked);
    }

    @Override
    public String toString() {
        boolean hasLog = !end.isBefore(Instant.ofEpochSecond(0, start.timestampNanos()));
        String versions = ownVersions.stream().sorted().map(String::valueOf).collect(Collectors.joining(" and "));
        StringBuilder text = new StringBuilder(hasLog ? "from " + start + " to " + end : "only " + start);
        if (!versions.isEmpty()) {
            text.append("; you must supply a build of version " + versions + ", which is not archived");
        }
        if (isUnlinked) {
            text.append("; an older DSFM wrote part of it, so only --replay proves that it is one history");
        }
        return text.toString();
    }
}

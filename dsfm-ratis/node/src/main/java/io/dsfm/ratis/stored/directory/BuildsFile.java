package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DamagedDataException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records the builds that a node runs, and the snapshot from which each has executed the log.
 *
 * <p>A build that replaces another of the same version is checked only against the log after the newest snapshot. No single
 * build may be able to execute the log from an earlier snapshot to its end, so a backup must not start there.
 *
 * <p>Threading: the starting thread writes the file. Any thread may read it.
 */
public final class BuildsFile {
    private static final String FILE = "builds";
    private static final String REMEDY = "restart the node, which writes the file again";

    private record Line(int version, long build, long snapshotIndex) {
        static Line parse(String text) {
            String[] fields = text.split(" ", -1);
            return new Line(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
        }

        String text() {
            return version + " " + build + " " + snapshotIndex + "\n";
        }
    }

    private BuildsFile() {}

    /**
     * Records the builds of a starting node.
     *
     * @param builds the identities of the configured builds, by version
     * @param version that of the newest snapshot
     * @param hasJarChanged whether that version's jar is known to have changed, for data from before this file existed
     */
    public static void update(
            Path directory, Map<Integer, Set<Long>> builds, int version, long snapshotIndex, boolean hasJarChanged)
            throws IOException {
        List<Line> earlier;
        boolean replacesAnother;
        try {
            earlier = read(directory);
            replacesAnother = hasJarChanged || earlier.stream().anyMatch(line -> line.version() == version);
        } catch (DamagedDataException e) {
            earlier = List.of();
            replacesAnother = true;
        }
        List<Line> lines = new ArrayList<>(earlier);
        lines.removeIf(line -> builds.containsKey(line.version())
                && !builds.get(line.version()).contains(line.build()));
        for (Map.Entry<Integer, Set<Long>> each : builds.entrySet()) {
            long fromIndex = each.getKey() == version && replacesAnother ? Math.max(0, snapshotIndex) : 0;
            for (long build : each.getValue()) {
                if (lines.stream().noneMatch(line -> line.version() == each.getKey() && line.build() == build)) {
                    lines.add(new Line(each.getKey(), build, fromIndex));
                }
            }
        }
        if (!lines.equals(earlier)) {
            CheckedText.write(directory, FILE, lines.stream().map(Line::text).collect(Collectors.joining()));
        }
    }

    /** Returns the index of the oldest snapshot after which one build of each version has executed all; 0 for the whole log. */
    public static long reproducedAfter(Path directory) throws IOException {
        try {
            Map<Integer, Long> byVersion =
                    read(directory).stream().collect(Collectors.toMap(Line::version, Line::snapshotIndex, Math::min));
            return byVersion.values().stream().reduce(0L, Math::max);
        } catch (DamagedDataException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static List<Line> read(Path directory) throws IOException, DamagedDataException {
        return CheckedText.read(directory.resolve(FILE), REMEDY)
                .lines()
                .map(Line::parse)
                .toList();
    }
}

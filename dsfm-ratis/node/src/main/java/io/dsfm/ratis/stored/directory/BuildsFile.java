package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.SmallFile;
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
 * <p>Threading: the starting thread writes the file, and then the scrubber. Any thread may read it.
 */
public final class BuildsFile {
    private static final String REMEDY = "the node writes the file again";

    private record Line(int version, long build, long snapshotIndex) {
        static Line parse(String text) {
            String[] fields = text.split(" ", -1);
            return new Line(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
        }

        String text() {
            return version + " " + build + " " + snapshotIndex + "\n";
        }
    }

    private final Path directory;
    private final List<Line> lines;

    private BuildsFile(Path directory, List<Line> lines) {
        this.directory = directory;
        this.lines = lines;
    }

    /**
     * Records the builds of a starting node.
     *
     * @param builds the identities of the configured builds, by version
     * @param version that of the newest snapshot
     * @param hasJarChanged whether that version's jar is known to have changed, for data from before this file existed
     */
    public static BuildsFile update(
            Path directory, Map<Integer, Set<Long>> builds, int version, long snapshotIndex, boolean hasJarChanged)
            throws IOException {
        List<Line> earlier;
        boolean replacesAnother;
        try {
            earlier = read(directory);
            replacesAnother = hasJarChanged || earlier.stream().anyMatch(line -> line.version() == version);
        } catch (DamagedDataException e) {
            new DamagedFiles(directory).keepCopy(e.file());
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
        BuildsFile file = new BuildsFile(directory, lines);
        if (!file.isIntact()) {
            file.write();
        }
        return file;
    }

    /** Rewrites the file if it is damaged or missing, and returns whether it was. */
    public boolean repair() throws IOException {
        if (isIntact()) {
            return false;
        }

        new DamagedFiles(directory).keepCopy(SmallFile.BUILDS.in(directory));
        write();
        return true;
    }

    private boolean isIntact() throws IOException {
        try {
            return read(directory).equals(lines);
        } catch (DamagedDataException e) {
            return false;
        }
    }

    private void write() throws IOException {
        SmallFile.BUILDS.write(directory, lines.stream().map(Line::text).collect(Collectors.joining()));
    }

    /**
     * Returns the index of the oldest snapshot after which one build of each version has executed all; 0 for the whole log. While
     * the file is damaged, that is only known of the newest snapshot.
     */
    public static long reproducedAfter(Path directory, long newestSnapshotIndex) throws IOException {
        try {
            Map<Integer, Long> byVersion =
                    read(directory).stream().collect(Collectors.toMap(Line::version, Line::snapshotIndex, Math::min));
            return byVersion.values().stream().reduce(0L, Math::max);
        } catch (DamagedDataException e) {
            return Math.max(0, newestSnapshotIndex);
        }
    }

    private static List<Line> read(Path directory) throws IOException, DamagedDataException {
        return SmallFile.BUILDS.read(directory, REMEDY).lines().map(Line::parse).toList();
    }
}

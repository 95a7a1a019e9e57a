package io.dsfm.ratis.stored.verify;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Verifies a single file: a backup, a snapshot or a log segment.
 *
 * <p>Threading: stateless.
 */
public final class FileCheck {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final String SNAPSHOT = "snapshot\\.\\d+_\\d+(\\.damaged)?";

    private FileCheck() {}

    /** Throws {@link ConfigException} if the file is of none of these kinds. */
    public static Findings of(Path file) throws IOException, ConfigException {
        if (String.valueOf(file.getFileName()).matches(SNAPSHOT)) {
            return ofSnapshot(file);
        }
        Optional<SegmentSurvey> segment = SegmentSurvey.ofOne(file);
        if (segment.isPresent()) {
            return ofSegment(segment.get());
        }
        try (InputStream stream = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            stream.mark(BackupReader.MARK_BYTES);
            boolean isBackup = BackupReader.isBackup(stream);
            stream.reset();
            if (isBackup) {
                return BackupCheck.of(file, stream);
            }
        }
        throw new ConfigException(new Problem(
                file.toString(),
                "",
                "found an unrecognized file",
                "a backup, a node's data directory, a snapshot (snapshot.TERM_INDEX) or a log segment (log_...)"));
    }

    private static Findings ofSnapshot(Path file) throws IOException {
        try {
            SnapshotFile.verify(file);
            return new Findings("a snapshot", List.of("intact"), List.of());
        } catch (FileSystemException e) {
            throw e; // a file that cannot be opened is not necessarily damaged
        } catch (IOException e) {
            return new Findings(
                    "a snapshot",
                    List.of(),
                    List.of(new Finding(file + " (" + e.getMessage() + ")", "use another snapshot, or another copy")));
        }
    }

    private static Findings ofSegment(SegmentSurvey segment) {
        return new Findings(
                "a log segment",
                List.of(segment.lastIndex() < 0 ? "no entries" : "readable through entry " + segment.lastIndex()),
                segment.damage().stream()
                        .map(found -> new Finding(found, DamagedDataException.FROM_THE_OTHERS))
                        .toList());
    }
}

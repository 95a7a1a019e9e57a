package io.dsfm.ratis.stored.verify;

import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.stored.backup.StoredBackup;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies a backup.
 *
 * <p>Threading: stateless.
 */
public final class BackupCheck {

    private static final String REMEDY =
            "use another backup; 'dsfm restore --until' restores the intact part before the damage";

    public static final String UNTRIED = "the snapshot is not known to restore: the node had not tried it";

    private BackupCheck() {}

    /** Reads the whole stream, which the caller closes. {@code file} is for messages. */
    public static Findings of(Path file, InputStream stream) throws IOException {
        List<String> parts = new ArrayList<>();
        String subject = "a backup";
        try {
            BackupReader backup = new BackupReader(stream);
            BackupHeader header = backup.header();
            BackupHeader.Origin origin = header.origin();
            subject = "a backup of group " + origin.group() + ", application " + origin.application() + ", version "
                    + origin.specificationVersion() + ", taken from " + origin.node() + " at "
                    + Instant.ofEpochMilli(header.takenMillis());
            backup.jars(null).forEach(jar -> parts.add("jar: " + jar));
            if (header.hasSnapshot()) {
                String extent = SnapshotsCheck.extent(StoredBackup.snapshotHeader(backup));
                backup.snapshot().transferTo(OutputStream.nullOutputStream());
                parts.add("snapshot: " + extent);
                parts.add(header.isKnownToRestore() ? "the snapshot is known to restore" : UNTRIED);
            }
            parts.add("log: " + log(backup));
            return new Findings(subject, parts, List.of());
        } catch (DamagedBackupException | IllegalArgumentException e) {
            return new Findings(subject, parts, List.of(new Finding(file + " (" + e.getMessage() + ")", REMEDY)));
        }
    }

    private static String log(BackupReader backup) throws IOException {
        long entries = 0;
        String last = "";
        for (BackupEntry entry = backup.next(); entry != null; entry = backup.next()) {
            long timestampNanos = InputBatchCodec.decode(entry.term(), entry.index(), entry.inputs())
                    .timestampNanos();
            last = ", through entry " + entry.index() + SnapshotsCheck.at(timestampNanos);
            entries++;
        }
        return entries + " entries" + last;
    }
}

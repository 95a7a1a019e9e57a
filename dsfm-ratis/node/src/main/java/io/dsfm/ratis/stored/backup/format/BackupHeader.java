package io.dsfm.ratis.stored.backup.format;

import java.util.List;

/**
 * The metadata at the start of a backup.
 *
 * @param id a random id of this backup. In an archive, the digest of the entry that its content starts from, or 0
 * @param takenMillis wall-clock time on the source machine, in milliseconds since the epoch
 * @param snapshotBytes the size of the snapshot file, or {@link #NO_SNAPSHOT} if the backup has the whole log
 * @param isKnownToRestore whether the node knew that the snapshot restores
 */
public record BackupHeader(long id, long takenMillis, Origin origin, long snapshotBytes, boolean isKnownToRestore) {

    public static final long NO_SNAPSHOT = -1;

    public BackupHeader(long id, long takenMillis, Origin origin, long snapshotBytes) {
        this(id, takenMillis, origin, snapshotBytes, false);
    }

    /**
     * The source of a backup.
     *
     * @param identity the group id, or 0 if unknown
     * @param specificationVersion the application's specification version at the start of the backup
     * @param ancestors the ids of the groups that this one was restored from, as far as they are known, newest first
     */
    public record Origin(
            String group,
            long identity,
            String node,
            String application,
            int specificationVersion,
            List<Long> ancestors) {

        public Origin {
            ancestors = List.copyOf(ancestors);
        }

        public Origin(String group, long identity, String node, String application, int specificationVersion) {
            this(group, identity, node, application, specificationVersion, List.of());
        }

        public Origin with(int version) {
            return new Origin(group, identity, node, application, version, ancestors);
        }
    }

    public boolean hasSnapshot() {
        return snapshotBytes != NO_SNAPSHOT;
    }
}

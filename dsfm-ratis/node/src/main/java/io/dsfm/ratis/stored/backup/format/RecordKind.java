package io.dsfm.ratis.stored.backup.format;

/** The record types of a backup, in file order. The codes are persisted and must not change. */
enum RecordKind {
    /** A {@link BackupHeader}. */
    HEADER(1),
    /** A stored jar's file name, and a chunk of it. An empty record ends the jars. */
    JAR(5),
    /** A chunk of the snapshot file. */
    SNAPSHOT(2),
    /** A {@link BackupEntry}. */
    ENTRY(3),
    /** The last record. */
    END(4);

    private final int code;

    RecordKind(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }
}

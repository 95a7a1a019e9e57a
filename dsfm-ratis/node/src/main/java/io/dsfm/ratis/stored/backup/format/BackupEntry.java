package io.dsfm.ratis.stored.backup.format;

/**
 * A log entry that contains inputs.
 *
 * @param inputs encoded as in the log; must not be modified
 */
public record BackupEntry(long term, long index, byte[] inputs) {}

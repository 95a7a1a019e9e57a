package io.dsfm.ratis.stored.archiver;

/**
 * What an archiver reports to monitoring.
 *
 * @param isActive whether it holds the lease
 * @param isCurrent whether the archive restores to its end, and that end is recent
 * @param lagMillis the age of the last moment that can be restored
 * @param gaps how often it has started again from a snapshot
 * @param errors its failed attempts to archive
 */
public record ArchiverStatus(boolean isActive, boolean isCurrent, long lagMillis, long gaps, long errors) {}

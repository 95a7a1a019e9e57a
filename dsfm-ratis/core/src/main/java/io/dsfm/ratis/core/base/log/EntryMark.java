package io.dsfm.ratis.core.base.log;

import io.dsfm.statemachine.Digest64;

/**
 * Identifies a committed entry, and with it the history that leads to it, by content. Index and term are not enough: a
 * node whose disk was reverted uses both again. The content includes the leader's clock, so two histories that have
 * diverged never have an equal entry again.
 *
 * @param timestampNanos the entry's own time, or the log time if the mark comes from a snapshot
 * @param digest of the entry's content, or {@link #UNKNOWN}
 */
public record EntryMark(long index, long term, long timestampNanos, long digest) {

    public static final long UNKNOWN = 0;

    /** Marks an entry, whether or not its {@link Skips} have been added. */
    public static EntryMark of(long term, long index, byte[] entry) {
        long timestampNanos = InputBatchCodec.timestampNanos(entry);
        int start = InputBatchCodec.HEADER_BYTES;
        while (start < entry.length && SkipKind.isCode(entry[start])) {
            start += InputBatchCodec.SKIP_BYTES;
        }
        long digest = Digest64.append(Digest64.append(Digest64.append(Digest64.EMPTY, term), index), timestampNanos);
        digest = Digest64.append(digest, entry, start, entry.length - start);
        return new EntryMark(index, term, timestampNanos, digest | 1); // never UNKNOWN
    }

    /** Marks a position about which nothing else is known. */
    public static EntryMark at(long index) {
        return new EntryMark(index, 0, 0, UNKNOWN);
    }

    /** Whether an entry with this index is from another history. Without a digest, not every such entry is found. */
    public boolean contradicts(EntryMark entry) {
        if (digest != UNKNOWN) {
            return digest != entry.digest;
        }
        // Log time is the highest time so far, so it may be later than the entry's, but never earlier.
        return term != 0 && (term != entry.term || entry.timestampNanos > timestampNanos);
    }
}

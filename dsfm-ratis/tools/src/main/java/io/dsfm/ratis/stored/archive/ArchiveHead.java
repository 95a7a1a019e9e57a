package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The end of the archived log, and the archivers' lease. It may lag behind the chunks, and a restore works without it.
 *
 * @param startIndex the log is complete, and has its jars, after this entry
 * @param last the last archived entry. Only its index is known if no chunk follows a gap yet
 * @param throughMillis every input acknowledged before this time is archived, by the leader's clock
 * @param lease the active archiver's id and a revision; empty after a graceful shutdown
 */
public record ArchiveHead(long startIndex, EntryMark last, long throughMillis, String lease) {

    public static final ArchiveHead NONE = new ArchiveHead(0, EntryMark.at(0), 0, "");

    static final String KEY = "head";

    /** Format 1 has no time and digest. */
    private static final Pattern LINE = Pattern.compile(
            "start=(\\d{1,18}) index=(\\d{1,18}) term=(\\d{1,18})(?: time=(\\d{1,19}) digest=([0-9a-f]{16}))? through=(\\d{1,18}) lease=(\\S*)\n");

    static ArchiveHead parse(String text) throws DamagedBackupException {
        Matcher fields = LINE.matcher(text);
        if (!fields.matches()) {
            throw new DamagedBackupException(KEY + ": malformed");
        }
        boolean hasDigest = fields.group(5) != null;
        EntryMark last = new EntryMark(
                Long.parseLong(fields.group(2)),
                Long.parseLong(fields.group(3)),
                hasDigest ? Long.parseUnsignedLong(fields.group(4)) : 0,
                hasDigest ? HexFormat.fromHexDigitsToLong(fields.group(5)) : EntryMark.UNKNOWN);
        return new ArchiveHead(Long.parseLong(fields.group(1)), last, Long.parseLong(fields.group(6)), fields.group(7));
    }

    public long index() {
        return last.index();
    }

    public long term() {
        return last.term();
    }

    /** Adds a chunk, whose last entry has this digest. */
    public ArchiveHead after(LogChunk chunk, long digest) {
        long start = chunk.afterIndex() > index() ? Math.max(startIndex, chunk.afterIndex()) : startIndex;
        EntryMark end = new EntryMark(chunk.index(), chunk.term(), chunk.timestampNanos(), digest);
        return new ArchiveHead(start, end, throughMillis, lease)
                .through(TimeUnit.NANOSECONDS.toMillis(chunk.timestampNanos()));
    }

    /** Records that only a snapshot at or after an entry leads to the end. */
    public ArchiveHead startingAt(long index) {
        return new ArchiveHead(Math.max(startIndex, index), last, throughMillis, lease);
    }

    public ArchiveHead through(long millis) {
        return new ArchiveHead(startIndex, last, Math.max(millis, throughMillis), lease);
    }

    public ArchiveHead leasedTo(String holder) {
        return new ArchiveHead(startIndex, last, throughMillis, holder);
    }

    @Override
    public String toString() {
        return "start=" + startIndex + " index=" + index() + " term=" + term() + " time=" + last.timestampNanos()
                + " digest=" + HexFormat.of().toHexDigits(last.digest()) + " through=" + throughMillis + " lease="
                + lease + "\n";
    }
}

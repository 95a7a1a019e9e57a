package io.dsfm.ratis.node.backup.archive;

import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The end of the archived log, and the archivers' lease. It may lag behind the chunks, and a restore works without it.
 *
 * @param startIndex the log is complete after this entry
 * @param index the last archived entry
 * @param term its term, or 0 if no chunk follows {@code startIndex} yet
 * @param throughMillis every input acknowledged before this time is archived, by the leader's clock
 * @param lease the active archiver's id and a revision; empty after a graceful shutdown
 */
public record ArchiveHead(long startIndex, long index, long term, long throughMillis, String lease) {

    public static final ArchiveHead NONE = new ArchiveHead(0, 0, 0, 0, "");
    private static final Pattern LINE =
            Pattern.compile("start=(\\d+) index=(\\d+) term=(\\d+) through=(\\d+) lease=(\\S*)\n");

    static ArchiveHead parse(String text) {
        Matcher fields = LINE.matcher(text);
        return fields.matches()
                ? new ArchiveHead(
                        Long.parseLong(fields.group(1)),
                        Long.parseLong(fields.group(2)),
                        Long.parseLong(fields.group(3)),
                        Long.parseLong(fields.group(4)),
                        fields.group(5))
                : NONE;
    }

    public ArchiveHead after(LogChunk chunk) {
        long start = chunk.afterIndex() > index ? chunk.afterIndex() : startIndex;
        return new ArchiveHead(start, chunk.index(), chunk.term(), throughMillis, lease)
                .through(TimeUnit.NANOSECONDS.toMillis(chunk.timestampNanos()));
    }

    public ArchiveHead through(long millis) {
        return new ArchiveHead(startIndex, index, term, Math.max(millis, throughMillis), lease);
    }

    public ArchiveHead leasedTo(String holder) {
        return new ArchiveHead(startIndex, index, term, throughMillis, holder);
    }

    @Override
    public String toString() {
        return "start=" + startIndex + " index=" + index + " term=" + term + " through=" + throughMillis + " lease="
                + lease + "\n";
    }
}

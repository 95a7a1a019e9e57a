package io.dsfm.ratis.raft.rpc;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * Collects the entries for one AppendEntries request. If the log is purged concurrently or a segment fails to load, the
 * entries read so far are sent and the next request resumes after them. Ratis's own implementation keeps the partial
 * batch and then fails on every later attempt.
 */
final class EntryBatch {

    interface Source {
        /** The entry at {@code index}, or null if it is no longer in the log. */
        @Nullable
        LogEntryProto get(long index) throws RaftLogIOException;
    }

    private EntryBatch() {}

    /**
     * Reads entries from {@code firstIndex} up to {@code nextIndex}, exclusive.
     *
     * @param sizeBytesMax the limit on the total size; the first entry is always included
     * @throws RaftLogIOException if the first entry cannot be read
     */
    static List<LogEntryProto> take(Source log, long firstIndex, long nextIndex, long sizeBytesMax)
            throws RaftLogIOException {
        if (nextIndex == firstIndex + 1) {
            LogEntryProto only = log.get(firstIndex);
            return only == null ? List.of() : List.of(only);
        }
        List<LogEntryProto> entries = new ArrayList<>((int) Math.max(0, nextIndex - firstIndex));
        long sizeBytes = 0;
        for (long index = firstIndex; index < nextIndex; index++) {
            LogEntryProto entry;
            try {
                entry = log.get(index);
            } catch (RaftLogIOException e) {
                if (entries.isEmpty()) {
                    throw e;
                }
                break; // the next request starts with this entry and throws
            }
            if (entry == null) {
                break;
            }
            sizeBytes += entry.getSerializedSize();
            if (sizeBytes > sizeBytesMax && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }
}

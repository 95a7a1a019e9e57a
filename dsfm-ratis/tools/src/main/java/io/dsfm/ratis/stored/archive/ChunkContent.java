package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.util.List;

/**
 * The entries of a chunk. Each chunk names the digest of the entry before it, which chains the log together.
 *
 * @param link the digest of the entry at the chunk's {@code afterIndex}. It is unknown at the start, after a gap, and if
 *     an older version wrote or served the chunk
 */
public record ChunkContent(LogChunk chunk, long link, List<BackupEntry> entries) {

    public static EntryMark mark(BackupEntry entry) {
        return EntryMark.of(entry.term(), entry.index(), entry.inputs());
    }

    public EntryMark last() {
        return mark(entries.get(entries.size() - 1));
    }

    boolean matchesKey() {
        if (entries.isEmpty() || entries.get(0).index() <= chunk.afterIndex()) {
            return false;
        }
        EntryMark last = last();
        return chunk.equals(new LogChunk(last.index(), chunk.afterIndex(), last.term(), last.timestampNanos()));
    }

    /** Returns the entries after one that this chunk contains or follows. */
    public List<BackupEntry> after(EntryMark known) throws DamagedBackupException {
        if (contradicts(known)) {
            throw new DamagedBackupException(chunk.key()
                    + ": it is from another history than the object before it, as after a node's disk was reverted");
        }
        return entries.stream().filter(entry -> entry.index() > known.index()).toList();
    }

    /** Whether an entry, which this chunk should contain or follow, is from another history. */
    public boolean contradicts(EntryMark known) {
        if (known.index() == chunk.afterIndex()) {
            return link != EntryMark.UNKNOWN && known.digest() != EntryMark.UNKNOWN && link != known.digest();
        }
        return entries.stream()
                .filter(entry -> entry.index() == known.index())
                .allMatch(entry -> known.contradicts(mark(entry)));
    }
}

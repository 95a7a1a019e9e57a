package io.dsfm.ratis.core.base.key;

import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.LegacyKeyLimits;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.state.SnapshotFormat;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys and the first result of each. Part of the replicated state.
 *
 * <p>A key is <em>protected</em> for its minimum retention, to which downtime does not count. After that it is evicted, oldest first, when it exceeds the
 * maximum retention or the table exceeds its soft limit. A new key is accepted while the protected keys are below the
 * hard limit. Eviction runs only before an entry, so a key does not disappear while the entry's inputs are announced.
 *
 * <p>There is no object per key. The records lie in a {@link ByteLog} in execution order, and a {@link KeyIndex} finds
 * them. Eviction only moves {@code oldest}. The space is freed once no rollback and no local snapshot
 * can need it.
 *
 * <p>Threading: one thread. Another thread may write a {@link Frozen} or a {@link Shared}, and release a pin.
 *
 * <p>Invariants: {@code oldest <= oldestProtected <= end}. Timestamps never decrease from one record to the next.
 */
public final class KeyTable {

    /** The distance between milestones, and so the most that one eviction reads. */
    private static final int MILESTONE_BYTES = 256 << 10;

    private static final int SCAN_BYTES = 64 << 10;

    /** The address of a record, with the count, output size and digest sum of all records before it. */
    private record Position(long address, long keys, long outputBytes, long digest) {
        Position after(KeyRecord record, long nextAddress) {
            return new Position(
                    nextAddress, keys + 1, outputBytes + record.first().output().length, digest + record.digest());
        }

        void writeTo(DataOutputStream out) throws IOException {
            out.writeLong(address);
            out.writeLong(keys);
            out.writeLong(outputBytes);
            out.writeLong(digest);
        }

        static Position readFrom(DataInputStream in) throws IOException {
            return new Position(in.readLong(), in.readLong(), in.readLong(), in.readLong());
        }
    }

    /** A record that eviction can skip to without reading those before it. */
    private record Milestone(Position position, long timestampNanos) {}

    /** The oldest record that an undo step brings back. */
    private record Mark(long step, long oldestAddress) {}

    private final UndoLog undo;
    private final LongUnaryOperator withDowntime;
    private final ByteLog log;
    private final KeyIndex index;
    private final KeyCodec lookups;
    private final KeyCodec atOldest;
    private final KeyCodec atProtected;
    private final NavigableMap<Long, Milestone> milestones = new TreeMap<>();
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();
    private final KeyPins pins = new KeyPins();
    private boolean isUsed;
    private KeyLimits limits = KeyLimits.INITIAL;
    private Position oldest = new Position(0, 0, 0, 0);
    private Position oldestProtected = oldest;
    private Position end = oldest;

    /** Creates a table for a group without downtime. */
    public KeyTable(UndoLog undo, KeyStorage storage) {
        this(undo, storage, LongUnaryOperator.identity());
    }

    /** {@code withDowntime} converts an age in uptime to the current age in log time. */
    public KeyTable(UndoLog undo, KeyStorage storage, LongUnaryOperator withDowntime) {
        this.undo = undo;
        this.withDowntime = withDowntime;
        log = new ByteLog(storage);
        index = new KeyIndex(undo, storage);
        lookups = new KeyCodec(log, KeyIndex.BLOCK_BYTES);
        atOldest = new KeyCodec(log, SCAN_BYTES);
        atProtected = new KeyCodec(log, SCAN_BYTES);
    }

    /** Records the state to which a rollback to the new mark returns. The index records its own changes. */
    public void onMarked() {
        boolean wasUsed = isUsed;
        KeyLimits markedLimits = limits;
        Position markedOldest = oldest;
        Position markedProtected = oldestProtected;
        Position markedEnd = end;
        marks.addLast(new Mark(undo.nextStep(), oldest.address));
        undo.record(() -> {
            marks.removeLast();
            isUsed = wasUsed;
            limits = markedLimits;
            oldest = markedOldest;
            oldestProtected = markedProtected;
            end = markedEnd;
            truncate();
        });
    }

    private void truncate() {
        log.truncate(end.address);
        milestones.tailMap(end.address).clear();
        lookups.onTruncated();
        atOldest.onTruncated();
        atProtected.onTruncated();
    }

    /** Whether the table has ever had a key or limits. Until then it is absent from digests and snapshots. */
    public boolean isUsed() {
        return isUsed;
    }

    public KeyLimits limits() {
        return limits;
    }

    public void limit(KeyLimits changed, long nowNanos) {
        isUsed = true;
        if (changed.minRetentionNanos() > limits.minRetentionNanos()) {
            oldestProtected = oldest;
        }
        limits = changed;
        expire(nowNanos);
    }

    /** Downtime may protect keys again. {@link #expire} must follow. */
    public void onDowntime() {
        oldestProtected = oldest;
    }

    public void expire(long nowNanos) {
        endProtection(nowNanos);
        oldest = skip(
                atOldest,
                oldest,
                oldestProtected,
                nowNanos - LegacyKeyLimits.expiryNanos(limits),
                limits.softBytesMax());
        freeEvicted();
    }

    private void endProtection(long nowNanos) {
        long sinceNanos = nowNanos - withDowntime.applyAsLong(limits.minRetentionNanos());
        oldestProtected = skip(atProtected, oldestProtected, end, sinceNanos, Long.MAX_VALUE);
    }

    /** Returns the first position up to {@code to} from which the records are both recent and small enough. */
    private Position skip(KeyCodec cursor, Position from, Position to, long sinceNanos, long bytesMax) {
        Position at = from;
        while (at.keys < to.keys) {
            cursor.load(at.address);
            if (cursor.timestampNanos() >= sinceNanos && bytesFrom(at) <= bytesMax) {
                break;
            }
            at = at.after(cursor.decode(), cursor.nextAddress());
            // Jump to the last milestone that must be skipped too, without reading the records before it.
            for (Milestone next : milestones.subMap(at.address, to.address).values()) {
                if (next.timestampNanos >= sinceNanos && bytesFrom(next.position) <= bytesMax) {
                    break;
                }
                at = next.position;
            }
        }
        return at;
    }

    private void freeEvicted() {
        while (!marks.isEmpty() && !undo.holds(marks.getFirst().step)) {
            marks.removeFirst();
        }
        long needed = neededAddress();
        log.freeBelow(pins.lower(needed));
        index.freeBelow(needed);
        while (!milestones.isEmpty() && milestones.firstKey() < needed) {
            milestones.pollFirstEntry();
        }
    }

    private long neededAddress() {
        return marks.isEmpty() ? oldest.address : marks.getFirst().oldestAddress;
    }

    /** Overwrites the evicted records that no rollback and no local snapshot can need. */
    public void eraseEvicted() {
        log.eraseBelow(pins.lower(neededAddress()));
    }

    public long oldestNanos() {
        return end.keys == oldest.keys
                ? Long.MAX_VALUE
                : atOldest.load(oldest.address).timestampNanos();
    }

    private long bytesFrom(Position from) {
        return end.outputBytes - from.outputBytes + (end.keys - from.keys) * limits.keyBytes();
    }

    /** Returns how many bytes of new keys are accepted. While this is positive, one key of any size is. */
    public long room() {
        return limits.bytesMax() - bytesFrom(oldestProtected);
    }

    public boolean contains(RequestKey key) {
        return find(key) != null;
    }

    /** Returns the response to the first request with this key, without a request number; null if the key is new. */
    @Nullable
    public Response find(RequestKey key) {
        return index.find(key, oldest.address, lookups);
    }

    /** Stores the response to the first request with a new key. */
    public void add(KeyRecord record) {
        isUsed = true;
        KeyCodec.append(log, record);
        onAppended(record, log.end());
    }

    private void onAppended(KeyRecord record, long nextAddress) {
        if (end.address / MILESTONE_BYTES != nextAddress / MILESTONE_BYTES) {
            milestones.put(end.address, new Milestone(end, record.first().timestampNanos()));
        }
        index.add(record.key(), end.address, nextAddress, end.keys - oldest.keys);
        end = end.after(record, nextAddress);
    }

    public long digest() {
        return Digest64.append(end.digest - oldest.digest, LegacyKeyLimits.digest(limits));
    }

    public KeyUsage usage(long nowNanos) {
        if (!isUsed) {
            return KeyUsage.NONE;
        }
        long keys = end.keys - oldest.keys;
        long ageNanos = keys == 0 ? 0 : nowNanos - oldestNanos();
        return new KeyUsage(true, limits, keys, bytesFrom(oldest), bytesFrom(oldestProtected), ageNanos);
    }

    /** Returns the current contents without copying them. */
    public Frozen freeze() {
        return new Frozen(isUsed, limits, log, log.view(), oldest.address, end.keys - oldest.keys);
    }

    /** The contents of a table at one moment, unaffected by later changes and rollbacks until it is closed. */
    public record Frozen(boolean isUsed, KeyLimits limits, ByteLog log, ByteLog view, long from, long keys)
            implements AutoCloseable {

        /** Writes the limits, the records' size (format 4) or count (format 3), and the records; nothing if unused. */
        public void writeTo(DataOutputStream out) throws IOException {
            if (!isUsed) {
                return;
            }
            for (long field : LegacyKeyLimits.encode(limits)) {
                out.writeLong(field);
            }
            out.writeLong(limits.isCompact() ? view.end() - from : keys);
            KeyCodec cursor = new KeyCodec(view, SCAN_BYTES);
            for (long at = from; at < view.end(); at = cursor.nextAddress()) {
                if (limits.isCompact()) {
                    cursor.load(at).copyTo(out);
                } else {
                    cursor.load(at).decode().writeFixed(out);
                }
            }
        }

        @Override
        public void close() {
            log.onViewReleased();
        }
    }

    /** Replaces the table with the output of {@link Frozen#writeTo} at a log time. The undo log must be empty. */
    public void readFrom(DataInputStream in, SnapshotFormat format, long nowNanos) throws IOException {
        evictAll();
        truncate(); // an earlier restore may have failed halfway
        isUsed = format.hasKeys();
        limits = KeyLimits.INITIAL;
        if (!isUsed) {
            return;
        }
        try {
            limits = readLimits(in, format);
            readRecords(in, in.readLong());
            endProtection(nowNanos);
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static KeyLimits readLimits(DataInputStream in, SnapshotFormat format) throws IOException {
        return format == SnapshotFormat.WITH_COMPACT_KEYS
                ? LegacyKeyLimits.decodeCompact(in.readLong(), in.readLong(), in.readLong(), in.readLong())
                : new KeyLimits(in.readLong(), in.readLong(), in.readLong());
    }

    private void readRecords(DataInputStream in, long size) throws IOException {
        if (size < 0) {
            throw new IOException("corrupt table of idempotency keys: size=" + size);
        }
        if (!limits.isCompact()) {
            for (long i = 0; i < size; i++) {
                add(KeyRecord.readFixed(in));
            }
            return;
        }
        byte[] buffer = new byte[SCAN_BYTES];
        for (long left = size; left > 0; left -= buffer.length) {
            int length = (int) Math.min(left, buffer.length);
            in.readFully(buffer, 0, length);
            log.append(buffer, 0, length);
        }
        for (KeyCodec cursor = new KeyCodec(log, SCAN_BYTES); end.address < log.end(); ) {
            onAppended(cursor.load(end.address).decode(), cursor.nextAddress());
        }
    }

    /** Keeps the current records in the storage, until the result is run. */
    public Runnable pin() {
        return pins.add(oldest.address);
    }

    /** Like {@link #freeze}, for a local snapshot. */
    public Shared share() {
        return new Shared(this);
    }

    /** The contents of a table at one moment, together with all that would take a scan of the records to rebuild. */
    public static final class Shared implements AutoCloseable {

        private final Frozen records;
        private final List<Position> positions;
        private final List<Milestone> milestones;
        private final KeyIndex.Frozen index;

        private Shared(KeyTable table) {
            positions = List.of(table.oldest, table.oldestProtected, table.end);
            milestones = List.copyOf(table.milestones.values());
            index = table.index.freeze();
            records = table.freeze();
        }

        /** Writes nothing if the table is unused. */
        public void writeTo(KeyFiles files, DataOutputStream out) throws IOException {
            if (!records.isUsed()) {
                return;
            }
            for (long field : LegacyKeyLimits.encode(records.limits())) {
                out.writeLong(field);
            }
            records.view().writeShared(records.from(), files, out);
            index.writeTo(files, out);
            out.writeInt(milestones.size());
            for (Milestone milestone : milestones) {
                milestone.position().writeTo(out);
                out.writeLong(milestone.timestampNanos());
            }
            for (Position position : positions) {
                position.writeTo(out);
            }
        }

        @Override
        public void close() {
            records.close();
        }
    }

    /** Fills a new table with the output of {@link Shared#writeTo}. After a failure, the table can only be closed. */
    public void readShared(KeyFiles files, DataInputStream in, SnapshotFormat format) throws IOException {
        if (!format.hasKeys()) {
            return;
        }
        limits = readLimits(in, format);
        log.readShared(files, in);
        index.readFrom(files, in);
        for (int left = in.readInt(); left > 0; left--) {
            Milestone milestone = new Milestone(Position.readFrom(in), in.readLong());
            milestones.put(milestone.position().address(), milestone);
        }
        oldest = Position.readFrom(in);
        oldestProtected = Position.readFrom(in);
        end = Position.readFrom(in);
        isUsed = true;
    }

    private void evictAll() {
        oldest = end;
        oldestProtected = end;
        freeEvicted();
    }

    /** Frees the keys and their storage. The undo log must be empty. */
    public void close() {
        evictAll();
        log.close();
    }
}

package io.dsfm.ratis.core;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys and the first result of each. Part of the replicated state.
 *
 * <p>A key is <em>protected</em> for its minimum retention. After that it is evicted, oldest first, when it exceeds the
 * maximum retention or the table exceeds its size limit. A new key is accepted while the protected keys are below the
 * size limit. Eviction runs only before an entry, so a key does not disappear while the entry's inputs are announced.
 *
 * <p>There is no object per key. The {@linkplain KeyRecord records} lie in a {@link ByteLog} in execution order, and
 * each links to the previous record in its hash bucket. A lookup stops at the first link below {@code oldest}, so
 * eviction does not touch the buckets. Nothing is rehashed: when an index is full, later records go into a larger one.
 *
 * <p>Threading: one thread. Another thread may write a {@link Frozen}.
 *
 * <p>Invariants: {@code oldest <= oldestProtected <= log.end()}. Timestamps never decrease from one record to the next.
 * {@code summed} is the sum of the digests of the records from {@code oldest} on.
 */
final class KeyTable {

    /** What a key counts towards the size limit besides its output: its header, and its share of the buckets. */
    static final int KEY_BYTES = 88;

    private static final int BUCKETS_MIN = 256;
    private static final int KEYS_PER_BUCKET = 2;
    private static final int GROWTH = 4;
    /** A link is an address plus one, so that a new bucket is empty. */
    private static final long NO_LINK = 0;

    /** The position of a record: its address, and the number of records before it. */
    private record Position(long address, long ordinal) {}

    /** The hash buckets for the records from {@code first} up to the next index. */
    private static final class Index {
        private final Position first;
        private final long[] buckets;

        Index(Position first, int size) {
            this.first = first;
            buckets = new long[size];
        }

        int bucketOf(long keyHigh) {
            return (int) keyHigh & (buckets.length - 1);
        }
    }

    private final UndoLog undo;
    private final KeyRecord record = new KeyRecord();
    private boolean isUsed;
    private KeyLimits limits = KeyLimits.INITIAL;
    private ByteLog log = new ByteLog();
    /** Oldest first. Replaced rather than modified. */
    private List<Index> indexes = List.of();

    private Position oldest = new Position(0, 0);
    private Position oldestProtected = oldest;
    /** The number of records ever appended. */
    private long appended;

    private long summed;

    KeyTable(UndoLog undo) {
        this.undo = undo;
    }

    /** Records the state to which a rollback to the new mark returns. Changes to buckets are recorded as they occur. */
    void onMarked() {
        boolean wasUsed = isUsed;
        KeyLimits markedLimits = limits;
        ByteLog markedLog = log.copy();
        List<Index> markedIndexes = indexes;
        Position markedOldest = oldest;
        Position markedProtected = oldestProtected;
        long markedAppended = appended;
        long markedSum = summed;
        undo.record(() -> {
            isUsed = wasUsed;
            limits = markedLimits;
            log = markedLog;
            indexes = markedIndexes;
            oldest = markedOldest;
            oldestProtected = markedProtected;
            appended = markedAppended;
            summed = markedSum;
        });
    }

    /** Whether the table has ever had a key or limits. Until then it is absent from digests and snapshots. */
    boolean isUsed() {
        return isUsed;
    }

    /** Replaces the limits. */
    void limit(KeyLimits changed, long nowNanos) {
        isUsed = true;
        if (changed.minRetentionNanos() > limits.minRetentionNanos()) {
            oldestProtected = oldest;
        }
        limits = changed;
        expire(nowNanos);
    }

    /** Evicts the keys that the limits do not allow. */
    void expire(long nowNanos) {
        endProtection(nowNanos);
        while (oldest.ordinal < oldestProtected.ordinal) {
            record.load(log, oldest.address);
            if (nowNanos - record.timestampNanos() <= limits.retentionNanos()
                    && bytesFrom(oldest) <= limits.bytesMax()) {
                break;
            }
            summed -= record.digest();
            oldest = afterRecord(oldest);
        }
        log.freeBelow(oldest.address);
        while (!indexes.isEmpty() && oldest.ordinal >= (indexes.size() > 1 ? indexes.get(1).first.ordinal : appended)) {
            indexes = List.copyOf(indexes.subList(1, indexes.size()));
        }
    }

    private void endProtection(long nowNanos) {
        while (oldestProtected.ordinal < appended
                && nowNanos - record.load(log, oldestProtected.address).timestampNanos() > limits.minRetentionNanos()) {
            oldestProtected = afterRecord(oldestProtected);
        }
    }

    /** Returns the position after the loaded record. */
    private Position afterRecord(Position position) {
        return new Position(position.address + record.sizeBytes(), position.ordinal + 1);
    }

    private long bytesFrom(Position from) {
        return log.end() - from.address + (appended - from.ordinal) * (KEY_BYTES - KeyRecord.HEADER_BYTES);
    }

    /** Returns how many bytes of new keys are accepted. While this is positive, one key of any size is. */
    long room() {
        return limits.bytesMax() - bytesFrom(oldestProtected);
    }

    boolean contains(RequestKey key) {
        return linkTo(key) != NO_LINK;
    }

    /** Returns the response to the first request with this key, without a request number; null if the key is new. */
    @Nullable
    Response find(RequestKey key) {
        long link = linkTo(key);
        return link == NO_LINK ? null : record.response(log, link - 1);
    }

    /** Finds a key and leaves its record loaded. */
    private long linkTo(RequestKey key) {
        for (int i = indexes.size() - 1; i >= 0; i--) {
            Index index = indexes.get(i);
            for (long link = index.buckets[index.bucketOf(key.high())]; link > oldest.address; link = record.link()) {
                if (record.load(log, link - 1).hasKey(key)) {
                    return link;
                }
            }
        }
        return NO_LINK;
    }

    /** Stores the response to the first request with a new key. */
    void add(RequestKey key, Response first) {
        isUsed = true;
        record.set(key, first);
        appendRecord(first.output());
    }

    private void appendRecord(byte[] output) {
        Index index = indexWithRoom();
        int bucket = index.bucketOf(record.keyHigh());
        long previous = index.buckets[bucket];
        if (undo.isRecording()) {
            undo.record(() -> index.buckets[bucket] = previous);
        }
        index.buckets[bucket] = log.end() + 1;
        record.appendTo(log, previous, output);
        appended++;
        summed += record.digest();
    }

    private Index indexWithRoom() {
        int size = BUCKETS_MIN;
        if (!indexes.isEmpty()) {
            Index newest = indexes.get(indexes.size() - 1);
            if (appended - Math.max(oldest.ordinal, newest.first.ordinal)
                    < (long) KEYS_PER_BUCKET * newest.buckets.length) {
                return newest;
            }
            size = newest.buckets.length * GROWTH;
        }
        Index added = new Index(new Position(log.end(), appended), size);
        List<Index> grown = new ArrayList<>(indexes);
        grown.add(added);
        indexes = List.copyOf(grown);
        return added;
    }

    long digest() {
        return Digest64.append(summed, limits.digest());
    }

    KeyUsage usage(long nowNanos) {
        if (!isUsed) {
            return KeyUsage.NONE;
        }
        long keys = appended - oldest.ordinal;
        long ageNanos =
                keys == 0 ? 0 : nowNanos - record.load(log, oldest.address).timestampNanos();
        return new KeyUsage(true, limits, keys, bytesFrom(oldest), bytesFrom(oldestProtected), ageNanos);
    }

    /** Returns the current contents, in constant time. */
    Frozen freeze() {
        return new Frozen(isUsed, limits, log.copy(), oldest.address, appended - oldest.ordinal);
    }

    /** The contents of a table at one moment, unaffected by later changes and rollbacks. */
    record Frozen(boolean isUsed, KeyLimits limits, ByteLog log, long from, long keys) {

        /** Serializes the table. Writes nothing if it was never used. */
        void writeTo(DataOutputStream out) throws IOException {
            if (!isUsed) {
                return;
            }
            out.writeLong(limits.minRetentionNanos());
            out.writeLong(limits.retentionNanos());
            out.writeLong(limits.bytesMax());
            out.writeLong(keys);
            KeyRecord record = new KeyRecord();
            for (long at = from; at < log.end(); at += record.sizeBytes()) {
                log.writeTo(
                        out,
                        at + KeyRecord.LINK_BYTES,
                        at + record.load(log, at).sizeBytes());
            }
        }
    }

    /**
     * Replaces the table with the output of {@link Frozen#writeTo}.
     *
     * @param isStored whether the snapshot has a table
     * @param nowNanos the log time of the snapshot
     */
    void readFrom(DataInputStream in, boolean isStored, long nowNanos) throws IOException {
        isUsed = isStored;
        limits = KeyLimits.INITIAL;
        log = new ByteLog();
        indexes = List.of();
        oldest = new Position(0, 0);
        oldestProtected = oldest;
        appended = 0;
        summed = 0;
        if (!isStored) {
            return;
        }
        try {
            limits = new KeyLimits(in.readLong(), in.readLong(), in.readLong());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        long keys = in.readLong();
        if (keys < 0) {
            throw new IOException("corrupt table of idempotency keys: keys=" + keys);
        }
        while (appended < keys) {
            appendRecord(record.readFrom(in));
        }
        endProtection(nowNanos);
    }
}

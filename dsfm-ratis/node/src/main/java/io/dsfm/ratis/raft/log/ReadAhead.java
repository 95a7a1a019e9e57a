package io.dsfm.ratis.raft.log;

import io.dsfm.ratis.raft.segment.RecordReader;
import io.dsfm.ratis.support.disk.DiskCalls;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries that are no longer cached. It keeps the last few blocks that it has read, because instances, lagging
 * followers and Ratis's apply thread each read the log in order. A segment's records are never overwritten, so a block
 * cannot become stale.
 *
 * <p>Threading: any thread.
 */
final class ReadAhead {

    private static final int BLOCK_BYTES = 128 << 10;
    private static final int BLOCKS = 8;

    final DiskCalls diskCalls = new DiskCalls();

    private final AtomicReferenceArray<@Nullable Block> blocks = new AtomicReferenceArray<>(BLOCKS);
    private final AtomicInteger reads = new AtomicInteger();
    private final Timer readTime;

    /**
     * Where a record is.
     *
     * @param writtenEnd the position up to which the file is known to be written
     */
    record Place(SegmentPath file, int position, int length, int writtenEnd) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Block(SegmentPath file, int position, byte[] bytes) {

        boolean contains(Place place) {
            return file.equals(place.file)
                    && position <= place.position
                    && place.position + place.length <= position + bytes.length;
        }
    }

    ReadAhead(Timer readTime) {
        this.readTime = readTime;
    }

    LogEntryProto read(Place place) throws IOException {
        Block block = blockWith(place);
        try {
            return RecordReader.decode(block.bytes, place.position - block.position, place.length);
        } catch (IOException e) {
            clear(); // so that the next attempt reads the file
            throw e;
        }
    }

    void clear() {
        for (int i = 0; i < BLOCKS; i++) {
            blocks.set(i, null);
        }
    }

    private Block blockWith(Place place) throws IOException {
        for (int i = 0; i < BLOCKS; i++) {
            Block block = blocks.get(i);
            if (block != null && block.contains(place)) {
                return block;
            }
        }
        long startNanos = System.nanoTime();
        int length = Math.max(place.length, Math.min(BLOCK_BYTES, place.writtenEnd - place.position));
        Block block = new Block(place.file, place.position, readFile(place, length));
        if (length <= BLOCK_BYTES) {
            blocks.set(Math.floorMod(reads.getAndIncrement(), BLOCKS), block);
        }
        readTime.update(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
        return block;
    }

    private byte[] readFile(Place place, int length) throws IOException {
        diskCalls.begin();
        try {
            return place.file.read(place.position, length);
        } finally {
            diskCalls.end();
        }
    }
}

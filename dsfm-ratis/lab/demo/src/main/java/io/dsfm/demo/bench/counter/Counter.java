package io.dsfm.demo.bench.counter;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Counts inputs, and hashes them with {@code digest = digest * 31 + word} for each big-endian 8-byte word. Remaining
 * bytes form one more word. Every input is accepted.
 *
 * <p>Replies, query results and snapshots are the same 16 bytes: the count and the digest.
 */
final class Counter implements StateMachine, Revertible, Freezable {

    private final Fold fold;
    private final Deque<Mark> marks = new ArrayDeque<>();
    /** Reused, so that the benchmark measures the allocation of the node and not of its application. */
    private final ByteBuffer reply = ByteBuffer.allocate(2 * Long.BYTES);

    private long count;
    private long digest;

    private record Mark(long point, long count, long digest) {}

    /** Hashes whole words. This is the only part in which the variants differ. */
    @FunctionalInterface
    interface Fold {
        /** Consumes {@code words} words from the buffer, and returns the new digest. */
        long next(long digest, ByteBuffer input, int words);
    }

    Counter(Fold fold) {
        this.fold = fold;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        long folded = fold.next(digest, input, input.remaining() / Long.BYTES);
        if (input.hasRemaining()) {
            long rest = 0;
            while (input.hasRemaining()) {
                rest = rest << Byte.SIZE | input.get() & 0xff;
            }
            folded = folded * 31 + rest;
        }
        digest = folded;
        count++;
        outputs.reply(state());
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return state().clone();
    }

    private byte[] state() {
        return reply.putLong(0, count).putLong(Long.BYTES, digest).array();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        out.write(state());
    }

    @Override
    public View freeze() {
        byte[] frozen = state().clone();
        return out -> out.write(frozen);
    }

    @Override
    public boolean allowsLocalSnapshots() {
        return true;
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        long restoredCount = data.readLong();
        long restoredDigest = data.readLong();
        if (restoredCount < 0 || data.read() >= 0) {
            throw new IOException("not a snapshot of the counter: count=" + restoredCount);
        }
        count = restoredCount;
        digest = restoredDigest;
        marks.clear();
    }

    @Override
    public long digest() {
        return Digest64.append(Digest64.mix(count), digest);
    }

    @Override
    public void mark(long point) {
        marks.addLast(new Mark(point, count, digest));
    }

    @Override
    public void revertTo(long point) {
        while (marks.getLast().point > point) {
            marks.removeLast();
        }
        Mark mark = marks.getLast();
        count = mark.count;
        digest = mark.digest;
    }

    @Override
    public void forgetBefore(long point) {
        while (!marks.isEmpty() && marks.getFirst().point < point) {
            marks.removeFirst();
        }
    }
}

package io.dsfm.ratis.peers;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The replicated service: counts requests and hashes their bytes. Its output shows how many requests were applied, and
 * in which order.
 *
 * <p>With a large state, each request also updates a random number in a table, and hashes the previous number. A server
 * that restores a wrong table therefore ends with a different digest.
 *
 * <p>Threading: one thread applies requests. Others may read the state and write a frozen view.
 */
public final class CountingStateMachine {

    public static final int REQUEST_LENGTH = 64;
    public static final int OUTPUT_LENGTH = 2 * Long.BYTES;

    /** The system property with the size of the table. */
    public static final String STATE_PROPERTY = "bench.state.mebibytes";

    public static final int STATE_MEBIBYTES = Integer.getInteger(STATE_PROPERTY, 0);

    /** The number of requests applied, and a digest of them and of what they have read. */
    public record State(long count, long digest) {

        public byte[] toBytes() {
            return ByteBuffer.allocate(OUTPUT_LENGTH)
                    .putLong(count)
                    .putLong(digest)
                    .array();
        }

        public static State fromBytes(byte[] bytes) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new State(buffer.getLong(), buffer.getLong());
        }
    }

    private final PagedTable table;
    private long count;
    private long digest;

    /** Creates the service with the state size that the benchmark was started with. */
    public CountingStateMachine() {
        this(STATE_MEBIBYTES);
    }

    public CountingStateMachine(int mebibytes) {
        table = new PagedTable(mebibytes);
    }

    /** Consumes {@link #REQUEST_LENGTH} bytes. In network setups, it also does the {@link Work}. */
    public synchronized byte[] apply(ByteBuffer request) {
        if (Work.MICROS > 0 && request.getLong(request.position()) != Work.SKIP) {
            Work.spin(Work.MICROS, System::nanoTime);
        }
        for (int i = 0; i < REQUEST_LENGTH; i += Long.BYTES) {
            digest = digest * 31 + request.getLong();
        }
        table.grow();
        digest += table.update(digest);
        count++;
        return new State(count, digest).toBytes();
    }

    public synchronized State state() {
        return new State(count, digest);
    }

    /** Writes a snapshot on the calling thread. */
    public void writeSnapshot(DataOutput out) throws IOException {
        try (View view = freeze()) {
            view.writeSnapshot(out);
        }
    }

    public synchronized void restoreSnapshot(DataInput in) throws IOException {
        count = in.readLong();
        digest = in.readLong();
        table.read(in);
        log("restored", count);
    }

    /** Returns the current state as a view that later requests do not change. */
    public synchronized View freeze() {
        return new View(state(), table.freeze());
    }

    /** Leaves evidence in the server's log. */
    private static void log(String action, long count) {
        if (STATE_MEBIBYTES > 0) {
            System.err.println("snapshot " + action + ": count=" + count);
        }
    }

    /** A frozen state. Close it once, after writing it. */
    public final class View implements AutoCloseable {
        private final State state;
        private final List<byte[]> pages;

        private View(State state, List<byte[]> pages) {
            this.state = state;
            this.pages = pages;
        }

        public void writeSnapshot(DataOutput out) throws IOException {
            out.write(state.toBytes());
            PagedTable.write(pages, out);
            log("written", state.count());
        }

        @Override
        public void close() {
            synchronized (CountingStateMachine.this) {
                table.release();
            }
        }
    }
}

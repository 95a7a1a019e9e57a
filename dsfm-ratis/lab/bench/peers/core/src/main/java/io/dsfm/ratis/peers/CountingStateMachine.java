package io.dsfm.ratis.peers;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated service: counts requests and hashes their bytes. Its output shows how many requests were applied, and
 * in which order.
 *
 * <p>With a large state, each request also updates a random number in a table, and hashes the previous number. A server
 * that restores a wrong table therefore ends with a different digest. In the {@link Race}, it does the same with an {@link IdWindow}.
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
    private final @Nullable IdWindow window;
    private long count;
    private long digest;

    /** Creates the service with the state size that the benchmark was started with. */
    public CountingStateMachine() {
        this(STATE_MEBIBYTES, Integer.getInteger(Race.TOMBSTONES_PROPERTY, 0));
    }

    public CountingStateMachine(int mebibytes) {
        this(mebibytes, 0);
    }

    /** With a {@code tombstonePercent} of 0, the service has no window of ids. */
    public CountingStateMachine(int mebibytes, int tombstonePercent) {
        table = new PagedTable(mebibytes);
        window = tombstonePercent == 0 ? null : new IdWindow(tombstonePercent);
    }

    /** Consumes {@link #REQUEST_LENGTH} bytes. In network setups, it also does the {@link Work}. */
    public byte[] apply(ByteBuffer request) {
        Lag.await(request); // outside the lock, so that the state can be read meanwhile
        return applyNow(request);
    }

    private synchronized byte[] applyNow(ByteBuffer request) {
        boolean hasWork = request.getLong(request.position()) != Work.SKIP;
        if (Work.MICROS > 0 && hasWork) {
            Work.spin(Work.MICROS, System::nanoTime);
        }
        for (int i = 0; i < REQUEST_LENGTH; i += Long.BYTES) {
            digest = digest * 31 + request.getLong();
        }
        table.grow();
        digest += table.update(digest);
        if (window != null && hasWork) {
            digest += window.add(digest);
        }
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
        if (window != null) {
            byte[] ids = new byte[IdWindow.SNAPSHOT_BYTES];
            in.readFully(ids);
            window.restore(ids);
        }
        log("restored", count);
    }

    /** Returns the current state as a view that later requests do not change. */
    public synchronized View freeze() {
        return new View(state(), table.freeze(), window == null ? new byte[0] : window.snapshot());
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
        private final byte[] ids;

        private View(State state, List<byte[]> pages, byte[] ids) {
            this.state = state;
            this.pages = pages;
            this.ids = ids;
        }

        public void writeSnapshot(DataOutput out) throws IOException {
            out.write(state.toBytes());
            PagedTable.write(pages, out);
            out.write(ids);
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

package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.state.SnapshotFormat;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * The first fields that {@link Replica#writeSnapshot} writes. They can be read without the state machine.
 *
 * @param index the last entry included
 * @param sequence the last input included
 * @param timestampNanos the log time, in nanoseconds since the epoch
 * @param position the last outcome included
 * @param chainDigest the digest of all outputs included
 */
public record SnapshotHeader(
        long index, long term, long sequence, long timestampNanos, long position, long chainDigest) {

    /** Reads the header and leaves the rest of the stream unread. */
    public static SnapshotHeader readFrom(InputStream snapshot) throws IOException {
        return readFrom(snapshot, jars -> {});
    }

    /** Also reports the deployed jars, which precede the header. */
    public static SnapshotHeader readFrom(InputStream snapshot, Consumer<DeployedJars> onJars) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        SnapshotFormat.readFrom(in, onJars, flags -> {});
        return readFields(in);
    }

    static SnapshotHeader readFields(DataInputStream in) throws IOException {
        long index = in.readLong();
        long term = in.readLong();
        long position = in.readLong();
        return new SnapshotHeader(index, term, in.readLong(), in.readLong(), position, in.readLong());
    }
}

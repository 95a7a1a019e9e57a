package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.InputReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a state in the middle of an entry has yet to execute of that entry. It precedes the state's snapshot.
 *
 * @param inputs counted from the entry's end, because a later skip adds an input at its start
 * @param timersFired with {@code timersLimit}, the progress of an input that fires timers
 */
record EntryRest(int inputs, int timersFired, int timersLimit) {
    /** No snapshot starts with these bytes. */
    private static final byte[] MARKER = "DSFMREST".getBytes(StandardCharsets.US_ASCII);

    static final int MARKER_BYTES = MARKER.length;

    void writeTo(DataOutputStream out) throws IOException {
        out.write(MARKER);
        out.writeInt(inputs);
        out.writeInt(timersFired);
        out.writeInt(timersLimit);
    }

    /** Returns null, and consumes nothing, if the stream holds an ordinary snapshot. */
    static @Nullable EntryRest readFrom(PushbackInputStream stream) throws IOException {
        byte[] start = stream.readNBytes(MARKER_BYTES);
        if (!Arrays.equals(start, MARKER)) {
            stream.unread(start);
            return null;
        }
        DataInputStream in = new DataInputStream(stream);
        return new EntryRest(in.readInt(), in.readInt(), in.readInt());
    }

    /** Consumes a reader, and returns the number of inputs that it had left. */
    static int count(InputReader reader) {
        int count = 0;
        while (reader.next()) {
            count++;
        }
        return count;
    }
}

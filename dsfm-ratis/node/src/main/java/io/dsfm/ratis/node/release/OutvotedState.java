package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The group's state at a point where an instance of this node had another. The log need not have that digest, and a replay may skip it.
 * The node therefore stores it, or a restart would repeat the bug and trust the result.
 */
public record OutvotedState(StatePoint point, long digest) {

    /** Returns null if there is none, or if the snapshot at {@code snapshotIndex} has replaced the wrong state. */
    public static @Nullable OutvotedState read(Path directory, long snapshotIndex) {
        String text = SmallFile.OUTVOTED_STATE.readOrIgnore(directory).strip();
        if (text.isEmpty()) {
            return null;
        }

        long[] fields =
                Arrays.stream(text.split(" ")).mapToLong(Long::parseLong).toArray();
        EntryId entry = new EntryId(fields[0], fields[1]);
        StatePoint point = new StatePoint(entry, fields[2], fields[3], fields[4], (int) fields[5], fields[6] != 0);
        return entry.index() > snapshotIndex ? new OutvotedState(point, fields[7]) : null;
    }

    void write(Path directory) throws IOException {
        LongStream fields = LongStream.of(
                point.entry().term(),
                point.index(),
                point.sequence(),
                point.position(),
                point.chainDigest(),
                point.version(),
                point.isPeriodic() ? 1 : 0,
                digest);
        SmallFile.OUTVOTED_STATE.write(
                directory, fields.mapToObj(Long::toString).collect(Collectors.joining(" ", "", "\n")));
    }
}

package io.dsfm.ratis.stored.results;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The newest result on a node's disk, read before the node starts. It is known to be committed, since only committed
 * results are stored.
 *
 * @param index the index of the log entry that contains its input
 */
public record NewestResult(long sequence, long index) {

    /** Returns the newest intact result in a directory, if any, without modifying the files. */
    public static Optional<NewestResult> in(Path directory) throws IOException {
        List<Path> files = DiskLog.files(directory);
        for (int i = files.size() - 1; i >= 0; i--) {
            Optional<NewestResult> newest = newestIn(files.get(i));
            if (newest.isPresent()) {
                return newest;
            }
        }
        return Optional.empty();
    }

    /** Returns the record of the newest intact result in a directory, if any. */
    public static Optional<byte[]> recordIn(Path directory) throws IOException {
        List<Path> files = DiskLog.files(directory);
        for (int i = files.size() - 1; i >= 0; i--) {
            Optional<NewestResult> newest = newestIn(files.get(i));
            if (newest.isPresent()) {
                List<byte[]> found = new ArrayList<>();
                try (FileChannel in = FileChannel.open(files.get(i))) {
                    FrameCursor frames = FrameCursor.of(in, Segment.firstSequence(files.get(i)));
                    while (found.isEmpty() && frames.next()) {
                        frames.read(newest.get().sequence(), found::add);
                    }
                }
                return found.stream().findFirst();
            }
        }
        return Optional.empty();
    }

    private static Optional<NewestResult> newestIn(Path file) throws IOException {
        try {
            return ResultsEnd.of(file).newest();
        } catch (FileSystemException e) {
            throw e; // a file that cannot be opened is not necessarily damaged
        } catch (IOException e) {
            return Optional.empty(); // the store repairs it
        }
    }
}

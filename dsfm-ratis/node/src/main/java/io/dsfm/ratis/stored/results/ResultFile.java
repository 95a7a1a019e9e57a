package io.dsfm.ratis.stored.results;

import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** What a result file should start with, as of some moment. It may have grown, shrunk or been deleted since. */
public record ResultFile(Path path, long firstSequence, long lastSequence, long sizeBytes) {

    /** Reads the file, and returns whether it has these results. Any thread. */
    public boolean isAsExpected() {
        try (FileChannel in = FileChannel.open(path, READ)) {
            FrameCursor frames = new FrameCursor(in, FrameCursor.newChunk(), 0, firstSequence, sizeBytes);
            while (frames.next()) {
                // each step verifies a checksum
            }
            return frames.isAtEnd() && frames.lastSequence() == lastSequence;
        } catch (IOException e) {
            return false;
        }
    }
}

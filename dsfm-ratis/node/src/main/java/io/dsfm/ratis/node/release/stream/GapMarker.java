package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.config.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that exists while the stored results have a gap that waits for a replay. A start reads only the newest result file, so it
 * would otherwise let the log be compacted before it had found the gap.
 *
 * <p>Threading: the stream thread.
 */
final class GapMarker {

    private static final Logger LOG = LoggerFactory.getLogger(GapMarker.class);
    private static final String FILE = "incomplete";

    private final Path directory;
    private boolean isSet;

    GapMarker(Path directory) {
        this.directory = directory;
    }

    /** Returns whether the previous run has left a gap. */
    boolean load() {
        isSet = Files.exists(directory.resolve(FILE));
        return isSet;
    }

    /** A failure is not retried, because the scrubber finds the gap too. */
    void set(boolean hasGap) {
        if (hasGap == isSet) {
            return;
        }
        isSet = hasGap;
        try {
            if (hasGap) {
                DurableFile.write(directory, FILE, new byte[0]);
            } else {
                Files.deleteIfExists(directory.resolve(FILE));
            }
        } catch (IOException e) {
            LOG.debug("cannot record whether results are missing: {}", e.toString());
        }
    }
}

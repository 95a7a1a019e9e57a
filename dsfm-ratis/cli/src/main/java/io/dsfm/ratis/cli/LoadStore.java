package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.config.DurableFile;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The directory with a load's checkpoint and rejected rows. One process uses it at a time. */
final class LoadStore implements AutoCloseable {
    private static final String CHECKPOINT = "checkpoint.json";
    private static final int FORMAT = 1;

    /** The progress through the rows whose results are recorded. The field names are the stored format. */
    static final class Checkpoint {
        public int format = FORMAT;
        public Map<String, String> identity = Map.of();
        public long clientId = new SecureRandom().nextLong(1, Long.MAX_VALUE);

        // These two decide which rows get a request number, so a load keeps them even if the group's change.
        public byte[] schema = {};
        public int maxInputBytes;

        public long accepted;
        public long rejected;
        public long rejectedBytes;
        public long requestNumber;

        /** That of the last recorded result, or one from before the load. */
        public long sequence;

        /** Whether further rows may have been sent. */
        public boolean inFlight;
    }

    private final Path directory;
    private final FileChannel lock;
    private @Nullable FileChannel rejections;

    LoadStore(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory.toAbsolutePath());
        DurableFile.force(this.directory.resolve(".."));
        lock = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
    }

    /** Takes the lock, and returns the checkpoint to continue from. A load that had no effect starts again. */
    Checkpoint open(Map<String, String> identity) throws IOException {
        if (lock.tryLock() == null) {
            throw new IllegalArgumentException("another process is loading it: state=" + directory);
        }
        Path file = directory.resolve(CHECKPOINT);
        Checkpoint saved =
                Files.notExists(file) ? new Checkpoint() : RowFile.JSON.readValue(file.toFile(), Checkpoint.class);
        if (saved.format != FORMAT) {
            throw new IllegalArgumentException(file + " has format " + saved.format + "; use the dsfm that wrote it");
        }
        if (saved.accepted == 0 && !saved.inFlight && !saved.identity.equals(identity)) {
            saved = new Checkpoint();
            saved.identity = identity;
        }
        for (String key : identity.keySet()) {
            if (!identity.get(key).equals(saved.identity.get(key))) {
                throw new IllegalArgumentException(
                        "the %s changed since a load that got through at least %d rows: was '%s', is '%s'. To send every row again, delete %s or use another --state"
                                .formatted(
                                        key,
                                        saved.accepted + saved.rejected,
                                        saved.identity.get(key),
                                        identity.get(key),
                                        directory));
            }
        }
        return saved;
    }

    /** Opens the rejected rows, and drops those after the checkpoint, which will be written again. */
    void openRejections(Path file, long sizeBytes) throws IOException {
        rejections = FileChannel.open(file, CREATE, WRITE);
        if (rejections.size() < sizeBytes) {
            throw new IllegalArgumentException("rejected rows are missing from " + file + "; put that file back");
        }
        rejections.truncate(sizeBytes).position(sizeBytes);
    }

    /** Appends a rejected row, and returns the file's new size. */
    long reject(String text) throws IOException {
        Channels.newOutputStream(rejections).write(text.getBytes(UTF_8));
        return rejections.position();
    }

    void save(Checkpoint checkpoint) throws IOException {
        rejections.force(false);
        DurableFile.write(directory, CHECKPOINT, RowFile.JSON.writeValueAsBytes(checkpoint));
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (rejections != null) {
                rejections.close();
            }
        }
    }
}

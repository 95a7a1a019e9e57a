package io.dsfm.ratis.cli.load;

import static io.dsfm.ratis.loader.RowFile.require;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.loader.RowFile;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;

/** A load's progress through the rows whose results are recorded. The public fields are the checkpoint's stored format. */
final class LoadStore {
    private static final String CHECKPOINT = "checkpoint.json";

    /**
     * All formats have the same fields. The writers of format 1 rejected rows that now get a request number, and knew one dialect.
     * Those of format 2 gave a request number to rows that are now malformed, and those of format 3 gave none to
     * {@linkplain RowFile#hasLooseRows loose rows}.
     */
    static final int FORMAT = 4;

    private static final int FORMAT_WITHOUT_LOOSE_ROWS = 3;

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

    long total;
    Path rejections;
    final StringBuilder unsavedRejections = new StringBuilder();

    /** Reads the checkpoint in a directory that the caller has locked. A load that had no effect starts again. */
    static LoadStore open(Path directory, Map<String, String> identity) throws IOException {
        Path file = directory.resolve(CHECKPOINT);
        var saved = Files.notExists(file) ? new LoadStore() : RowFile.JSON.readValue(file.toFile(), LoadStore.class);
        require(
                saved.format >= 1 && saved.format <= FORMAT,
                file + " has format " + saved.format + "; use the dsfm that wrote it");
        boolean mayDiffer = saved.format != FORMAT || !saved.identity.equals(identity);
        boolean hadNoEffect = saved.accepted == 0 && !saved.inFlight;
        if (hadNoEffect && mayDiffer) {
            saved = new LoadStore();
            saved.identity = identity;
        }
        // This version may have asked for an option that the older one lacks, or did not need.
        saved.requireSameReading(Objects.equals(identity.get("options"), saved.identity.get("options")));
        for (String key : identity.keySet()) {
            require(
                    identity.get(key).equals(saved.identity.get(key)),
                    "the %s changed since a load that got through at least %d rows: was '%s', is '%s'. To send every row again, delete %s or use another --state"
                            .formatted(key, saved.rows(), saved.identity.get(key), identity.get(key), directory));
        }
        return saved;
    }

    /** Refuses to continue the load of an older version, unless that surely counted the rows in question as this one does. */
    void requireSameReading(boolean isSure) {
        require(
                format == FORMAT || isSure,
                "an older dsfm started this load, and may have read its rows differently; finish it with that version");
    }

    /** Refuses to continue the load of an older version, unless that surely found the same rows malformed. */
    void requireSameMalformedRows(RowFile rows, boolean hasMalformedRows) {
        if (format == FORMAT_WITHOUT_LOOSE_ROWS) {
            requireSameReading(!rows.hasLooseRows());
        } else {
            // Format 2 did not apply --null inside a list.
            requireSameReading(
                    !hasMalformedRows && format > 1 && !identity.get("options").contains(", null="));
        }
    }

    /** With nothing in flight, a new client id lets any caller resume, and without the result stream. */
    void leaveSession() {
        clientId = new LoadStore().clientId;
        requestNumber = 0;
        inFlight = false;
    }

    long rows() {
        return accepted + rejected;
    }

    /** Writes the rejected rows, replacing any that a crash has left after the last checkpoint, and then the checkpoint. */
    void save() throws IOException {
        try (FileChannel out = FileChannel.open(rejections, CREATE, WRITE)) {
            require(out.size() >= rejectedBytes, "rows are missing from " + rejections + "; put that file back");
            out.truncate(rejectedBytes).position(rejectedBytes);
            Channels.newOutputStream(out).write(unsavedRejections.toString().getBytes(UTF_8));
            out.force(false);
            rejectedBytes = out.position();
        }
        unsavedRejections.setLength(0);
        DurableFile.write(rejections.toAbsolutePath().getParent(), CHECKPOINT, RowFile.JSON.writeValueAsBytes(this));
    }
}

package io.dsfm.ratis.support.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.SupersededData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The small files in a data directory, with each file's checksum and what happens if it is damaged. The class that owns a file parses
 * and repairs it. A write is atomic and durable, except for the files that their owners overwrite in place.
 *
 * <p>Threading: any thread that may block. The owner orders the writes to its file.
 */
public enum SmallFile {
    // In the data directory
    IDENTITY("dsfm.properties", Checksum.COMMENT, OnDamage.REJOIN),
    JOIN_STATE("membership", Checksum.COMMENT, OnDamage.REJOIN),
    MEMBERS("members", Checksum.COMMENT, OnDamage.REWRITE),
    BUILDS("builds", Checksum.LAST_LINE, OnDamage.REWRITE),
    VERSIONS("versions", Checksum.TRAILER, OnDamage.IGNORE),
    FOUNDING("founded", Checksum.COMMENT, OnDamage.IGNORE),
    ANCESTORS("ancestors", Checksum.LAST_LINE, OnDamage.IGNORE_UNTIL_COPIED),
    INHERITED_CALLERS("inherited-callers", Checksum.LAST_LINE, OnDamage.IGNORE_UNTIL_COPIED),
    PERMITTED_METHODS("permitted-methods", Checksum.NONE, OnDamage.IGNORE),
    PEER_FEATURES("peers-with-keys", Checksum.NONE, OnDamage.IGNORE),
    STAGED_JAR("staged-jar", Checksum.NONE, OnDamage.IGNORE),
    LAST_CALLS("last-calls", Checksum.IN_CONTENT, OnDamage.IGNORE),
    OUTVOTED_STATE("outvoted-state", Checksum.LAST_LINE, OnDamage.IGNORE),
    CLEAN_SHUTDOWN("stopped-in-order", Checksum.IN_CONTENT, OnDamage.ASSUME_WORST),
    ACKNOWLEDGED_ENTRY("word-given", Checksum.IN_CONTENT, OnDamage.ASSUME_WORST),
    SYNCED_ENTRY("log-synced", Checksum.IN_CONTENT, OnDamage.REJOIN),
    VOTE_COPY("vote-given", Checksum.IN_CONTENT, OnDamage.REWRITE),
    ABANDONED("given-up", Checksum.NONE, OnDamage.STILL_MARKS),
    SUPERSEDED(SupersededData.FILE, Checksum.NONE, OnDamage.STILL_MARKS),

    // In Ratis's directory for the group
    VOTE("raft-meta", Checksum.NONE, OnDamage.REWRITE),
    SKIPS("skipped-inputs", Checksum.LAST_LINE, OnDamage.SET_ASIDE),
    EARLIER_VOTES("slow-calls", Checksum.LAST_LINE, OnDamage.SET_ASIDE),
    COMPACTED_TERMS("compacted-terms", Checksum.LAST_LINE, OnDamage.IGNORE),
    RESTORED_TERM("restored-term", Checksum.LAST_LINE, OnDamage.IGNORE),
    RESTORES("restores", Checksum.LAST_LINE, OnDamage.IGNORE),
    UNREADABLE_LOG("unreadable-log", Checksum.NONE, OnDamage.STILL_MARKS),

    // With the stored results
    CHOICES("last-choice", Checksum.IN_CONTENT, OnDamage.IGNORE),
    LOST_GAPS("lost-gaps", Checksum.NONE, OnDamage.IGNORE),
    OPEN_GAPS("incomplete", Checksum.NONE, OnDamage.STILL_MARKS),
    UNCHECKED_RESULTS("unchecked", Checksum.NONE, OnDamage.STILL_MARKS);

    /** What a starting node does about a damaged file. Each text is also the file's entry in the manual. */
    public enum OnDamage {
        /** The node only loses a convenience, or can learn the content again. */
        IGNORE("It is ignored."),
        /** The node runs without it, but cannot learn the content again. */
        IGNORE_UNTIL_COPIED("It is ignored. Copy it from another node."),
        /** The content could only spare the node a precaution. */
        ASSUME_WORST("The node assumes an unclean shutdown."),
        /** A marker, which takes effect even if its content is unreadable. */
        STILL_MARKS("The marker still takes effect."),
        /** The node has the content elsewhere. */
        REWRITE("It is written again."),
        /** The other nodes have the content, so a single node cannot start. */
        SET_ASIDE("It is set aside."),
        /** The node can no longer prove who it is, or what it has acknowledged. */
        REJOIN("The node rejoins.");

        private final String text;

        OnDamage(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    private enum Checksum {
        NONE,
        /** The owner checks each record. */
        IN_CONTENT,
        /** A first line, which earlier versions ignore and do not write. An operator deletes it to edit the file. */
        COMMENT,
        LAST_LINE,
        /** Four bytes at the end. */
        TRAILER
    }

    private static final Logger LOG = LoggerFactory.getLogger(SmallFile.class);

    private static final String COMMENT = "# checksum ";
    private static final String LAST_LINE = "checksum=";

    private final String fileName;
    private final Checksum checksum;
    private final OnDamage onDamage;

    SmallFile(String fileName, Checksum checksum, OnDamage onDamage) {
        this.fileName = fileName;
        this.checksum = checksum;
        this.onDamage = onDamage;
    }

    public String fileName() {
        return fileName;
    }

    public OnDamage onDamage() {
        return onDamage;
    }

    public Path in(Path directory) {
        return directory.resolve(fileName);
    }

    public boolean exists(Path directory) {
        return Files.exists(in(directory));
    }

    /**
     * Returns the text without its checksum. That of a missing file is empty.
     *
     * @param remedy what to do if the file is damaged
     */
    public String read(Path directory, String remedy) throws IOException, DamagedDataException {
        byte[] stored = readUnchecked(directory);
        return stored == null ? "" : new String(check(stored, in(directory), remedy), charset());
    }

    /** Like {@link #read}, for a file whose damage is ignored. One that cannot be read is empty too. */
    public String readOrIgnore(Path directory) {
        return new String(readBytesOrIgnore(directory, ""), charset());
    }

    /** Like {@link #readOrIgnore}, but fails for a file that cannot be opened. It may be intact, and its content matters. */
    public String readUnlessDamaged(Path directory) throws IOException {
        return new String(readUnlessDamaged(directory, ""), charset());
    }

    public byte[] readBytesOrIgnore(Path directory) {
        return readBytesOrIgnore(directory, "");
    }

    /** The suffix tells several files of one kind apart. */
    public byte[] readBytesOrIgnore(Path directory, String suffix) {
        try {
            return readUnlessDamaged(directory, suffix);
        } catch (IOException e) {
            LOG.warn("ignoring a file that cannot be opened: {}", e.toString());
            return new byte[0];
        }
    }

    private byte[] readUnlessDamaged(Path directory, String suffix) throws IOException {
        if (onDamage != OnDamage.IGNORE && onDamage != OnDamage.IGNORE_UNTIL_COPIED) {
            throw new IllegalStateException("this file's damage must not be ignored: " + fileName);
        }
        Path file = directory.resolve(fileName + suffix);
        String remedy = onDamage == OnDamage.IGNORE ? "the node does not need it" : "copy the file from another node";
        try {
            return check(DamagedFiles.readOrEmpty(file), file, remedy);
        } catch (NoSuchFileException e) {
            return new byte[0];
        } catch (DamagedDataException e) {
            LOG.warn("continuing without a file: {}", e.getMessage());
            return new byte[0];
        }
    }

    /** Returns the stored bytes, or null if there is no file. One on a bad sector is empty. */
    public byte @Nullable [] readUnchecked(Path directory) throws IOException {
        try {
            return DamagedFiles.readOrEmpty(in(directory));
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Whether the file exists and has a correct checksum. One that cannot be opened for another reason counts as intact. */
    public boolean isIntact(Path directory) {
        try {
            byte[] stored = readUnchecked(directory);
            return stored != null && Arrays.equals(stored, withChecksum(withoutChecksum(stored)));
        } catch (IOException e) {
            return e instanceof FileSystemException;
        }
    }

    public void write(Path directory, String text) throws IOException {
        write(directory, text.getBytes(charset()));
    }

    public void write(Path directory, byte[] content) throws IOException {
        write(directory, "", content);
    }

    /** The suffix tells several files of one kind apart. */
    public void write(Path directory, String suffix, byte[] content) throws IOException {
        DurableFile.write(directory, fileName + suffix, withChecksum(content));
    }

    public void delete(Path directory) throws IOException {
        Files.deleteIfExists(in(directory));
    }

    private Charset charset() {
        return checksum == Checksum.LAST_LINE ? ISO_8859_1 : UTF_8;
    }

    private byte[] check(byte[] stored, Path file, String remedy) throws DamagedDataException {
        if (checksum == Checksum.COMMENT && !new String(stored, ISO_8859_1).startsWith(COMMENT)) {
            return stored;
        }
        byte[] content = withoutChecksum(stored);
        if (!Arrays.equals(stored, withChecksum(content))) {
            throw new DamagedDataException(file, "a wrong checksum", remedy);
        }
        return content;
    }

    private byte[] withoutChecksum(byte[] stored) {
        String text = new String(stored, ISO_8859_1);
        return switch (checksum) {
            case NONE, IN_CONTENT -> stored;
            case COMMENT -> Arrays.copyOfRange(stored, text.indexOf('\n') + 1, stored.length);
            case LAST_LINE -> Arrays.copyOf(stored, Math.max(0, text.lastIndexOf(LAST_LINE)));
            case TRAILER -> Arrays.copyOf(stored, Math.max(0, stored.length - Integer.BYTES));
        };
    }

    private byte[] withChecksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        String hex = Long.toHexString(crc.getValue());
        return switch (checksum) {
            case NONE, IN_CONTENT -> content;
            case COMMENT -> join((COMMENT + hex + "\n").getBytes(ISO_8859_1), content);
            case LAST_LINE -> join(content, (LAST_LINE + hex + "\n").getBytes(ISO_8859_1));
            case TRAILER ->
                join(
                        content,
                        ByteBuffer.allocate(Integer.BYTES)
                                .putInt((int) crc.getValue())
                                .array());
        };
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }
}

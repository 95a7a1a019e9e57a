package io.dsfm.sample.matching.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.FileStore;
import quickfix.FileStoreFactory;
import quickfix.SessionID;
import quickfix.SessionSettings;

/**
 * One FIX session's cache: its sequence numbers, its latest messages, and a mark that says from which period of service they
 * are. QuickFIX/J's file store never drops a message, so each segment of the sequence numbers has a store of its own.
 *
 * <p>Each message is stored with a checksum, and with the number of the report that was to be sent after it. So one write both
 * gives a report its MsgSeqNum and records it as sent.
 *
 * <p>Threading: {@link SessionStore}'s monitor.
 */
final class SessionFiles {

    private static final Logger LOG = LoggerFactory.getLogger(SessionFiles.class);

    static final String NO_MARK = "";
    /** The sequence numbers are not those that the trader has. */
    static final String LOST = "lost";

    /** The current segment and the one before it are kept. */
    private static final int MESSAGES_PER_SEGMENT = 20_000;

    private static final int INDEX_ENTRY_BYTES = 16;
    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    record Stored(long nextReport, String message) {}

    /** Has only the sequence numbers and the time of their last reset. */
    final FileStore numbers;

    private final Path directory;
    private final SessionID session;

    private @Nullable FileStore current;
    private int currentSegment;

    SessionFiles(Path directory, SessionID session) throws IOException {
        this.directory = directory;
        this.session = session;
        FileStore opened = tryOpen(directory);
        if (opened == null) {
            setMark(LOST);
            opened = open(directory);
        }
        numbers = opened;
    }

    String mark() throws IOException {
        Path file = directory.resolve("mark");
        return Files.exists(file) ? Files.readString(file, ISO_8859_1) : NO_MARK;
    }

    void setMark(String mark) throws IOException {
        Files.writeString(Files.createDirectories(directory).resolve("mark"), mark);
    }

    /** Whether the sequence numbers say that nothing was sent, although there are messages. */
    boolean haveLostNumbers() throws IOException {
        return numbers.getNextSenderMsgSeqNum() == 1 && Files.exists(directory.resolve("messages"));
    }

    void reset() throws IOException {
        closeSegment();
        delete(directory.resolve("messages"));
        Files.createDirectories(directory);
        numbers.reset();
    }

    void write(int sequence, Stored stored) throws IOException {
        int segment = sequence / MESSAGES_PER_SEGMENT;
        if (current == null || segment != currentSegment) {
            closeSegment();
            delete(pathOf(segment - 2));
            FileStore opened = tryOpen(pathOf(segment));
            current = opened != null ? opened : open(pathOf(segment));
            currentSegment = segment;
        }
        String text = stored.nextReport + " " + stored.message;
        current.set(sequence, checksum(text) + " " + text);
    }

    /** Leaves out the messages that are missing or damaged. */
    List<Stored> read(int first, int last) {
        List<String> texts = new ArrayList<>();
        for (int segment = first / MESSAGES_PER_SEGMENT; segment <= last / MESSAGES_PER_SEGMENT; segment++) {
            int start = segment * MESSAGES_PER_SEGMENT;
            try {
                read(segment, Math.max(first, start), Math.min(last, start + MESSAGES_PER_SEGMENT - 1), texts);
            } catch (IOException | RuntimeException e) {
                LOG.warn("cannot read sent messages: session={}, cause={}", session, e.toString());
            }
        }
        List<Stored> intact = new ArrayList<>();
        for (String text : texts) {
            String[] parts = text.split(" ", 3);
            if (parts.length == 3 && parts[0].equals(checksum(parts[1] + " " + parts[2]))) {
                intact.add(new Stored(Long.parseLong(parts[1]), parts[2]));
            }
        }
        return intact;
    }

    private void read(int segment, int first, int last, List<String> texts) throws IOException {
        if (current != null && segment == currentSegment) {
            current.get(first, last, texts);
        } else if (Files.exists(pathOf(segment))) {
            try (FileStore older = open(pathOf(segment))) {
                older.get(first, last, texts);
            }
        }
    }

    void close() throws IOException {
        closeSegment();
        numbers.close();
    }

    private void closeSegment() throws IOException {
        if (current != null) {
            current.close();
            current = null;
        }
    }

    private Path pathOf(int segment) {
        return directory.resolve("messages").resolve(Integer.toString(segment));
    }

    /** Deletes a damaged store, and returns null then. */
    private @Nullable FileStore tryOpen(Path store) throws IOException {
        try {
            return open(store);
        } catch (IOException e) {
            LOG.warn("discards damaged files of a session: session={}, cause={}", session, e.getMessage());
            delete(store);
            return null;
        }
    }

    private FileStore open(Path store) throws IOException {
        requirePlausibleLengths(store);
        SessionSettings settings = new SessionSettings();
        settings.setString(session, FileStoreFactory.SETTING_FILE_STORE_PATH, store.toString());
        settings.setLong(session, FileStoreFactory.SETTING_FILE_STORE_MAX_CACHED_MSGS, MESSAGES_PER_SEGMENT + 1);
        try {
            return (FileStore) new FileStoreFactory(settings).create(session);
        } catch (RuntimeException e) {
            throw new IOException(e);
        }
    }

    /** QuickFIX/J allocates whatever length its index gives. An entry is a MsgSeqNum, an offset and that length. */
    private static void requirePlausibleLengths(Path store) throws IOException {
        try (DirectoryStream<Path> indexes = Files.newDirectoryStream(Files.createDirectories(store), "*.header")) {
            for (Path index : indexes) {
                ByteBuffer entries = ByteBuffer.wrap(Files.readAllBytes(index));
                for (int end = INDEX_ENTRY_BYTES; end <= entries.limit(); end += INDEX_ENTRY_BYTES) {
                    if (Integer.toUnsignedLong(entries.getInt(end - Integer.BYTES)) > MAX_MESSAGE_BYTES) {
                        throw new IOException("an index is damaged: file=" + index);
                    }
                }
            }
        }
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static String checksum(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(ISO_8859_1));
        return Long.toHexString(checksum.getValue());
    }
}

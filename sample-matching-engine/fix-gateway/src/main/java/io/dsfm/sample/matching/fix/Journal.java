package io.dsfm.sample.matching.fix;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's state and its only file: a snapshot, followed by the entries since then. When the entries outgrow the
 * snapshot, the file is replaced atomically by a new snapshot. A record is its length, the length's complement, a checksum
 * and a serialized object.
 *
 * <p>Threading: this object's monitor guards the state. Never call QuickFIX/J or DSFM while holding it.
 *
 * <p>Failure: the process halts if an entry cannot be written. It holds the monitor then, so nobody acts on that entry.
 */
final class Journal {

    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private static final int HEADER_BYTES = 3 * Integer.BYTES;
    private static final long MIN_ENTRY_BYTES = 16 << 20;
    /** Some work becomes due by time alone. */
    private static final long POLL_MILLIS = 500;

    private static final ObjectInputFilter OWN_CLASSES = ObjectInputFilter.Config.createFilter(
            Journal.class.getPackageName().replaceFirst("fix$", "**") + ";java.lang.*;java.math.*;java.util.*;!*");

    private final Path file;
    private final State state;
    /** Locked for as long as the process lives. */
    private final FileChannel lock;
    /** Keeps {@link #out} open during an fsync, without blocking the writers. */
    private final Object syncing = new Object();

    private FileOutputStream out;
    private long snapshotBytes;
    private long entryBytes;

    Journal(Path directory) throws IOException {
        file = Files.createDirectories(directory).resolve("journal");
        lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            throw new IOException("another gateway is using the directory: directory=" + directory);
        }
        state = Files.exists(file) ? replay(ByteBuffer.wrap(Files.readAllBytes(file))) : new State();
        out = writeSnapshot();
    }

    /** Applies and writes an entry. It then survives the end of this process, but not yet a power cut. */
    synchronized void append(Entry entry) {
        try {
            entry.apply(state);
            entryBytes += write(out, entry);
        } catch (IOException | RuntimeException | Error e) {
            throw failed(e);
        }
        if (entryBytes > Math.max(MIN_ENTRY_BYTES, snapshotBytes)) {
            compact();
        }
        notifyAll();
    }

    synchronized <T> T read(Function<State, T> reader) {
        return reader.apply(state);
    }

    synchronized void await(Predicate<State> condition) throws InterruptedException {
        while (!condition.test(state)) {
            wait();
        }
    }

    /** Waits for work, and returns it once the entries that caused it survive a power cut. One fsync covers a whole batch. */
    <T> List<T> awaitDurable(Function<State, List<T>> due) throws InterruptedException {
        List<T> work;
        synchronized (this) {
            for (work = due.apply(state); work.isEmpty(); work = due.apply(state)) {
                wait(POLL_MILLIS);
            }
        }
        synchronized (syncing) {
            try {
                out.getFD().sync();
            } catch (IOException e) {
                throw failed(e);
            }
        }
        return work;
    }

    synchronized void compact() {
        synchronized (syncing) {
            try {
                out.close();
                out = writeSnapshot();
            } catch (IOException | RuntimeException | Error e) {
                throw failed(e);
            }
        }
    }

    private FileOutputStream writeSnapshot() throws IOException {
        Path next = file.resolveSibling("journal.next");
        FileOutputStream stream = new FileOutputStream(next.toFile());
        snapshotBytes = write(stream, state);
        entryBytes = 0;
        stream.getFD().sync();
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent())) {
            directory.force(true);
        }
        return stream;
    }

    private static int write(FileOutputStream stream, Serializable value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(new byte[HEADER_BYTES]);
        try (ObjectOutputStream objects = new ObjectOutputStream(bytes)) {
            objects.writeObject(value);
        }
        ByteBuffer record = ByteBuffer.wrap(bytes.toByteArray());
        int length = record.limit() - HEADER_BYTES;
        stream.write(record.putInt(length)
                .putInt(~length)
                .putInt(checksum(record, 0, length))
                .array());
        return record.limit();
    }

    /** Only the last entry can be torn by a crash, and nothing was done on its account. */
    private State replay(ByteBuffer records) {
        if (!isRecord(records, 0)) {
            throw damaged(0);
        }
        State replayed = (State) next(records);
        while (isRecord(records, records.position())) {
            ((Entry) next(records)).apply(replayed);
        }
        if (IntStream.range(records.position(), records.limit()).anyMatch(offset -> isRecord(records, offset))) {
            throw damaged(records.position());
        }
        if (records.hasRemaining()) {
            LOG.warn("dropped a torn record at the end of the journal: sizeBytes={}", records.remaining());
        }
        return replayed;
    }

    private static boolean isRecord(ByteBuffer records, int offset) {
        int roomBytes = records.limit() - offset - HEADER_BYTES;
        int length = roomBytes > 0 ? records.getInt(offset) : 0;
        return length > 0
                && length <= roomBytes
                && records.getInt(offset + Integer.BYTES) == ~length
                && records.getInt(offset + 2 * Integer.BYTES) == checksum(records, offset, length);
    }

    private Object next(ByteBuffer records) {
        int start = records.position() + HEADER_BYTES;
        int length = records.getInt();
        records.position(start + length);
        try (var objects = new ObjectInputStream(
                new ByteArrayInputStream(records.array(), records.arrayOffset() + start, length))) {
            objects.setObjectInputFilter(OWN_CLASSES);
            return objects.readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw Exit.INCONSISTENT.halt("the journal is from another version of the gateway: file=" + file + ", " + e);
        }
    }

    private static int checksum(ByteBuffer records, int offset, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(records.slice(offset + HEADER_BYTES, length));
        return (int) checksum.getValue();
    }

    private Error damaged(int offset) {
        return Exit.INCONSISTENT.halt("the journal is damaged: file=" + file + ", offset=" + offset);
    }

    private Error failed(Throwable cause) {
        LOG.debug("journal failure", cause);
        return Exit.FAILED.halt("cannot write the journal: file=" + file + ", cause=" + cause);
    }
}

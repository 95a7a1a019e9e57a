package io.dsfm.ratis.faults.random;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The calls that one node has ever fsynced in its log. It reads the files, and so relies on nothing that the node reports.
 *
 * <p>Threading: any thread.
 */
final class DurableCalls {

    /** A flipped bit can put any number here. */
    private final Set<Long> numbers = new HashSet<>();

    private final Map<Path, Long> readBytes = new HashMap<>();

    /** Notes that a file is durable up to a position. Only the log's directory counts, where a start also copies a segment. */
    synchronized void onDurable(Path file, long position) {
        if (!file.resolveSibling("").endsWith("current")) {
            return;
        }
        long before = readBytes.getOrDefault(file, 0L);
        long from = before > position ? 0 : Math.max(0, before - Call.BYTES);
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            byte[] bytes = new byte[(int) Math.max(0, Math.min(position, in.length()) - from)];
            in.seek(from);
            in.readFully(bytes);
            numbers.addAll(Call.numbersIn(ByteBuffer.wrap(bytes)));
            readBytes.put(file, position);
        } catch (IOException e) {
            readBytes.remove(file); // the node has renamed or deleted it
        }
    }

    /** A new run may write other bytes under the same names. */
    synchronized void onStart() {
        readBytes.clear();
    }

    synchronized boolean contains(long number) {
        return numbers.contains(number);
    }
}

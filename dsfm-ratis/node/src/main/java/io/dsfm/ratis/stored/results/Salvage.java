package io.dsfm.ratis.stored.results;

import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Finds the intact results in a damaged file, including those after the damage. */
final class Salvage {

    private static final int PAGE_BYTES = 4 << 10;

    private Salvage() {}

    /** Appends the intact results up to {@code lastSequence} to a log. */
    static void copy(Path file, long lastSequence, DiskLog target) throws IOException {
        ByteBuffer bytes = readablePages(file);
        long next = Segment.firstSequence(file);
        int at = 0;
        while (at + Frame.HEADER_BYTES <= bytes.limit()) {
            long sequence = Frame.firstSequence(bytes, at);
            boolean isLikely = sequence >= next && sequence - next <= bytes.limit();
            if (!isLikely || !Frame.isWhole(bytes, at)) {
                at++;
                continue;
            }
            for (byte[] record : Frame.records(bytes, at)) {
                if (sequence <= lastSequence) {
                    target.append(record, record.length);
                }
                sequence++;
            }
            next = sequence;
            at += (int) Frame.sizeBytes(bytes, at);
        }
    }

    /** Returns the file's content, with zeros for the pages that the disk cannot read. */
    private static ByteBuffer readablePages(Path file) throws IOException {
        try (FileChannel in = FileChannel.open(file, READ)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(in.size()));
            for (int at = 0; at < bytes.limit(); at += PAGE_BYTES) {
                ByteBuffer page = bytes.slice(at, Math.min(PAGE_BYTES, bytes.limit() - at));
                try {
                    while (page.hasRemaining() && in.read(page, (long) at + page.position()) >= 0) {
                        // read until the page is full or the file ends
                    }
                } catch (IOException e) {
                    // The frames in this page fail their checksums.
                }
            }
            return bytes;
        }
    }
}

package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * An object with consecutive committed entries, as a gzipped backup without a snapshot. Chunks may overlap. Each starts
 * where another ends, so in the order of their keys, one that starts later than its predecessor's end follows a gap.
 *
 * @param index the last entry, whose term and time follow
 * @param afterIndex the entry before the first one
 */
public record LogChunk(long index, long afterIndex, long term, long timestampNanos) {

    static final String FOLDER = "log/";
    private static final Pattern KEY = Pattern.compile("log/(\\d{8})/(\\d{4})/(\\d{4})-(\\d+)-(\\d+)-(\\d+)\\.gz");

    static Stream<LogChunk> parse(String key) {
        return Stream.of(KEY.matcher(key))
                .filter(Matcher::matches)
                .map(parts -> new LogChunk(
                        Long.parseLong(parts.group(1) + parts.group(2) + parts.group(3)),
                        Long.parseLong(parts.group(4)),
                        Long.parseLong(parts.group(5)),
                        Long.parseLong(parts.group(6))));
    }

    /** The index is split, so that no directory grows with the archive's age. */
    static String prefix(long index) {
        return FOLDER
                + new StringBuilder(Archive.sortable(index)).insert(12, '/').insert(8, '/');
    }

    public String key() {
        return prefix(index) + "-" + afterIndex + "-" + term + "-" + timestampNanos + ".gz";
    }

    /** Reads and verifies the whole object. */
    public ChunkContent read(Archive archive, long identity) throws IOException {
        return Archive.confirmingDamage(() -> decode(archive.bytes(key()), identity));
    }

    private ChunkContent decode(byte[] compressed, long identity) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            BackupReader reader = new BackupReader(new BufferedInputStream(in));
            ChunkContent content = new ChunkContent(this, reader.header().id(), reader.entries());
            if (reader.header().origin().identity() != identity || !content.matchesKey()) {
                throw new DamagedBackupException("it has the content of another object or group");
            }
            return content;
        } catch (IOException e) { // the bytes are in memory, so this is no network fault
            throw new DamagedBackupException(key() + ": " + Objects.requireNonNullElse(e.getMessage(), "truncated"));
        }
    }
}

package io.dsfm.ratis.loader;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a file that belong to one shard. A malformed row has no key, and belongs to the first shard, so that it is
 * reported once.
 *
 * <p>Invariants: a row's owner depends only on the file, the options, the load's schema and the map's names. None of them can
 * change during a load, so a resumed load assigns the same rows.
 */
public final class ShardRows implements RowFile {

    /** A file with the shard of each row, so that no shard's load has to encode the rows of the others. */
    public record Owners(Path file, List<Long> totals, boolean hasMalformedRows) {

        /** Reads all remaining rows. {@code ownerOf} returns the number of an input's shard. */
        public static Owners write(
                Path file, RowFile rows, RequestEncoder encoder, int shards, ToIntFunction<byte[]> ownerOf)
                throws IOException {
            long[] totals = new long[shards];
            boolean hasMalformedRows = false;
            try (var out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    byte[] input = tryEncode(rows, row, encoder);
                    int owner = input == null ? 0 : ownerOf.applyAsInt(input);
                    out.writeShort(owner);
                    totals[owner]++;
                    hasMalformedRows |= input == null;
                }
            }
            return new Owners(file, Arrays.stream(totals).boxed().toList(), hasMalformedRows);
        }

        private static byte @Nullable [] tryEncode(RowFile rows, Row row, RequestEncoder encoder) throws IOException {
            try {
                return encoder.encode(rows.request(row));
            } catch (IllegalArgumentException malformed) {
                return null;
            }
        }
    }

    private final RowFile all;
    private final DataInputStream owners;
    private final int shard;
    private final long total;

    /** The caller still owns {@code all}, which must be at its first row. */
    public ShardRows(RowFile all, Owners owners, int shard) throws IOException {
        this.all = all;
        this.owners = new DataInputStream(new BufferedInputStream(Files.newInputStream(owners.file())));
        this.shard = shard;
        this.total = owners.totals().get(shard);
    }

    @Override
    public long total() {
        return total;
    }

    @Override
    public boolean hasUsualDialect() {
        return all.hasUsualDialect();
    }

    @Override
    public boolean hasLooseRows() {
        return all.hasLooseRows();
    }

    @Override
    public @Nullable Row next() throws IOException {
        Row row = all.next();
        while (row != null && owners.readUnsignedShort() != shard) {
            row = all.next();
        }
        return row;
    }

    @Override
    public ObjectNode request(Row row) {
        return all.request(row);
    }

    @Override
    public String rejected(Row row, String reason, boolean isFirst) {
        return ShardRejections.entry(
                row.line(), all.rejected(row, reason, false), isFirst ? all.rejected(row, reason, true) : null);
    }

    @Override
    public void close() throws IOException {
        owners.close();
    }
}

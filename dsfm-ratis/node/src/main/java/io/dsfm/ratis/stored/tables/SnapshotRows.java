package io.dsfm.ratis.stored.tables;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRow;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A service's part of a snapshot, in a temporary file with a sparse index. Its class {@code SnapshotFormat} has the layout. */
public final class SnapshotRows implements RowSource {
    private static final ByteString MAGIC_AND_FORMAT = ByteString.copyFromUtf8("DSFS\1");
    private static final int BLOCK_BYTES_MIN = 8 << 10;
    private static final int BLOCKS_MAX = 100_000;

    private final FileChannel file;
    private final TablePage.Builder summary = TablePage.newBuilder();

    /** Each table's blocks, by their last key. */
    private final Map<String, TreeMap<ByteString, Block>> index = new HashMap<>();

    private record Block(long offset, int rows) {}

    public SnapshotRows(Path directory, SnapshotFile.Writer content) throws IOException {
        file = FileChannel.open(Files.createTempFile(directory, "tables", ".tmp"), READ, WRITE, DELETE_ON_CLOSE);
        try {
            content.writeTo(Channels.newOutputStream(file));
            readIndex();
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private void readIndex() throws IOException {
        CodedInputStream in = at(0);
        int length = MAGIC_AND_FORMAT.size();
        ByteString start = file.size() < length ? ByteString.EMPTY : ByteString.copyFrom(in.readRawBytes(length));
        if (!start.equals(MAGIC_AND_FORMAT)) {
            throw new IOException("the application is not a service, or its snapshot format is too new");
        }
        summary.setCatalog(in.readBytes());
        long blockBytes = Math.max(BLOCK_BYTES_MIN, file.size() / BLOCKS_MAX);
        long offset = 0;
        for (int tables = in.readInt32(); tables > 0; tables--) {
            var table = summary.addTablesBuilder().setName(in.readString()).setRows(in.readInt64());
            var blocks = index.computeIfAbsent(table.getName(), name -> new TreeMap<>(FrozenTables.KEY_ORDER));
            long rowsLeft = table.getRows();
            while (rowsLeft > 0) {
                // The stream counts bytes in an int, so the count starts again with each block.
                offset += in.getTotalBytesRead();
                in.resetSizeCounter();
                ByteString lastKey = ByteString.EMPTY;
                int rows = 0;
                while (rows < rowsLeft && in.getTotalBytesRead() < blockBytes) {
                    lastKey = in.readBytes();
                    ByteString value = in.readBytes();
                    table.setSizeBytes(table.getSizeBytes() + lastKey.size() + value.size());
                    rows++;
                }
                blocks.put(lastKey, new Block(offset, rows));
                rowsLeft -= rows;
            }
        }
    }

    @Override
    public synchronized TablePage summary() {
        return summary.build();
    }

    @Override
    public synchronized List<TableRow> scan(String table, ByteString from, int rowsMax) throws IOException {
        var block = index.containsKey(table) ? index.get(table).ceilingEntry(from) : null;
        List<TableRow> rows = new ArrayList<>();
        if (block != null) {
            CodedInputStream in = at(block.getValue().offset());
            for (int left = block.getValue().rows(); left > 0 && rows.size() < rowsMax; left--) {
                TableRow row = RowSource.readRow(in);
                if (FrozenTables.KEY_ORDER.compare(row.getKey(), from) >= 0) {
                    rows.add(row);
                }
            }
        }
        return rows;
    }

    private CodedInputStream at(long offset) throws IOException {
        return CodedInputStream.newInstance(Channels.newInputStream(file.position(offset)));
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

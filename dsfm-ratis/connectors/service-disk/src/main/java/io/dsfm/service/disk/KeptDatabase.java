package io.dsfm.service.disk;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Describes the files of a checkpoint, so that no other files can pass for them. RocksDB would, for example, open an
 * earlier state without complaint if its manifest were cut short.
 *
 * @param directory one of the {@link KeptDirectories}
 * @param erasedMillis see {@link Database#erasedMillis}
 */
record KeptDatabase(Path directory, long erasedMillis, Map<String, Integer> tableNumbers, List<KeptFile> files) {

    private static final int FORMAT = 1;

    /** The checksum is 0 for a table file. RocksDB has checksums for those, and their ids are in the manifest. */
    record KeptFile(String name, long sizeBytes, long checksum) {

        static KeptFile of(Path file) throws IOException {
            String name = String.valueOf(file.getFileName());
            CRC32C checksum = new CRC32C();
            if (!isTable(name)) {
                checksum.update(Files.readAllBytes(file));
            }
            return new KeptFile(name, Files.size(file), checksum.getValue());
        }
    }

    private static boolean isTable(String name) {
        return name.endsWith(".sst");
    }

    /** Returns the subdirectory with RocksDB's files. */
    static Path filesIn(Path directory) {
        return directory.resolve("tables");
    }

    /** Describes a checkpoint that RocksDB has just written. */
    static KeptDatabase of(Path directory, long erasedMillis, Map<String, Integer> tableNumbers) throws IOException {
        List<KeptFile> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(filesIn(directory))) {
            for (Path file : found) {
                files.add(KeptFile.of(file));
            }
        }
        KeptDirectories.force(directory); // RocksDB fsyncs its own directory, but not the entry that names it
        return new KeptDatabase(directory, erasedMillis, tableNumbers, files);
    }

    /** Links the table files into an empty directory, and copies the others, because RocksDB may write to those. */
    void copyTo(Path target) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("the disk engine's files are gone from " + directory
                    + "; to keep them, set 'directory' to one that outlasts the node's process");
        }
        if (!Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(target))) {
            throw new IOException("the disk engine's files belong to another user: directory=" + directory);
        }
        for (KeptFile expected : files) {
            Path file = filesIn(directory).resolve(expected.name());
            if (!Files.exists(file) || !KeptFile.of(file).equals(expected)) {
                throw new IOException("a file of the disk engine is missing or damaged: file=" + file);
            }
            if (isTable(expected.name())) {
                Files.createLink(target.resolve(expected.name()), file);
            } else {
                Files.copy(file, target.resolve(expected.name()));
            }
        }
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(FORMAT);
        out.writeUTF(directory.toString());
        out.writeLong(erasedMillis);
        out.writeInt(tableNumbers.size());
        for (Map.Entry<String, Integer> table : tableNumbers.entrySet()) {
            out.writeUTF(table.getKey());
            out.writeInt(table.getValue());
        }
        out.writeInt(files.size());
        for (KeptFile file : files) {
            out.writeUTF(file.name());
            out.writeLong(file.sizeBytes());
            out.writeLong(file.checksum());
        }
    }

    static KeptDatabase readFrom(DataInputStream in) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("unknown format of the disk engine: format=" + format + ", accepted: " + FORMAT);
        }
        Path directory = Path.of(in.readUTF());
        long erasedMillis = in.readLong();
        Map<String, Integer> tableNumbers = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            tableNumbers.put(in.readUTF(), in.readInt());
        }
        List<KeptFile> files = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            files.add(new KeptFile(in.readUTF(), in.readLong(), in.readLong()));
        }
        return new KeptDatabase(directory, erasedMillis, tableNumbers, files);
    }
}

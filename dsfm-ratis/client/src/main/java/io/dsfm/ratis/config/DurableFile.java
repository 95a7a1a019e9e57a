package io.dsfm.ratis.config;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes small files atomically and durably: after a power cut, a file has either its old or its new content. */
public final class DurableFile {

    public static final String TEMP_SUFFIX = ".new";

    private DurableFile() {}

    public static void write(Path directory, String name, byte[] content) throws IOException {
        Path temporary = directory.resolve(name + TEMP_SUFFIX);
        try (FileChannel channel = FileChannel.open(temporary, CREATE, TRUNCATE_EXISTING, WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(temporary, directory.resolve(name), ATOMIC_MOVE);
        force(directory);
    }

    /** Fsyncs a file, or a directory, which makes the creation and renaming of its files durable. */
    public static void force(Path path) throws IOException {
        // Windows fsyncs only what is open for writing, and Java cannot open a directory there at all.
        boolean isPosix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (isPosix || !Files.isDirectory(path)) {
            try (FileChannel channel = FileChannel.open(path, isPosix ? READ : WRITE)) {
                channel.force(true);
            }
        }
    }
}

package io.dsfm.ratis.support.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** What Linux says of the files that this process has deleted and still holds. */
public final class DeletedFiles {

    private DeletedFiles() {}

    /** Makes a sparse file that is large enough to be held. */
    public static Path large(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(DeferredDeletion.FILE_BYTES_MIN);
        }
        return file;
    }

    /** How many were in this directory. */
    public static int heldIn(Path directory) {
        int count = 0;
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            Path real = directory.toRealPath();
            for (Path descriptor : descriptors) {
                count += isDeletedIn(real, descriptor) ? 1 : 0;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return count;
    }

    private static boolean isDeletedIn(Path directory, Path descriptor) throws IOException {
        try {
            Path file = Files.readSymbolicLink(descriptor);
            return file.startsWith(directory) && file.toString().endsWith(" (deleted)");
        } catch (NoSuchFileException e) {
            return false; // closed meanwhile
        }
    }
}

package io.dsfm.sample.matching.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/** The gateway's directory: a lock, a name, a stream position, and a cache for each FIX session. Deleting it loses no order or report. */
final class GatewayDirectory {

    /** Tells the group that a restarted process has the files of the previous one. A copy has another name. */
    final String holder;

    final PositionFile position;

    private final Path path;
    /** Locked for as long as the process lives. */
    private final FileChannel lock;

    GatewayDirectory(Path path) throws IOException {
        this.path = Files.createDirectories(path);
        lock = FileChannel.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            throw new IOException("another gateway is using the directory: directory=" + path);
        }
        Path id = path.resolve("id");
        if (!Files.exists(id) || Files.size(id) == 0) {
            Files.writeString(id, UUID.randomUUID().toString());
        }
        holder = nameOf(Files.readString(id, ISO_8859_1) + " " + placeOf(id));
        position = new PositionFile(path.resolve("position"));
    }

    Path sessionOf(String caller) {
        return path.resolve("sessions").resolve(nameOf(caller));
    }

    /** Where a gateway of DSFM 1.2 kept its state. */
    Path journal() {
        return path.resolve("journal");
    }

    private static Object placeOf(Path file) throws IOException {
        boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        return hasInodes ? Files.getAttribute(file, "unix:ino") : file.toRealPath();
    }

    private static String nameOf(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
    }
}

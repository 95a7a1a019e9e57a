package io.dsfm.service.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories of checkpoints, which outlive their process. They lie beside the live database, because hard links
 * cannot cross file systems.
 *
 * <p>Each names its owner, a directory in a node's data. The node normally deletes both. If the owner disappears in
 * another way, as when the node's data is wiped, the checkpoint is an orphan, and the next instance deletes it.
 */
final class KeptDirectories {

    private static final Logger LOG = LoggerFactory.getLogger(KeptDirectories.class);
    private static final String PREFIX = "dsfm-kept-tables-";
    private static final String OWNER_FILE = "owner";

    private KeptDirectories() {}

    /** Creates a private directory beside {@code live}. Its owner is durable before it gets any rows. */
    static Path create(Path live, Path owner) throws IOException {
        Path parent = parentOf(live);
        Path directory = Files.createTempDirectory(parent, PREFIX);
        try {
            force(Files.writeString(directory.resolve(OWNER_FILE), owner.toString()));
            force(directory);
            force(parent);
            return directory;
        } catch (IOException e) {
            delete(directory);
            throw e;
        }
    }

    /** Deletes the orphans beside {@code live} that belong to the same user. */
    static void deleteOrphans(Path live) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parentOf(live), PREFIX + "*")) {
            UserPrincipal user = Files.getOwner(live);
            for (Path directory : all) {
                if (isOrphan(directory, user)) {
                    LOG.info("deleting kept files that no node uses: directory={}", directory);
                    delete(directory);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("cannot look for unused files: directory={}, {}", parentOf(live), e.toString());
        }
    }

    private static boolean isOrphan(Path directory, UserPrincipal user) {
        try {
            // Another user could replace their directory with a link while it is being deleted.
            if (!Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(user)) {
                return false;
            }
            String owner = Files.readString(directory.resolve(OWNER_FILE));
            return !owner.isEmpty() && Files.notExists(Path.of(owner));
        } catch (IOException | InvalidPathException e) {
            return false; // it is being created or deleted
        }
    }

    /** Deletes the owner's name last, so that an interrupted deletion is resumed. Logs a failure. */
    static void delete(Path directory) {
        Path ownerFile = directory.resolve(OWNER_FILE);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(ownerFile) && !file.equals(directory)) {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(ownerFile);
            Files.deleteIfExists(directory);
        } catch (NoSuchFileException e) {
            LOG.debug("the kept files are already deleted: directory={}", directory);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot delete kept files, the next start will retry: directory={}, {}", directory, e.toString());
        }
    }

    /** Fsyncs a file or a directory. */
    static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private static Path parentOf(Path live) {
        return Objects.requireNonNull(live.getParent());
    }
}

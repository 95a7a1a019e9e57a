package io.dsfm.statemachine.internal;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides where the machines of an {@link io.dsfm.statemachine.OnDiskProvider} get their directories.
 *
 * <p>Threading: thread-safe.
 */
public final class MachineDirectories {
    /** Starts the name of each directory, or of its parent. */
    public static final String PREFIX = "dsfm-machine-";

    private static final ThreadLocal<Source> OF_THREAD = new ThreadLocal<>();

    private static volatile Source byDefault =
            () -> in(Path.of(System.getProperty("java.io.tmpdir"))).create();

    /** An empty directory, and the action that deletes it. */
    public record Directory(Path path, Closeable deletion) implements Closeable {
        @Override
        public void close() throws IOException {
            deletion.close();
        }
    }

    /** Creates directories, all on one file system. */
    public interface Source {
        Directory create() throws IOException;
    }

    private MachineDirectories() {}

    /** Returns a source of subdirectories. Whoever owns {@code parent} must delete what a crash leaves there. */
    public static Source in(Path parent) {
        return () -> {
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            Path path = Files.createTempDirectory(parent.toAbsolutePath(), PREFIX);
            return new Directory(path, () -> delete(path));
        };
    }

    /** Sets the source for machines that are created outside {@link #using}. */
    public static void useByDefault(Source source) {
        byDefault = source;
    }

    /** Makes the machine that {@code create} creates on this thread take all its directories from {@code source}. */
    public static <T> T using(Source source, Supplier<T> create) {
        OF_THREAD.set(source);
        try {
            return create.get();
        } finally {
            OF_THREAD.remove();
        }
    }

    /** Returns the source for a machine that this thread creates now. */
    public static Source current() {
        return Objects.requireNonNullElse(OF_THREAD.get(), byDefault);
    }

    private static void delete(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}

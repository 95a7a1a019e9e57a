package io.dsfm.ratis.support.disk;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Recognizes I/O failures that do not indicate damaged data, such as a full disk or a file that cannot be opened. */
public final class DiskFault {

    /** Matched by message, because Java has no exception type for a full disk. */
    private static final List<String> FULL =
            List.of("No space left on device", "Disk quota exceeded", "There is not enough space on the disk");

    private static final List<String> DEVICE = List.of("Input/output error", "Read-only file system");

    /**
     * The C library translates its messages. Linux has files that fail with these errors on request, which shows their text in this
     * process's locale. They are used only once a failure needs classifying.
     */
    private static final class Translated {
        static final List<String> FULL = messageOf(Path.of("/dev/full"), true);
        static final List<String> DEVICE = messageOf(Path.of("/proc/self/mem"), false);

        private Translated() {}

        private static List<String> messageOf(Path file, boolean isWritten) {
            if (!Files.exists(file)) {
                return List.of();
            }
            try (RandomAccessFile failing = new RandomAccessFile(file.toFile(), isWritten ? "rw" : "r")) {
                if (isWritten) {
                    failing.write(0);
                } else {
                    int unused = failing.read(); // nothing is mapped at address 0
                }
                return List.of();
            } catch (FileNotFoundException e) {
                return List.of();
            } catch (IOException e) {
                return Stream.ofNullable(e.getMessage()).toList();
            }
        }
    }

    private DiskFault() {}

    /** Returns the failure of a write that was stopped because it would fill the disk. */
    public static IOException full(String detail) {
        return new IOException(FULL.get(0) + ", " + detail);
    }

    /** Whether the disk is full or the user's quota is exhausted. */
    public static boolean isFull(Throwable failure) {
        return mentions(failure, FULL) || mentions(failure, Translated.FULL);
    }

    /** Whether the disk has failed a read or a write. That does not show whether a file is damaged. */
    public static boolean isDeviceError(Throwable failure) {
        return mentions(failure, DEVICE) || mentions(failure, Translated.DEVICE);
    }

    private static boolean mentions(Throwable failure, List<String> texts) {
        return causes(failure).anyMatch(cause -> texts.stream().anyMatch(String.valueOf(cause.getMessage())::contains));
    }

    /** Whether the failure was caused by the environment rather than by a file's content. */
    public static boolean isEnvironmental(Throwable failure) {
        return isFull(failure)
                || causes(failure)
                        .anyMatch(cause ->
                                cause instanceof FileSystemException || cause instanceof FileNotFoundException);
    }

    /** Appends the root cause to {@code what}, unless it is already included, to make a self-contained message. */
    public static String explain(String what, Throwable failure) {
        Throwable deepest = rootCause(failure);
        String message = deepest.getMessage();
        String reason = message == null ? deepest.getClass().getSimpleName() : message;
        return what + (isFull(failure) ? ": the disk is full" : "") + (what.contains(reason) ? "" : ": " + reason);
    }

    /** Returns the message, with the exception's name if the message is only a path. */
    public static String describe(Exception failure) {
        boolean isPath = failure instanceof FileSystemException file
                && file.getClass() != FileSystemException.class
                && file.getReason() == null;
        return isPath || failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    public static Throwable rootCause(Throwable failure) {
        return causes(failure).reduce((outer, inner) -> inner).orElseThrow();
    }

    public static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }
}

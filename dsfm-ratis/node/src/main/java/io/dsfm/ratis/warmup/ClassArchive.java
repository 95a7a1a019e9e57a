package io.dsfm.ratis.warmup;

import io.dsfm.ratis.child.JvmFlags;
import io.dsfm.ratis.cluster.NodeCommandLine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The file in which a JVM finds this program's classes loaded and verified. A JVM of its own makes it: it warms up as a node
 * does, and writes at its end what it has loaded.
 *
 * <p>Threading: any thread. Of several processes that want the same archive one makes it, and the others do without.
 *
 * <p>Failure: {@link IOException} if it cannot be made; nodes then start as they do without one. A JVM ignores an archive
 * of another Java or of other jars, and nothing half written ever has the archive's name.
 */
public final class ClassArchive {

    /** Longer than it takes on a busy machine, besides the time for requests. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final int HEAP_MEGABYTES = 512;
    private static final int LINES_TOLD = 3;
    private static final String LOAD_KEY = "loadMillis=";

    private final Path file;
    /** What the archive was made of, and in the last line how long it was trained. */
    private final Path origin;

    private ClassArchive(Path file) {
        this.file = file;
        this.origin = beside(".txt");
    }

    /** The one that the launcher has named; empty if this program is to do without. */
    public static Optional<ClassArchive> ofThisProgram() {
        String file = System.getProperty(JvmFlags.ARCHIVE, "");
        return file.isEmpty() ? Optional.empty() : Optional.of(new ClassArchive(Path.of(file)));
    }

    /** Where it is, or would be. */
    public Path file() {
        return file;
    }

    /** Whether it is there, made of this Java and these jars. */
    public boolean fits() throws IOException {
        return isMadeOf(madeOf(), Duration.ZERO);
    }

    /**
     * Makes it, unless one that fits was trained at least as long, or another process makes it at this moment.
     *
     * @param training the command of {@code dsfm} that warms up and ends
     * @param load how long that command sends requests
     * @return whether this call has made it
     */
    public boolean make(List<String> training, Duration load) throws IOException, InterruptedException {
        String wanted = madeOf();
        if (isMadeOf(wanted, load)) {
            return false;
        }
        Files.createDirectories(file.toAbsolutePath().getParent());
        try (FileChannel channel =
                        FileChannel.open(beside(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            if (lock == null || isMadeOf(wanted, load)) {
                return false;
            }
            Path fresh = beside(".new");
            Files.deleteIfExists(fresh);
            try {
                train(fresh, training, PATIENCE.plus(load));
                force(fresh);
                Files.deleteIfExists(origin);
                Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
                Files.writeString(origin, wanted + LOAD_KEY + load.toMillis() + "\n");
            } finally {
                Files.deleteIfExists(fresh);
            }
            return true;
        }
    }

    private Path beside(String ending) {
        return file.resolveSibling(file.getFileName() + ending);
    }

    private boolean isMadeOf(String wanted, Duration load) {
        try {
            String noted = Files.readString(origin);
            String start = wanted + LOAD_KEY;
            return Files.isRegularFile(file)
                    && noted.startsWith(start)
                    && Long.parseLong(noted.substring(start.length()).strip()) >= load.toMillis();
        } catch (IOException | NumberFormatException e) {
            return false; // not there, or not to be read: it is made anew, or that fails and says why
        }
    }

    /** This Java, and each jar with its size and time, by which the JVM recognizes them too. */
    private static String madeOf() throws IOException {
        StringBuilder all = new StringBuilder(System.getProperty("java.vm.version"))
                .append('\n')
                .append(System.getProperty("java.home"))
                .append('\n');
        for (String jar : JvmFlags.jars().toList()) {
            Path path = Path.of(jar);
            if (Files.exists(path)) {
                BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
                all.append(path).append(' ').append(file.size()).append(' ').append(file.lastModifiedTime());
                all.append('\n');
            }
        }
        return all.toString();
    }

    private static void train(Path fresh, List<String> training, Duration patience)
            throws IOException, InterruptedException {
        Path said = Files.createTempFile("dsfm-class-archive-", ".log");
        try {
            Process process = new ProcessBuilder(NodeCommandLine.ofTraining(fresh, HEAP_MEGABYTES, training))
                    .redirectErrorStream(true)
                    .redirectOutput(said.toFile())
                    .start();
            try {
                if (!process.waitFor(patience.toSeconds(), TimeUnit.SECONDS)) {
                    throw new IOException("it took more than " + patience.toSeconds() + " s");
                }
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
            if (process.exitValue() != 0 || !Files.isRegularFile(fresh)) {
                throw new IOException("the JVM that was to make it ended with exit status " + process.exitValue()
                        + " and said: " + end(said));
            }
        } finally {
            Files.deleteIfExists(said);
        }
    }

    private static String end(Path said) throws IOException {
        List<String> lines = new String(Files.readAllBytes(said), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return String.join(" / ", lines.subList(Math.max(0, lines.size() - LINES_TOLD), lines.size()));
    }

    /** A JVM does not look whether the pages of an archive are whole: after a loss of power they must be. */
    private static void force(Path written) throws IOException {
        try (FileChannel channel = FileChannel.open(written, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}

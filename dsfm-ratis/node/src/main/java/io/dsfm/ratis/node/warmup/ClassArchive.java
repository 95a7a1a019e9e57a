package io.dsfm.ratis.node.warmup;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.DurationText;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.support.thread.Nice;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The CDS archive (on JDK 25 and later, the AOT cache) from which JVMs load DSFM's classes. A separate JVM builds it by
 * running the warm-up and dumping its classes on exit.
 *
 * <p>Threading: any thread. A file lock ensures that only one process builds an archive.
 *
 * <p>Failure: {@link IOException} if the archive cannot be built; nodes then start without one. A JVM ignores an
 * archive that is damaged or was built for another JVM or other jars. The file is replaced atomically.
 */
public final class ClassArchive {

    private static final Logger LOG = LoggerFactory.getLogger(ClassArchive.class);

    /** Enough for a busy machine, not counting the time for requests. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The system property that names where to build an archive if the container image's own does not match. */
    private static final String REPLACEMENT = JvmFlags.ARCHIVE + "-replacement";

    /** About a tenth of a contended core. At the lowest priority, the training's group would keep timing out. */
    private static final int NICENESS = 10;

    private static final Duration BACKGROUND_TIMEOUT = Duration.ofMinutes(20);

    private static final int HEAP_MEGABYTES = 512;
    private static final int TAIL_LINES = 3;

    private final Path file;
    /** The sidecar file: the {@link ArchiveOrigin}, then the archive's size and checksum. */
    private final Path origin;
    /** Records the JVM and jars for which a build of the archive failed. */
    private final Path failure;

    private ClassArchive(Path file) {
        this.file = file;
        this.origin = beside(".txt");
        this.failure = beside(".failed");
    }

    /** Returns the archive that the launcher named, or empty if archives are disabled. */
    public static Optional<ClassArchive> ofThisProgram() {
        String file = System.getProperty(JvmFlags.ARCHIVE, "");
        return file.isEmpty() ? Optional.empty() : Optional.of(new ClassArchive(Path.of(file)));
    }

    /** Returns the archive's path, whether or not it exists. */
    public Path file() {
        return file;
    }

    /**
     * Builds the archive beside a running node, at low priority, unless one exists that this JVM can use or another
     * process is building it.
     *
     * <p>An archive for other JVM options is kept, since nodes that share it would otherwise keep replacing it. After a
     * failed build only {@link #make} retries, unless the cause was a busy machine.
     *
     * @return whether this call built the archive
     */
    public boolean makeIfMissing(Training training) throws IOException, InterruptedException {
        ArchiveOrigin wanted = ArchiveOrigin.of(training);
        Predicate<ArchiveOrigin> isUsable = present -> present.isUsableBy(wanted);
        Optional<ArchiveOrigin> fitting = present().filter(isUsable);
        if (fitting.isPresent()) {
            if (!fitting.get().layout().equals(wanted.layout())) {
                LOG.info(
                        "the class archive was built for another collector or heap size; run 'dsfm prepare' with this node's JVM options to rebuild it: archive={}",
                        file);
            }
            return false;
        }
        ClassArchive writable = new ClassArchive(Path.of(System.getProperty(REPLACEMENT, file.toString())));
        try (FileChannel lock = writable.openLock()) {
            if (lock.tryLock() == null || writable.exists(isUsable)) {
                return false;
            }
            writable.tryOnce(training, wanted);
            return true;
        }
    }

    private void tryOnce(Training training, ArchiveOrigin wanted) throws IOException, InterruptedException {
        if (Files.isRegularFile(failure) && Files.readString(failure).equals(wanted.program())) {
            throw new IOException("an earlier attempt with these jars failed; run 'dsfm prepare' to retry and see why");
        }
        if (!Headroom.ofThisProcess().fitsTraining()) {
            throw new IOException("too little memory to build it beside the node; run 'dsfm prepare' instead");
        }
        LOG.info("building the class archive in the background, for later starts: archive={}", file);
        try {
            replace(training, wanted, true);
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("while building the class archive: " + e);
            }
            if (!(e instanceof StarvedException)) {
                Files.writeString(failure, wanted.program());
            }
            throw e;
        }
    }

    /**
     * Builds the archive unless an equally good one exists. If another process is building it, waits for that process.
     *
     * @param progress receives a message before each slow step
     * @return whether this call built the archive
     */
    public boolean make(Training training, Consumer<String> progress) throws IOException, InterruptedException {
        ArchiveOrigin wanted = ArchiveOrigin.of(training);
        if (exists(present -> present.covers(wanted))) {
            return false;
        }
        try (FileChannel lock = openLock()) {
            if (lock.tryLock() == null) {
                progress.accept("waiting for another process to build " + file);
                lock.lock();
            }
            if (exists(present -> present.covers(wanted))) {
                return false;
            }
            progress.accept(
                    training.load().isZero()
                            ? "warming up for a few seconds"
                            : "training with requests for " + DurationText.format(training.load()));
            replace(training, wanted, false);
            return true;
        }
    }

    /** Closing the channel releases its lock. */
    private FileChannel openLock() throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        try {
            Directories.create(directory);
            return FileChannel.open(beside(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (AccessDeniedException e) {
            throw new IOException("no permission for " + e.getFile() + "; set DSFM_CACHE to another directory", e);
        } catch (FileAlreadyExistsException e) {
            throw new IOException(e.getFile() + " is a file; set DSFM_CACHE to a directory", e);
        }
    }

    private void replace(Training training, ArchiveOrigin wanted, boolean isBackground)
            throws IOException, InterruptedException {
        Path fresh = beside(".new");
        Files.deleteIfExists(fresh);
        try {
            train(fresh, training, isBackground);
            DurableFile.force(fresh);
            Files.deleteIfExists(origin);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
            Files.writeString(origin, wanted.text() + seal());
            Files.deleteIfExists(failure);
        } finally {
            Files.deleteIfExists(fresh);
            Files.deleteIfExists(beside(".new.config")); // left by a JVM that did not finish
        }
    }

    private Path beside(String ending) {
        return file.resolveSibling(file.getFileName() + ending);
    }

    private boolean exists(Predicate<ArchiveOrigin> isGood) {
        return present().filter(isGood).isPresent();
    }

    /** Returns the existing archive's origin, or empty if the archive is missing or damaged. */
    private Optional<ArchiveOrigin> present() {
        try {
            String text = Files.readString(origin);
            String seal = seal();
            return text.endsWith(seal)
                    ? ArchiveOrigin.parse(text.substring(0, text.length() - seal.length()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // the archive is rebuilt, which reports any persistent problem
        }
    }

    /** Returns the size and checksum lines of the sidecar file. The launcher and {@link JvmFlags} check the size. */
    private String seal() throws IOException {
        try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            long bytes = in.transferTo(OutputStream.nullOutputStream());
            return "bytes=" + bytes + "\ncrc32c=" + in.getChecksum().getValue() + "\n";
        }
    }

    private static void train(Path fresh, Training training, boolean isBackground)
            throws IOException, InterruptedException {
        Duration load = training.load().multipliedBy(WarmUp.TRAINING_TRIES);
        Duration timeout = load.plus(isBackground ? BACKGROUND_TIMEOUT : TIMEOUT);
        try (TemporaryDirectory scratch = TemporaryDirectory.create("warm-up")) {
            Path output = scratch.path().resolve("output");
            List<String> command = new ArrayList<>(isBackground ? Nice.prefix(NICENESS) : List.of());
            command.addAll(NodeCommandLine.ofTraining(
                    fresh, HEAP_MEGABYTES, training.command(), !training.load().isZero()));
            // The last option, so that it overrides an inherited one.
            command.add(command.indexOf("-cp"), "-Djava.io.tmpdir=" + scratch.path());
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                offerToOomKiller(process);
                if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
                    throw new StarvedException("training timed out after " + timeout.toSeconds() + " s");
                }
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly().waitFor();
            }
            if (process.exitValue() != 0 || !Files.isRegularFile(fresh)) {
                String message = "the training JVM exited with status " + process.exitValue() + ": " + summary(output);
                throw message.contains(TimeoutException.class.getName())
                        ? new StarvedException(message)
                        : new IOException(message);
            }
        }
    }

    /** Makes Linux kill the training rather than a node if memory runs out. */
    private static void offerToOomKiller(Process process) {
        try {
            Files.writeString(Path.of("/proc", Long.toString(process.pid()), "oom_score_adj"), "1000");
        } catch (IOException e) {
            LOG.debug("cannot set the training's OOM score: {}", e.toString());
        }
    }

    /** The training did not get enough CPU time, so a later attempt may succeed. */
    private static final class StarvedException extends IOException {

        private static final long serialVersionUID = 1;

        StarvedException(String message) {
            super(message);
        }
    }

    /** Returns the line that says why the warm-up failed, or else the last lines of the output. */
    private static String summary(Path output) throws IOException {
        List<String> lines = new String(Files.readAllBytes(output), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return lines.stream()
                .filter(line -> line.contains(WarmUp.FAILED))
                .findFirst()
                .orElseGet(() ->
                        String.join(" / ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())));
    }
}

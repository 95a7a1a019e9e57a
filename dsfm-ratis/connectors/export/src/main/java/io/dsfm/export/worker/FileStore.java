package io.dsfm.export.worker;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.Position;
import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.stream.StreamResult;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a worker's checkpoint in a file. It takes no lock, which a frozen process would keep. Two writers may therefore
 * overlap until one's next write. Unlike an export, a worker can allow that: an older checkpoint only repeats calls.
 *
 * <p>Threading: the exporter's thread.
 */
final class FileStore implements Sink {

    private static final Pattern FORMAT = Pattern.compile(
            "format=1 revision=(\\d+) groupId=(\\S*) sequence=(\\d+) chainDigest=(-?\\d+) owner=(.*)\n");

    /** Much longer than a write takes. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    private final Path file;
    private final Path temporary;
    private Checkpoint last = Checkpoint.NONE;
    /** A failure before the first write means a wrong path rather than an outage. */
    private Kind failure = Kind.PERMANENT;

    FileStore(Path directory, String name) {
        file = directory.resolve(name).toAbsolutePath();
        temporary = directory.resolve(name + "." + UUID.randomUUID());
    }

    @Override
    public Checkpoint read() throws SinkException {
        try {
            Matcher fields = FORMAT.matcher(Files.readString(file));
            if (!fields.matches()) {
                throw new SinkException(Kind.PERMANENT, "the position is damaged, or has a newer format: file=" + file);
            }
            var at = new Position(fields.group(2), Long.parseLong(fields.group(3)), Long.parseLong(fields.group(4)));
            return new Checkpoint(at, fields.group(5), Long.parseLong(fields.group(1)));
        } catch (NoSuchFileException e) {
            return Checkpoint.NONE;
        } catch (IOException e) {
            throw new SinkException(failure, "cannot read the position: file=" + file + ", cause=" + e, e);
        }
    }

    @Override
    public Checkpoint fence() throws SinkException {
        last = Checkpoint.NONE; // the next write replaces any other
        deleteAbandoned();
        return read();
    }

    /** Deletes the temporary files of workers that were killed during a write. */
    private void deleteAbandoned() {
        String names = Pattern.quote(file.getFileName() + ".") + "[0-9a-f-]{36}";
        File[] found = file.toFile().getParentFile().listFiles((directory, name) -> name.matches(names));
        for (File each : Objects.requireNonNullElse(found, new File[0])) {
            if (System.currentTimeMillis() - each.lastModified() > ABANDONED_AFTER.toMillis()) {
                boolean unused = each.delete(); // the next start retries
            }
        }
    }

    @Override
    public void write(List<StreamResult> results, Checkpoint next) throws SinkException {
        Position at = Objects.requireNonNullElse(next.position(), Backlog.START);
        String line = "format=1 revision=" + next.revision() + " groupId=" + at.groupId() + " sequence=" + at.sequence()
                + " chainDigest=" + at.chainDigest() + " owner=" + next.owner() + "\n";
        try {
            if (!Files.isDirectory(file.getParent())) { // createDirectories may refuse a symbolic link
                Files.createDirectories(file.getParent());
            }
            DurableFile.force(Files.writeString(temporary, line));
            failure = Kind.TRANSIENT;
            boolean isOverwritten = !last.equals(Checkpoint.NONE) && !read().equals(last);
            if (isOverwritten) {
                Files.delete(temporary);
                throw new SinkException(Kind.FENCED, "another worker has written the position: file=" + file);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            last = new Checkpoint(at, next.owner(), next.revision());
        } catch (IOException e) {
            throw new SinkException(failure, "cannot write the position: file=" + file + ", cause=" + e, e);
        }
    }

    @Override
    public void disconnect() {}

    @Override
    public String toString() {
        return file.toString();
    }
}

package io.dsfm.statemachine.internal;

import io.dsfm.statemachine.Checkpointable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Keeps the checkpoints of a {@link Checkpointable} machine in their owner's directory. The description is big endian:
 *
 * <pre>
 * description = format(1) fileCount (path kind sizeBytes stamp)*
 * </pre>
 *
 * <p>The stamp of a copied file is its CRC-32C. That of a linked file is its modification time, so that a restore need not read it.
 */
final class CheckpointFiles implements KeptFiles {
    private static final int FORMAT = 1;
    private static final String DIRECTORY = "checkpoint";
    private static final int BUFFER_BYTES = 64 << 10;

    /** A checkpoint leaves free one part in this many of what it copies. */
    private static final int RESERVE_DIVISOR = 16;

    /** The names are stored. */
    private enum Kind {
        DIRECTORY,
        COPIED,
        LINKED
    }

    private record Entry(String path, Kind kind) {}

    private record Stamp(long sizeBytes, long value) {}

    private final OnDiskMachine wrapper;

    CheckpointFiles(OnDiskMachine wrapper) {
        this.wrapper = wrapper;
    }

    @Override
    public boolean hasFiles() {
        return true;
    }

    @Override
    public Optional<View> freeze() {
        try {
            return Optional.of(take((Checkpointable) wrapper.machine()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot take a checkpoint: " + e, e);
        }
    }

    private View take(Checkpointable machine) throws IOException {
        requireRoom(machine);
        MachineDirectories.Directory staging = wrapper.directories().create();
        View view = null;
        try {
            Path root = staging.path().resolve(DIRECTORY);
            machine.checkpoint(root);
            view = new Taken(staging, list(root, machine));
            return view;
        } finally {
            if (view == null) {
                staging.close();
            }
        }
    }

    /** The machine cannot be stopped while it copies its files, and a node exits if its log then finds the disk full. */
    private void requireRoom(Checkpointable machine) throws IOException {
        File live = wrapper.directory().toFile();
        long copiedBytes = mutableBytes(live, machine);
        long freeBytes = live.getUsableSpace();
        if (freeBytes < copiedBytes + copiedBytes / RESERVE_DIVISOR && live.getTotalSpace() > 0) {
            throw new IOException("No space left on device for a copy of the mutable files: sizeBytes=" + copiedBytes
                    + ", freeBytes=" + freeBytes);
        }
    }

    /** The store may delete files meanwhile, which {@link File} counts as empty. */
    private long mutableBytes(File directory, Checkpointable machine) {
        long bytes = 0;
        for (File file : Objects.requireNonNullElse(directory.listFiles(), new File[0])) {
            if (Files.isDirectory(file.toPath(), LinkOption.NOFOLLOW_LINKS)) {
                bytes += mutableBytes(file, machine);
            } else if (!machine.isImmutable(wrapper.directory().relativize(file.toPath()))) {
                bytes += file.length();
            }
        }
        return bytes;
    }

    /** Lists each directory before its files, starting with the root. */
    private static List<Entry> list(Path root, Checkpointable machine) throws IOException {
        if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("checkpoint() has not created its directory: target=" + root);
        }
        List<Entry> entries = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                Path relative = root.relativize(file);
                if (Files.isSymbolicLink(file)) {
                    throw new IOException("a checkpoint must not hold a symbolic link: file=" + relative);
                }
                Kind kind = Kind.DIRECTORY;
                if (!Files.isDirectory(file)) {
                    kind = machine.isImmutable(relative) ? Kind.LINKED : Kind.COPIED;
                }
                entries.add(new Entry(relative.toString(), kind));
            }
        }
        return entries;
    }

    private record Taken(MachineDirectories.Directory staging, List<Entry> entries) implements View {
        @Override
        public Path write(Path owner, OutputStream description) throws IOException {
            Path root = Files.move(
                    staging.path().resolve(DIRECTORY), owner.resolve(DIRECTORY), StandardCopyOption.ATOMIC_MOVE);
            DataOutputStream out = new DataOutputStream(description);
            out.writeInt(FORMAT);
            out.writeInt(entries.size());
            for (Entry entry : entries) {
                Path file = root.resolve(entry.path());
                try (FileChannel channel = FileChannel.open(file)) {
                    channel.force(true);
                }
                Stamp stamp = stampOf(file, entry.kind());
                out.writeUTF(entry.path());
                out.writeUTF(entry.kind().name());
                out.writeLong(stamp.sizeBytes());
                out.writeLong(stamp.value());
            }
            return root;
        }

        @Override
        public void release() {
            try {
                staging.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static Stamp stampOf(Path file, Kind kind) throws IOException {
        return switch (kind) {
            case DIRECTORY -> new Stamp(0, 0);
            case LINKED ->
                new Stamp(Files.size(file), Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS));
            case COPIED -> new Stamp(Files.size(file), checksumOf(file));
        };
    }

    private static long checksumOf(Path file) throws IOException {
        CRC32C checksum = new CRC32C();
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                checksum.update(buffer, 0, count);
            }
        }
        return checksum.getValue();
    }

    @Override
    public void restore(InputStream description) throws IOException {
        throw new IOException("a checkpoint can only be found through its owner");
    }

    @Override
    public void restore(Path owner, InputStream description) throws IOException {
        DataInputStream in = new DataInputStream(description);
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("unknown format of a checkpoint: format=" + format + ", accepted: " + FORMAT);
        }
        wrapper.reopen(directory -> {
            for (int left = in.readInt(); left > 0; left--) {
                Entry entry = new Entry(in.readUTF(), Kind.valueOf(in.readUTF()));
                Stamp expected = new Stamp(in.readLong(), in.readLong());
                copy(owner.resolve(DIRECTORY).resolve(entry.path()), directory.resolve(entry.path()), entry, expected);
            }
        });
    }

    private static void copy(Path source, Path target, Entry entry, Stamp expected) throws IOException {
        Path written = switch (entry.kind()) {
            case DIRECTORY -> Files.createDirectories(target);
            case LINKED -> Files.createLink(target, source);
            case COPIED -> Files.copy(source, target);
        };
        if (!stampOf(written, entry.kind()).equals(expected)) {
            throw new IOException("a file has changed since the checkpoint: file=" + source);
        }
    }
}

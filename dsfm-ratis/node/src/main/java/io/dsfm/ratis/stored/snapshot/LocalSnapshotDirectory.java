package io.dsfm.ratis.stored.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.key.KeyFiles;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.DeferredDeletion;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.statemachine.internal.KeptFiles;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of one local snapshot. It exists once {@code state} has its name, which it gets after all else is written.
 * Unless it is durable, a power failure may damage it, which its checksums reveal.
 *
 * <pre>
 * TERM_INDEX_ID/state         the sessions, the timers and the digest, and the description of every other file
 *               keys          a hard link to the replica's file of idempotency keys
 *               index-*       the parts of their index; those that are unchanged are links to the previous snapshot's
 *               build         the identity of the builds that wrote it
 *               kept-files    the path of the state machine's directory, if it keeps files
 *               checkpoint/   that directory, if the machine is {@code Checkpointable}
 *               instance-N/   the same for each instance after the first, without build
 * </pre>
 *
 * <p>Threading: one thread writes or reads it. Another may delete it, which makes that thread fail.
 */
public final class LocalSnapshotDirectory implements KeyFiles {

    private static final Pattern NAME = Pattern.compile("(\\d{1,18})_(\\d{1,18})_\\d+");
    private static final String STATE = "state";
    private static final String CHECKPOINT = "checkpoint";
    private static final String UNPUBLISHED_STATE = STATE + DurableFile.TEMP_SUFFIX;
    private static final String KEYS = "keys";
    private static final String BUILD = "build";
    private static final String PART_PREFIX = "index-";
    private static final String KEPT_FILES = "kept-files";
    private static final String INSTANCE_PREFIX = "instance-";

    private final Path path;
    private final EntryId entry;
    private final SnapshotFile.Identity identity;
    private final boolean isDurable;
    // These apply only while the snapshot is written.
    private final String writtenState;
    private final @Nullable Path previous;
    private final WriteControl control;

    private LocalSnapshotDirectory(
            Path path,
            EntryId entry,
            SnapshotFile.Identity identity,
            @Nullable Path previous,
            WriteControl control,
            boolean isDurable) {
        this.isDurable = isDurable;
        this.writtenState = String.valueOf(path.getFileName()).startsWith(INSTANCE_PREFIX) ? STATE : UNPUBLISHED_STATE;
        this.path = path;
        this.entry = entry;
        this.identity = identity;
        this.previous = previous;
        this.control = control;
    }

    static LocalSnapshotDirectory create(
            Path parent,
            EntryId entry,
            SnapshotFile.Identity identity,
            @Nullable Path previous,
            WriteControl control,
            boolean isDurable)
            throws IOException {
        long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE); // one entry can have several attempts
        Path path = Files.createDirectory(parent.resolve(entry.term() + "_" + entry.index() + "_" + id));
        return new LocalSnapshotDirectory(path, entry, identity, previous, control, isDurable);
    }

    /** Returns null if the name is not that of a local snapshot. */
    static @Nullable LocalSnapshotDirectory existing(Path path, SnapshotFile.Identity identity) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        if (!name.matches()) {
            return null;
        }
        EntryId entry = new EntryId(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
        return new LocalSnapshotDirectory(path, entry, identity, null, new WriteControl(false), true);
    }

    /** Returns the last index of a group's newest local snapshot with a checkpoint, according to its name, or -1. */
    public static long checkpointIndex(RaftDirectory group) throws IOException {
        long newest = -1;
        if (Files.isDirectory(group.localSnapshots())) {
            for (Path path : FileTree.list(group.localSnapshots(), "*")) {
                Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
                if (name.matches() && Files.exists(path.resolve(STATE)) && Files.exists(path.resolve(CHECKPOINT))) {
                    newest = Math.max(newest, Long.parseLong(name.group(2)));
                }
            }
        }
        return newest;
    }

    /** Returns the files of one instance. */
    public LocalSnapshotDirectory ofInstance(int ordinal) {
        return ordinal == 0 ? this : child(INSTANCE_PREFIX + ordinal);
    }

    private LocalSnapshotDirectory child(String name) {
        return new LocalSnapshotDirectory(
                path.resolve(name),
                entry,
                identity,
                previous == null ? null : previous.resolve(name),
                control,
                isDurable);
    }

    /** The absolute path, which the state machine's kept files name as their owner. */
    public Path path() {
        return path;
    }

    /** The last included entry, according to the name. */
    public EntryId entry() {
        return entry;
    }

    boolean isPublished() {
        return Files.exists(path.resolve(STATE));
    }

    /** Writes the main file. {@code version} is that of the state, or {@link Versions#ANY}. */
    public void write(int version, SnapshotFile.Writer content) throws IOException {
        if (Files.notExists(path)) {
            Files.createDirectory(path);
        }
        write(writtenState, version == Versions.ANY ? identity : identity.with(version), content);
        force(path);
    }

    private void force(Path file) throws IOException {
        if (isDurable) {
            DurableFile.force(file);
        }
    }

    private void write(String name, SnapshotFile.Identity header, SnapshotFile.Writer content) throws IOException {
        SnapshotFile.writeUnforced(path.resolve(name), header, content, control);
        force(path.resolve(name));
    }

    /** Makes the state machine's directory part of this snapshot, so that they are deleted together. */
    public void adopt(Path keptFiles) throws IOException {
        DurableFile.write(path, KEPT_FILES, keptFiles.toString().getBytes(UTF_8));
    }

    /** Records the build of the state that was written. */
    public void recordBuild(IntToLongFunction buildOfVersion) throws IOException {
        force(Files.write(path.resolve(BUILD), buildOf(UNPUBLISHED_STATE, buildOfVersion)));
        force(path);
    }

    /** Throws unless the node still runs the build that wrote this snapshot. */
    public void requireBuild(IntToLongFunction buildOfVersion) throws IOException {
        if (Files.notExists(path.resolve(BUILD))) {
            throw new IOException("it does not record the jar that wrote it");
        }
        if (!Arrays.equals(Reread.allBytes(path.resolve(BUILD)), buildOf(STATE, buildOfVersion))) {
            throw new IOException("the jar, the variants or their settings have changed since it was written");
        }
    }

    private byte[] buildOf(String state, IntToLongFunction buildOfVersion) throws IOException {
        int version = SnapshotFile.versionOf(path.resolve(state));
        return Long.toHexString(buildOfVersion.applyAsLong(version)).getBytes(UTF_8);
    }

    void publish() throws IOException {
        Files.move(path.resolve(UNPUBLISHED_STATE), path.resolve(STATE), StandardCopyOption.ATOMIC_MOVE);
        force(path);
        force(Objects.requireNonNull(path.getParent()));
    }

    /** Rereads the files that have a checksum of their own, and returns a damaged one, or null. */
    public @Nullable Path findDamaged(LongConsumer onRead) throws IOException {
        try {
            List<Path> instances = new ArrayList<>(List.of(path));
            instances.addAll(FileTree.list(path, INSTANCE_PREFIX + "*"));
            for (Path instance : instances) { // no deeper, because the files of a checkpoint can have any name
                for (Path file : FileTree.list(instance, "{" + STATE + "," + PART_PREFIX + "*}")) {
                    if (SnapshotFile.isDamaged(file, onRead)) {
                        return file;
                    }
                }
            }
            return null;
        } catch (NoSuchFileException e) {
            return null; // it has been replaced
        }
    }

    /** Verifies the main file, and then reads it. */
    public void read(SnapshotFile.Reader content) throws IOException {
        SnapshotFile.read(path.resolve(STATE), identity, content);
    }

    @Override
    public void writeChunks(KeyStorage storage, List<KeyStorage.Chunk> chunks, DataOutputStream out)
            throws IOException {
        keyFile(storage).share(chunks, path.resolve(KEYS), out);
    }

    @Override
    public List<KeyStorage.Chunk> readChunks(KeyStorage storage, DataInputStream in) throws IOException {
        return keyFile(storage).adopt(path.resolve(KEYS), in);
    }

    private static KeyFile keyFile(KeyStorage storage) throws IOException {
        if (storage instanceof KeyFile file) {
            return file;
        }
        throw new IOException("the idempotency keys are in no file");
    }

    @Override
    public void writePart(String name, PartWriter content) throws IOException {
        Path unchanged = previous == null ? null : previous.resolve(PART_PREFIX + name);
        if (unchanged != null && Files.exists(unchanged)) {
            Files.createLink(path.resolve(PART_PREFIX + name), unchanged);
            return;
        }
        write(PART_PREFIX + name, identity, stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeUTF(name);
            content.writeTo(out);
        });
    }

    @Override
    public void readPart(String name, PartReader content) throws IOException {
        Path file = path.resolve(PART_PREFIX + name);
        SnapshotFile.read(file, identity, (version, stream) -> {
            DataInputStream in = new DataInputStream(stream);
            if (!in.readUTF().equals(name)) {
                throw new IOException("the file has the content of another: file=" + file);
            }
            content.readFrom(in);
        });
    }

    /** Ends the snapshot's existence, and then deletes its files. A second call does nothing. */
    void delete() throws IOException {
        if (Files.deleteIfExists(path.resolve(STATE))) {
            force(path);
        }
        if (Files.isDirectory(path)) {
            for (Path instance : FileTree.list(path, INSTANCE_PREFIX + "*")) {
                child(String.valueOf(instance.getFileName())).delete();
            }
        }
        Path kept = keptFiles();
        if (kept != null) {
            // The owner's name goes last, so that an interrupted deletion is resumed.
            for (Path each : FileTree.list(kept, "*")) {
                if (!each.endsWith(KeptFiles.OWNER_FILE)) {
                    deleteInBackground(each);
                }
            }
            FileTree.delete(kept);
        }
        deleteInBackground(path);
    }

    private static void deleteInBackground(Path tree) throws IOException {
        try (DeferredDeletion held = DeferredDeletion.of(FileTree.files(tree))) {
            FileTree.delete(tree);
        }
    }

    /** Returns the state machine's directory, or null. A copy of the data directory does not own the original's. */
    private @Nullable Path keptFiles() {
        try {
            Path kept = Path.of(Files.readString(path.resolve(KEPT_FILES)));
            boolean isOwn = Files.getOwner(kept, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))
                    && Files.readString(kept.resolve(KeptFiles.OWNER_FILE)).equals(path.toString());
            return isOwn ? kept : null;
        } catch (IOException | InvalidPathException e) {
            return null; // there is none, or the engine will find it to be an orphan
        }
    }
}

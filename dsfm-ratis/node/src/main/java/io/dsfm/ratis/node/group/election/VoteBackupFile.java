package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.node.group.membership.MembershipVersion;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup copy of this node's latest vote. Ratis rewrites its own file for each vote and leaves it empty if the disk
 * is full. This file has a fixed size, so updating it needs no free space.
 *
 * <p>Writes alternate between two slots, each with a version and a checksum, so one slot is always intact.
 *
 * <p>Threading: any thread.
 */
public final class VoteBackupFile implements AutoCloseable {

    /** The four fields of a {@link Slot} and a checksum. */
    private static final int SLOT_BYTES = 5 * Long.BYTES;

    /** Stands for a candidate that is no longer a member. The vote still blocks other votes in its term. */
    static final String FORMER_MEMBER = "?";

    private static final long NO_CANDIDATE = 0;

    private final Path path;
    private final Path segments;
    private FileChannel file;
    private StoredVote newest;
    private long version;
    private boolean isClosed;

    private VoteBackupFile(Path path, FileChannel file, Path segments, StoredVote newest) {
        this.path = path;
        this.file = file;
        this.segments = segments;
        this.newest = newest;
    }

    /**
     * One of the two slots.
     *
     * @param candidate a negative digest of the node id, or 0 for none; older versions wrote the member's index, from 1
     * @param intact 1 if Ratis's file was intact at a clean shutdown
     */
    private record Slot(long version, long term, long candidate, long intact) {}

    /**
     * Opens the backup and initializes it from Ratis's file.
     *
     * @param directory the node's data directory
     * @param segments Ratis's directory for the log and the vote
     */
    public static VoteBackupFile start(Path directory, Path segments) throws IOException {
        StoredVote stored = Files.exists(segments.resolve(StoredVote.FILE))
                ? StoredVote.read(segments)
                : new StoredVote(0, StoredVote.NO_VOTE);
        FileChannel file = FileChannel.open(
                SmallFile.VOTE_COPY.in(directory),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        try {
            Slot slot = newestSlot(file);
            VoteBackupFile record = new VoteBackupFile(SmallFile.VOTE_COPY.in(directory), file, segments, stored);
            record.version = slot == null ? 0 : slot.version();
            record.store(stored, false);
            record.store(stored, false); // overwrite both slots, so that an older vote cannot resurface
            return record;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Sets the file aside if it is on a bad sector, which would fail each later read and write. */
    static void setAsideIfUnreadable(Path directory) throws IOException {
        Path path = SmallFile.VOTE_COPY.in(directory);
        if (Files.exists(path) && DamagedFiles.readOrEmpty(path).length < Files.size(path)) {
            new DamagedFiles(directory).setAside(path);
        }
    }

    /** Whether Ratis's file was intact at the last shutdown. If so, a full disk cannot have emptied it. */
    static boolean wasFileIntact(Path directory) throws IOException {
        Slot slot = newestSlot(directory);
        return slot != null && slot.intact() == 1;
    }

    /** Whether both slots are intact. Otherwise the damaged one may have held the latest vote. */
    static boolean isIntact(Path directory) throws IOException {
        try (FileChannel file = FileChannel.open(SmallFile.VOTE_COPY.in(directory), StandardOpenOption.READ)) {
            return intactSlots(file).size() == 2;
        }
    }

    private static @Nullable Slot newestSlot(Path directory) throws IOException {
        Path path = SmallFile.VOTE_COPY.in(directory);
        if (!Files.exists(path)) {
            return null;
        }
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            return newestSlot(file);
        }
    }

    /**
     * Returns the backed-up vote, or null if there is none.
     *
     * @param members all node ids, in configuration order
     */
    static @Nullable StoredVote read(Path directory, List<String> members) throws IOException {
        Slot slot = newestSlot(directory);
        return slot == null || slot.candidate() > members.size()
                ? null
                : new StoredVote(slot.term(), candidate(slot.candidate(), members));
    }

    private static String candidate(long number, List<String> members) {
        if (number == NO_CANDIDATE) {
            return StoredVote.NO_VOTE;
        }
        return number > NO_CANDIDATE
                ? members.get((int) number - 1)
                : members.stream()
                        .filter(member -> number(member) == number)
                        .findFirst()
                        .orElse(FORMER_MEMBER);
    }

    private static long number(String candidate) {
        return candidate.equals(StoredVote.NO_VOTE)
                ? NO_CANDIDATE
                : MembershipVersion.digest(candidate) | Long.MIN_VALUE;
    }

    private static @Nullable Slot newestSlot(FileChannel file) throws IOException {
        return intactSlots(file).stream()
                .max(Comparator.comparingLong(Slot::version))
                .orElse(null);
    }

    private static List<Slot> intactSlots(FileChannel file) throws IOException {
        List<Slot> slots = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            ByteBuffer bytes = Reread.range(file, (long) i * SLOT_BYTES, SLOT_BYTES);
            if (bytes.limit() < SLOT_BYTES) {
                continue;
            }
            Slot slot = new Slot(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
            boolean isIntact = slot.version() > 0 && bytes.getLong() == checksum(slot);
            if (isIntact) {
                slots.add(slot);
            }
        }
        return slots;
    }

    private static long checksum(Slot slot) {
        long digest = Digest64.append(Digest64.append(Digest64.EMPTY, slot.version()), slot.term());
        return Digest64.append(Digest64.append(digest, slot.candidate()), slot.intact());
    }

    /** Backs up a vote that Ratis is storing, or has stored. The candidate learns of the vote only after this returns. */
    synchronized void write(StoredVote vote) throws IOException {
        if (vote.isAfter(newest)) {
            // Ratis interrupts a candidate's threads when its election times out, which closes the channel.
            if (!file.isOpen() && !isClosed) {
                file = FileChannel.open(path, StandardOpenOption.WRITE);
            }
            store(vote, false);
        }
    }

    /** After a failure, the next write goes to the same slot, so the other one stays intact. */
    private void store(StoredVote vote, boolean isFileIntact) throws IOException {
        Slot slot = new Slot(version + 1, vote.term(), number(vote.candidate()), isFileIntact ? 1 : 0);
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES)
                .putLong(slot.version())
                .putLong(slot.term())
                .putLong(slot.candidate())
                .putLong(slot.intact())
                .putLong(checksum(slot))
                .flip();
        long at = (slot.version() & 1) * SLOT_BYTES;
        while (bytes.hasRemaining()) {
            file.write(bytes, at + bytes.position());
        }
        file.force(false);
        version = slot.version();
        newest = vote;
    }

    /** Records whether Ratis's file is intact, and closes the backup. Ratis must have stopped. */
    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        try (FileChannel last = file) {
            if (last.isOpen()) {
                store(newest, Files.exists(segments.resolve(StoredVote.FILE)) && !StoredVote.isEmptied(segments));
            }
        }
    }
}

package io.dsfm.ratis.stored.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One group's snapshots, committed log and jars.
 *
 * <p>Invariants: the key of a chunk, snapshot or jar determines its meaning, so writers need no fencing. A chunk is
 * written after its jars, its decisions and its predecessor, and a snapshot after the log that leads to it. A snapshot is deleted
 * before the log that follows it.
 *
 * <p>Threading: any thread.
 *
 * @param meter wraps each object that is read, to show progress
 */
public record Archive(ObjectStore store, UnaryOperator<InputStream> meter) {

    static final String GROUP = "group/";
    /** The highest index that a key can hold. */
    static final long INDEX_MAX = 9_999_999_999_999_999L;

    private static final String TESTED = "tested";
    private static final String TESTED_SNAPSHOT = "tested-snapshot";
    private static final String FORMAT = "DSFM archive, format 2\n";
    private static final Pattern KNOWN_FORMAT = Pattern.compile("DSFM archive, format [12]\n");
    private static final Pattern ANY_FORMAT = Pattern.compile("DSFM archive, format \\d+\n");
    private static final Pattern S3 = Pattern.compile("s3://([\\w.-]+)(?:/+(.*?))?/*");

    public Archive(ObjectStore store) {
        this(store, in -> in);
    }

    /** Whether a location is meant as an archive, rather than a backup or a data directory. */
    public static boolean isArchive(String location) {
        return location.contains("://")
                || Files.isDirectory(PathText.onCommandLine(location).resolve(GROUP));
    }

    /** Returns the archive in a directory or at {@code s3://BUCKET/PREFIX}, which need not exist yet. */
    public static Archive open(String location) throws ConfigException {
        if (!location.contains(":/") && !location.isBlank()) {
            return new Archive(new DirectoryStore(
                    PathText.onCommandLine(location).toAbsolutePath().normalize()));
        }
        Matcher parts = S3.matcher(location);
        Optional<ObjectStore.Provider> s3 =
                ServiceLoader.load(ObjectStore.Provider.class).findFirst();
        if (!parts.matches() || s3.isEmpty()) {
            throw new ConfigException(new ConfigException.Problem(
                    "command line",
                    "archive",
                    "found '" + location.replaceAll("//.*@", "//...@") + "'",
                    "a directory, or s3://BUCKET/PREFIX" + (parts.matches() ? " if lib/s3 is installed" : "")));
        }
        String prefix = Objects.requireNonNullElse(parts.group(2), "");
        return new Archive(s3.get().open(parts.group(1), prefix.isEmpty() ? "" : prefix + "/"));
    }

    /** Like {@link #open}, for a reader that waits for a store's faults to pass. */
    public static Archive openWithRetries(String location) throws ConfigException {
        return new Archive(new RetryingStore(open(location).store, RetryingStore.Timeouts.USUAL));
    }

    static String sortable(long index) {
        return String.format(Locale.ROOT, "%016d", index);
    }

    /** Returns the id of the archived group, or an empty string if the archive is new. */
    public String groupId() throws IOException {
        List<String> claims = keys(GROUP).stream()
                .filter(key -> key.matches(GROUP + "[0-9a-f]{16}"))
                .toList();
        if (claims.size() > 1) {
            throw new FileSystemException(
                    "several groups claim the archive: " + claims + "; give each its own location");
        } else if (claims.isEmpty()) {
            return "";
        }
        String marker = marker(claims.get(0));
        if (ANY_FORMAT.matcher(marker).matches()
                && !KNOWN_FORMAT.matcher(marker).matches()) {
            throw new FileSystemException(
                    "unknown archive format in " + claims.get(0) + "; use a newer version of dsfm");
        }
        return claims.get(0).substring(GROUP.length());
    }

    /** Returns the group id as backups store it. */
    public long identity() throws IOException {
        String id = groupId();
        if (id.isEmpty()) {
            throw new NoSuchFileException(store.toString(), null, "no archive is there");
        }
        return HexFormat.fromHexDigitsToLong(id);
    }

    /** Binds a new archive to a group. Of two groups that try at once, at least one sees the other and withdraws. */
    public void claim(String groupId) throws IOException {
        if (hasData() && groupId().isEmpty()) {
            throw new FileSystemException("it has the data of an unknown group; use an empty location");
        }
        put(GROUP + groupId, FORMAT.getBytes(UTF_8));
        try {
            groupId(); // throws if there is a second claim
        } catch (FileSystemException e) {
            store.delete(GROUP + groupId);
            throw e;
        }
    }

    private boolean hasData() throws IOException {
        return !keys(ArchivedJars.JARS).isEmpty()
                || !snapshots().isEmpty()
                || !chunks(0, first -> true).isEmpty();
    }

    /**
     * Records this version's format, unless that is done. Older versions then refuse the archive.
     *
     * @return whether the archive had an earlier format, rather than this format or a damaged marker
     */
    public boolean upgrade(String groupId) throws IOException {
        String marker = marker(GROUP + groupId);
        if (marker.equals(FORMAT)) {
            return false;
        }
        put(GROUP + groupId, FORMAT.getBytes(UTF_8));
        return KNOWN_FORMAT.matcher(marker).matches();
    }

    /** Throws if the object that names the format is damaged. Nothing else depends on its content. */
    public void verifyMarker() throws IOException {
        String key = GROUP + groupId();
        confirmingDamage(() -> {
            if (!KNOWN_FORMAT.matcher(marker(key)).matches()) {
                throw new DamagedBackupException(key + ": it does not name a format");
            }
            return key;
        });
    }

    private String marker(String key) throws IOException {
        return new String(bytes(key), UTF_8);
    }

    /** Returns the head, which is {@link ArchiveHead#NONE} if it is missing or damaged. */
    public ArchiveHead head() throws IOException {
        try {
            return verifiedHead();
        } catch (DamagedBackupException e) {
            return ArchiveHead.NONE;
        }
    }

    public ArchiveHead verifiedHead() throws IOException {
        try {
            return confirmingDamage(() -> ArchiveHead.parse(text(ArchiveHead.KEY)));
        } catch (NoSuchFileException e) {
            identity(); // tells a new archive from one that has disappeared
            return ArchiveHead.NONE;
        }
    }

    /** Adds the chunks that were written after a head, without reading them. */
    public ArchiveHead completed(ArchiveHead head) throws IOException {
        ArchiveHead end = head;
        for (LogChunk chunk : chunks(head.index(), chunk -> false)) {
            end = end.after(chunk, EntryMark.UNKNOWN);
        }
        return end;
    }

    /** Like {@link #completed}, and reads what identifies the last entry, so that an archiver can continue. */
    public ArchiveHead resumed(ArchiveHead head) throws IOException {
        ArchiveHead end = completed(head);
        if (end.last().digest() != EntryMark.UNKNOWN) {
            return end;
        }
        List<LogChunk> last = chunks(end.index() - 1, first -> true);
        List<ArchivedSnapshot> snapshots = snapshots();
        try {
            if (!last.isEmpty()) {
                return end.after(
                        last.get(0), last.get(0).read(this, identity()).last().digest());
            }
            // The head is lost and the whole log has expired, or no chunk follows a gap yet.
            ArchivedSnapshot newest = snapshots.isEmpty() ? null : snapshots.get(snapshots.size() - 1);
            if (end.term() == 0 && newest != null && newest.index() >= end.index()) {
                EntryMark entry = newest.verify(this, identity()).last();
                return new ArchiveHead(entry.index(), entry, TimeUnit.NANOSECONDS.toMillis(entry.timestampNanos()), "");
            }
            return end;
        } catch (DamagedBackupException e) {
            return end.startingAt(end.index());
        }
    }

    public void write(ArchiveHead head) throws IOException {
        putText(ArchiveHead.KEY, head.toString());
    }

    /** Records the decisions in the entries of a chunk that is about to be written. */
    public void addDecisions(List<BackupEntry> entries) throws IOException {
        for (BackupEntry entry : entries) {
            Input.Decision decision = InputBatchCodec.decision(entry.inputs());
            if (decision != null && decision.kind() != DecisionKind.VOID) {
                put(new ArchivedDecision(entry.index(), decision).key(), entry.inputs());
            }
        }
    }

    List<ArchivedDecision> listDecisions() throws IOException {
        return keys(ArchivedDecision.FOLDER).stream()
                .flatMap(ArchivedDecision::parse)
                .toList();
    }

    Decisions decisions() throws IOException {
        Decisions all = Decisions.NONE;
        for (ArchivedDecision each : listDecisions()) {
            all = all.with(each.index(), each.decision());
        }
        return all;
    }

    Skips skips() throws IOException {
        return new Skips(listDecisions().stream()
                .flatMap(each -> Stream.ofNullable(each.decision().skip()))
                .toList());
    }

    /** Lists the snapshots that no choice has revoked, oldest first. */
    public List<ArchivedSnapshot> snapshots() throws IOException {
        Decisions decisions = decisions();
        return allSnapshots().stream()
                .filter(each -> !decisions.isRevoked(each.index(), each.sequence()))
                .toList();
    }

    private List<ArchivedSnapshot> allSnapshots() throws IOException {
        return keys(ArchivedSnapshot.FOLDER).stream()
                .flatMap(ArchivedSnapshot::parse)
                .toList();
    }

    /** Lists the chunks that end after an entry, through the first one that {@code isLast} accepts. */
    public List<LogChunk> chunks(long afterIndex, Predicate<LogChunk> isLast) throws IOException {
        Predicate<String> isLastKey = key -> LogChunk.parse(key).anyMatch(isLast);
        return keys(LogChunk.FOLDER, LogChunk.prefix(afterIndex + 1), isLastKey).stream()
                .flatMap(LogChunk::parse)
                .toList();
    }

    /** Returns the entry after which the listed chunks lead to {@code throughIndex} without a gap; at least {@code afterIndex}. */
    public long completeAfter(long afterIndex, long throughIndex) throws IOException {
        long startIndex = afterIndex;
        long endIndex = afterIndex;
        for (LogChunk chunk : chunks(afterIndex, each -> each.index() >= throughIndex)) {
            startIndex = chunk.afterIndex() > endIndex ? chunk.afterIndex() : startIndex;
            endIndex = chunk.index();
        }
        return endIndex < throughIndex ? throughIndex : startIndex;
    }

    public ArchivedJars jars() {
        return new ArchivedJars(this);
    }

    /** Returns when a restore was last tested successfully, in milliseconds since the epoch; 0 if none is recorded. */
    public long testedMillis() throws IOException {
        return number(TESTED);
    }

    /** Returns the index of the newest snapshot when the last successful test began; 0 if none is recorded. */
    public long testedIndex() throws IOException {
        return number(TESTED_SNAPSHOT);
    }

    private long number(String key) throws IOException {
        try {
            return confirmingDamage(() -> {
                String text = text(key);
                if (!text.matches("\\d{1,18}")) {
                    throw new DamagedBackupException(key + ": malformed");
                }
                return Long.parseLong(text);
            });
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    public void writeTested(long millis, long snapshotIndex) throws IOException {
        putText(TESTED_SNAPSHOT, Long.toString(snapshotIndex));
        putText(TESTED, Long.toString(millis));
    }

    /** Whether the archived log contradicts an entry that it contains or directly follows. */
    public boolean contradicts(EntryMark entry) throws IOException {
        for (LogChunk chunk : chunks(entry.index() - 1, each -> each.index() > entry.index())) {
            if (chunk.afterIndex() <= entry.index()
                    && chunk.read(this, identity()).contradicts(entry)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Deletes everything that a restore from this snapshot or a later one does not need. It first reads the snapshot, its
     * jar and the log around it.
     *
     * @throws DamagedBackupException if a restore cannot start from this snapshot; nothing is deleted then
     */
    public void deleteBefore(ArchivedSnapshot oldest) throws IOException {
        SnapshotStart start = oldest.verify(this, identity());
        if (!jars().hasJarOf(start)) {
            throw new DamagedBackupException(oldest.key() + ": its jar is damaged or missing");
        } else if (contradicts(start.last())) {
            throw new DamagedBackupException(oldest.key() + ": it is from another history than the log");
        }
        List<String> expired = new ArrayList<>();
        allSnapshots().stream().filter(old -> old.index() < oldest.index()).forEach(old -> expired.add(old.key()));
        expired.addAll(jars().expiredBefore(start));
        Predicate<LogChunk> isNeeded = chunk -> chunk.index() > oldest.index();
        chunks(0, isNeeded).stream().filter(isNeeded.negate()).forEach(chunk -> expired.add(chunk.key()));
        for (String key : expired) {
            store.delete(key);
        }
    }

    /**
     * Presents a part of the archive as one backup. Reading it fails at a gap.
     *
     * @param start it starts with the newest snapshot at or before this point; null for the oldest from which the log is complete
     * @param until it reaches at least this point, if the archive does
     */
    public InputStream backup(@Nullable RestorePoint start, RestorePoint until) throws IOException {
        return ArchiveRange.of(this, start, until).open();
    }

    List<String> keys(String folder) throws IOException {
        return keys(folder, "", key -> false);
    }

    private List<String> keys(String folder, String after, Predicate<String> isLast) throws IOException {
        List<String> keys = new ArrayList<>();
        for (List<String> page = store.list(folder, after);
                !page.isEmpty();
                page = store.list(folder, keys.get(keys.size() - 1))) {
            for (String key : page) {
                keys.add(key);
                if (isLast.test(key)) {
                    return keys;
                }
            }
        }
        return keys;
    }

    InputStream read(String key) throws IOException {
        return new BufferedInputStream(meter.apply(store.get(key, 0)));
    }

    byte[] bytes(String key) throws IOException {
        try (InputStream in = read(key)) {
            return in.readAllBytes();
        }
    }

    String text(String key) throws IOException {
        return CheckedText.decode(key, new String(bytes(key), UTF_8));
    }

    void putText(String key, String text) throws IOException {
        put(key, CheckedText.encode(text).getBytes(UTF_8));
    }

    public void put(String key, byte[] content) throws IOException {
        store.put(key, new ByteArrayInputStream(content), content.length);
    }

    interface Read<T> {
        T run() throws IOException;
    }

    /** Reads an object a second time before calling it damaged, in case the bytes changed on their way. */
    static <T> T confirmingDamage(Read<T> read) throws IOException {
        try {
            return read.run();
        } catch (DamagedBackupException e) {
            return read.run();
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }
}

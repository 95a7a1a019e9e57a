package io.dsfm.ratis.node.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.directory.FileTree;
import io.dsfm.ratis.node.backup.RestorePoint;
import io.dsfm.ratis.node.backup.format.DamagedBackupException;
import io.dsfm.ratis.node.upgrade.version.StoredJar;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One group's snapshots, committed log and jars.
 *
 * <p>Invariants: the key of a chunk, snapshot or jar determines its meaning, so writers need no fencing. A chunk is
 * written after its jars and its predecessor. A snapshot is deleted before the log that follows it.
 *
 * <p>Threading: any thread.
 *
 * @param meter wraps each object that is read, to show progress
 */
public record Archive(ObjectStore store, UnaryOperator<InputStream> meter) {

    static final String GROUP = "group/";
    private static final String JARS = "jars/";
    /** Each object lists the jars that the group had from an index on. */
    private static final String BUILDS = "builds/";

    private static final String HEAD = "head";
    private static final String FORMAT = "DSFM archive, format 1\n";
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
        } else if (!text(claims.get(0)).equals(FORMAT)) {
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
        if (!(keys(JARS).isEmpty()
                        && snapshots().isEmpty()
                        && chunks(0, first -> true).isEmpty())
                && groupId().isEmpty()) {
            throw new FileSystemException("it has the data of an unknown group; use an empty location");
        }
        put(GROUP + groupId, FORMAT);
        try {
            groupId();
        } catch (FileSystemException e) {
            store.delete(GROUP + groupId);
            throw e;
        }
    }

    public ArchiveHead head() throws IOException {
        try {
            return ArchiveHead.parse(text(HEAD));
        } catch (NoSuchFileException e) {
            identity(); // tells a new archive from one that has disappeared
            return ArchiveHead.NONE;
        }
    }

    /** Adds the chunks that were written after a head. */
    public ArchiveHead completed(ArchiveHead head) throws IOException {
        ArchiveHead end = head;
        for (LogChunk chunk : chunks(head.index(), chunk -> false)) {
            end = end.after(chunk);
        }
        return end;
    }

    public void write(ArchiveHead head) throws IOException {
        put(HEAD, head.toString());
    }

    /** Lists the snapshots, oldest first. */
    public List<ArchivedSnapshot> snapshots() throws IOException {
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

    public static String jarKey(String name) {
        return JARS + name;
    }

    public boolean hasJar(String name) throws IOException {
        return keys(JARS).contains(jarKey(name));
    }

    /** Records the jars that the state at an entry and the log after it may need. */
    public void writeBuilds(long index, Set<String> jars) throws IOException {
        put(BUILDS + sortable(index), String.join("\n", jars));
    }

    /** Returns the names of the jars that a range of the log may need. */
    public Set<String> jars(long fromIndex, long throughIndex) throws IOException {
        NavigableSet<String> builds = builds();
        String first = Objects.requireNonNullElse(builds.floor(BUILDS + sortable(fromIndex)), "");
        Set<String> names = new TreeSet<>();
        for (String key : builds.subSet(first, true, BUILDS + sortable(throughIndex), true)) {
            text(key).lines().forEach(names::add);
        }
        return names;
    }

    private NavigableSet<String> builds() throws IOException {
        return new TreeSet<>(keys(BUILDS).stream()
                .filter(key -> key.matches(BUILDS + "\\d{16}"))
                .toList());
    }

    public void verifyJar(String name) throws IOException {
        Path temporary = Files.createTempDirectory("dsfm-jars");
        try {
            fetchJar(name, temporary);
        } finally {
            FileTree.delete(temporary);
        }
    }

    /** Copies a jar into a directory's {@link StoredJar#FOLDER}, and verifies it. */
    Path fetchJar(String name, Path directory) throws IOException {
        StoredJar jar = StoredJar.named(directory, name)
                .orElseThrow(() -> new DamagedBackupException(BUILDS + ": invalid name of a jar"));
        Files.createDirectories(directory.resolve(StoredJar.FOLDER));
        try (InputStream in = store.get(jarKey(name))) {
            Files.copy(in, jar.file());
        }
        if (!StoredJar.sha256(jar.file()).equals(jar.sha256())) {
            throw new DamagedBackupException(jarKey(name) + ": SHA-256 mismatch");
        }
        return jar.file();
    }

    /** Deletes everything that a restore from this snapshot or a later one does not need, provided that it is intact. */
    public void deleteBefore(ArchivedSnapshot oldest) throws IOException {
        oldest.verify(this, identity());
        List<String> expired = new ArrayList<>();
        snapshots().stream().filter(old -> old.index() < oldest.index()).forEach(old -> expired.add(old.key()));
        Set<String> jars = jars(0, oldest.index());
        jars.removeAll(jars(oldest.index(), Long.MAX_VALUE));
        jars.forEach(jar -> expired.add(jarKey(jar)));
        builds().headSet(BUILDS + sortable(oldest.index()), true).descendingSet().stream()
                .skip(1)
                .forEach(expired::add);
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

    private List<String> keys(String folder) throws IOException {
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
        return new BufferedInputStream(meter.apply(store.get(key)));
    }

    private String text(String key) throws IOException {
        try (InputStream in = store.get(key)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private void put(String key, String text) throws IOException {
        store.put(key, new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    @Override
    public String toString() {
        return store.toString();
    }
}

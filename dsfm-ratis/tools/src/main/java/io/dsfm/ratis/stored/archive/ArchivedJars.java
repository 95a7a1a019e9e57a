package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars of an archive, and the lists that say which of them each part of the log may need.
 *
 * <p>Threading: any thread.
 */
public record ArchivedJars(Archive archive) {

    static final String JARS = "jars/";
    /** Each object lists the jars that the group had from an index on. */
    private static final String BUILDS = "builds/";

    private static final Logger LOG = LoggerFactory.getLogger(ArchivedJars.class);

    /** A jar that has been read intact. */
    public record Intact(String name, int version, boolean isDeployed, long fingerprint) {

        static Intact of(StoredJar jar) {
            return new Intact(jar.name(), jar.version(), jar.isDeployed(), jar.fingerprint());
        }

        public boolean is(NeededBuild build) {
            return version == build.version() && (build.isDeployed() ? fingerprint == build.jar() : !isDeployed);
        }
    }

    public static String key(String name) {
        return JARS + name;
    }

    /** Returns the version of a jar's name, or 0 if no jar has such a name. */
    public static int versionOf(String name) {
        return StoredJar.named(Path.of(""), name).map(StoredJar::version).orElse(0);
    }

    /** Lists the jars that exist. */
    public Set<String> stored() throws IOException {
        return archive.keys(JARS).stream()
                .map(key -> key.substring(JARS.length()))
                .filter(name -> versionOf(name) != 0)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Records the jars that the state at an entry and the log after it may need. */
    public void record(long index, Set<String> names) throws IOException {
        archive.putText(BUILDS + Archive.sortable(index), String.join("\n", names));
    }

    /** Returns the names of the jars that a range of the log may need. A damaged list stands for all jars. */
    public Set<String> listed(long fromIndex, long throughIndex) throws IOException {
        Set<String> names = new TreeSet<>();
        for (String key : lists(fromIndex, throughIndex)) {
            try {
                names.addAll(readList(key));
            } catch (DamagedBackupException e) {
                LOG.warn("a list of jars is damaged, so all jars count as needed: {}", e.getMessage());
                names.addAll(stored());
            }
        }
        return names;
    }

    /**
     * Like {@link #listed}, without a configured jar that another of its version replaced before the next snapshot. Only the
     * replacement has executed the log both before and after the change.
     */
    Set<String> toReplay(long snapshotIndex, long throughIndex) throws IOException {
        Set<String> names = listed(snapshotIndex, throughIndex);
        if (names.stream().noneMatch(name -> hasOtherBuild(name, names))) {
            return names;
        }
        long lastIndex = archive.snapshots().stream()
                .mapToLong(next -> next.index() - 1)
                .filter(index -> index >= snapshotIndex)
                .reduce(throughIndex, Math::min);
        Set<String> last = listed(lastIndex, lastIndex);
        listed(snapshotIndex, lastIndex).stream()
                .filter(name -> !last.contains(name) && hasOtherBuild(name, last))
                .forEach(names::remove);
        return names;
    }

    /** Adds the latest fix of each listed version, which a restore to a moment before that fix may need too. */
    Set<String> withFixes(Set<String> names) throws IOException {
        List<StoredJar> fixes = stored().stream()
                .flatMap(name -> StoredJar.named(Path.of(""), name).stream())
                .filter(jar -> jar.fix() != null && names.stream().anyMatch(name -> versionOf(name) == jar.version()))
                .toList();
        Set<String> all = new TreeSet<>(names);
        fixes.stream()
                .filter(fix -> fixes.stream().noneMatch(other -> other.replaces(fix)))
                .forEach(fix -> all.add(fix.name()));
        return all;
    }

    private static boolean hasOtherBuild(String name, Set<String> names) {
        return isConfigured(name)
                && names.stream()
                        .anyMatch(other ->
                                !other.equals(name) && isConfigured(other) && versionOf(other) == versionOf(name));
    }

    private static boolean isConfigured(String name) {
        return StoredJar.named(Path.of(""), name)
                .filter(jar -> !jar.isDeployed())
                .isPresent();
    }

    /** Returns the keys of the lists that apply to a range of the log. */
    public Set<String> lists(long fromIndex, long throughIndex) throws IOException {
        NavigableSet<String> lists = allLists();
        String first = Objects.requireNonNullElse(lists.floor(BUILDS + Archive.sortable(fromIndex)), "");
        String last = BUILDS + Archive.sortable(Math.min(throughIndex, Archive.INDEX_MAX));
        return lists.subSet(first, true, last, true);
    }

    private NavigableSet<String> allLists() throws IOException {
        return new TreeSet<>(archive.keys(BUILDS).stream()
                .filter(key -> key.matches(BUILDS + "\\d{16}"))
                .toList());
    }

    public List<String> readList(String key) throws IOException {
        return Archive.confirmingDamage(() -> {
            // An archiver of format 1 takes a checksum for a name, and may have copied it.
            List<String> names = archive.text(key)
                    .lines()
                    .filter(line -> !line.startsWith(CheckedText.PREFIX))
                    .toList();
            if (names.isEmpty() || names.stream().anyMatch(name -> versionOf(name) == 0)) {
                throw new DamagedBackupException(key + ": not a list of jars");
            }
            return names;
        });
    }

    /** Reads a jar, and throws if it is damaged or missing. */
    public Intact verify(String name) throws IOException {
        try (TemporaryDirectory temporary = TemporaryDirectory.create("jars")) {
            return Intact.of(fetch(name, temporary.path()));
        }
    }

    /** Reads a jar, and returns nothing if it is damaged or missing. */
    public Optional<Intact> find(String name) throws IOException {
        try {
            return Optional.of(verify(name));
        } catch (DamagedBackupException | NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Whether a restore from a snapshot finds the deployed jar that it needs, if it needs one. */
    public boolean hasJarOf(SnapshotStart start) throws IOException {
        NeededBuild needed = start.needed();
        if (!needed.isDeployed()) {
            return true;
        }
        for (String name : listed(start.last().index(), start.last().index())) {
            if (versionOf(name) == needed.version()
                    && find(name).filter(jar -> jar.is(needed)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Stores a jar, unless its content does not match its name. */
    public Intact put(String name, InputStream content) throws IOException {
        try (TemporaryDirectory temporary = TemporaryDirectory.create("jars")) {
            StoredJar jar = copy(name, content, temporary.path());
            try (InputStream in = Files.newInputStream(jar.file())) {
                archive.store().put(key(name), in, Files.size(jar.file()));
            }
            return Intact.of(jar);
        }
    }

    /** Copies a jar into a directory's {@link StoredJar#FOLDER}, and verifies it. */
    StoredJar fetch(String name, Path directory) throws IOException {
        return Archive.confirmingDamage(() -> {
            try (InputStream in = archive.read(key(name))) {
                return copy(name, in, directory);
            }
        });
    }

    private static StoredJar copy(String name, InputStream content, Path directory) throws IOException {
        StoredJar jar = StoredJar.named(directory, name)
                .orElseThrow(() -> new DamagedBackupException(key(name) + ": invalid name of a jar"));
        Files.createDirectories(directory.resolve(StoredJar.FOLDER));
        Files.copy(content, jar.file(), StandardCopyOption.REPLACE_EXISTING);
        if (!StoredJar.sha256(jar.file()).equals(jar.sha256())) {
            throw new DamagedBackupException(key(name) + ": SHA-256 mismatch");
        }
        return jar;
    }

    /** Returns the keys of the jars and lists that only the log before a snapshot needs. */
    List<String> expiredBefore(SnapshotStart oldest) throws IOException {
        long index = oldest.last().index();
        Set<String> names = listed(0, index);
        Set<String> kept = listed(index, Long.MAX_VALUE);
        names.removeAll(kept);
        int version = oldest.needed().version();
        if (kept.stream().noneMatch(name -> versionOf(name) == version)) {
            names.removeIf(name -> versionOf(name) == version); // a list of format 1 has no checksum, and may be cut
        }
        List<String> keys =
                new ArrayList<>(names.stream().map(ArchivedJars::key).toList());
        allLists().headSet(BUILDS + Archive.sortable(index), true).descendingSet().stream()
                .skip(1) // the newest of them applies to the snapshot
                .forEach(keys::add);
        return keys;
    }
}

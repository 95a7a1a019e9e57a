package io.dsfm.ratis.stored.archiver;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.stored.archive.ArchivedJars;
import io.dsfm.ratis.stored.archive.NeededBuild;
import io.dsfm.ratis.stored.archiver.ArchiveFeed.Source;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the nodes' jars to an archive, again if one is lost there, and records which of them the log needs.
 *
 * <p>Threading: the thread of its {@link LogArchiver}.
 */
final class JarArchiver {

    private static final Logger LOG = LoggerFactory.getLogger(JarArchiver.class);
    private static final long LIST_MILLIS = 60_000;

    private final ArchivedJars archived;
    /** The jars that this archiver has written or read back. */
    private final Map<String, ArchivedJars.Intact> intact = new HashMap<>();
    /** The jars of which no node had an intact copy since the last listing. */
    private final Set<String> unavailable = new HashSet<>();
    /** The jars last recorded; null if another archiver may have written since. */
    private @Nullable Set<String> recorded;

    private long listedMillis;

    JarArchiver(ArchivedJars archived) {
        this.archived = archived;
    }

    void onStandby() {
        recorded = null;
    }

    /** Archives a node's jars, and records them as needed by the log after an entry. */
    void add(ArchiveFeed feed, List<String> names, long index, long nowMillis) throws IOException {
        if (recorded == null || nowMillis - listedMillis >= LIST_MILLIS) {
            recorded = null;
            intact.keySet().retainAll(archived.stored());
            unavailable.clear();
            listedMillis = nowMillis;
        }
        Set<String> needed = new TreeSet<>(recorded(index));
        for (String name : names) {
            if (!needed.contains(name)) {
                intact.remove(name); // it may have expired since the log last needed it
            }
            if (tryArchive(feed, name)) {
                needed.add(name);
            }
        }
        record(index, needed);
    }

    /** Whether the archive has the jar that an entry after {@code index} activates. Any node may supply it. */
    boolean hasJarOf(Input.Activate activate, ArchiveFeed feed, long index) throws IOException {
        NeededBuild build = new NeededBuild(activate.to(), activate.jar());
        if (!build.isDeployed()) {
            return true; // the operator has it, and it need not be a single jar
        }
        Set<String> candidates = new TreeSet<>(recorded(index));
        candidates.addAll(offered(feed));
        for (String name : candidates) {
            if (ArchivedJars.versionOf(name) != build.version()) {
                continue;
            }
            boolean isArchived = tryArchive(feed, name);
            if (isArchived && intact.get(name).is(build)) {
                Set<String> needed = new TreeSet<>(recorded(index));
                needed.add(name);
                record(index, needed);
                return true;
            }
        }
        return false;
    }

    /** Records that the log after an entry needs only the jars that a node still has. */
    void trim(ArchiveFeed feed, List<String> present, long index) throws IOException {
        Set<String> kept = new TreeSet<>(present);
        kept.addAll(offered(feed));
        kept.retainAll(recorded(index));
        record(index, kept);
    }

    private static Set<String> offered(ArchiveFeed feed) {
        Set<String> names = new TreeSet<>();
        feed.sources().forEach(node -> names.addAll(node.offer().getJarsList()));
        return names;
    }

    private boolean tryArchive(ArchiveFeed feed, String name) throws IOException {
        if (!intact.containsKey(name) && !unavailable.contains(name)) {
            ArchivedJars.Intact jar = archived.find(name).orElse(null);
            if (jar == null) {
                jar = upload(feed, name);
            }
            if (jar == null) {
                unavailable.add(name);
            } else {
                intact.put(name, jar);
            }
        }
        return intact.containsKey(name);
    }

    private ArchivedJars.@Nullable Intact upload(ArchiveFeed feed, String name) throws IOException {
        List<Source> sources = feed.sources();
        if (sources.isEmpty()) {
            throw feed.unavailable();
        }
        for (Source source : sources) {
            try {
                if (feed.jarsOf(source).contains(name)) {
                    return archived.put(
                            name, feed.download(source, feed.request().setJar(name)));
                }
            } catch (DamagedBackupException e) {
                LOG.warn(
                        "a node's jar is damaged: node={}, jar={}",
                        source.status().getNode(),
                        name);
            }
        }
        return null;
    }

    private Set<String> recorded(long index) throws IOException {
        if (recorded == null) {
            recorded = archived.listed(index, index);
        }
        return recorded;
    }

    private void record(long index, Set<String> names) throws IOException {
        if (!names.isEmpty() && !names.equals(recorded(index))) {
            recorded = null; // a write that fails may still take effect
            archived.record(index, names);
            recorded = names;
        }
    }
}

package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.MountTable;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Gives a node its own subdirectory of each {@code directory} of the disk engine, and deletes those that have no owner. The
 * node does this, rather than the engine, so that it also covers older jars, and a node that no longer has the engine.
 *
 * <p>A subdirectory has a random name, which the data directory lists before it exists. It is deleted, unless it is locked:
 *
 * <ul>
 *   <li>by its node, at the first start with a configuration that does not use it;
 *   <li>by another node that sees the owner's volume, once the data directory there no longer lists it;
 *   <li>by any other node, once the owner has not run for its retention. A lost volume looks like a stopped container's.
 * </ul>
 *
 * <p>Threading: the starting thread calls {@link #place}, and then {@link #start}. A thread of its own repeats the cleanup.
 */
public final class EngineDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(EngineDirectories.class);
    private static final String FILE = "engine-directories";
    /** Replaces a byte that is not UTF-8. In another locale, no path can have it. */
    private static final char MALFORMED = '\uFFFD';

    private static final String SETTING = "directory";
    private static final Duration RETENTION_MAX = Duration.ofDays(7);
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);

    private final Path data;
    private final Duration retention;
    /** By the real path of the configured directory. */
    private final Map<Path, EngineDirectory> claimed = new LinkedHashMap<>();

    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("engine-directories"));

    EngineDirectories(Path data, @Nullable Erasure erasure) {
        this.data = data;
        this.retention = erasure == null
                ? RETENTION_MAX
                : shorter(RETENTION_MAX, erasure.maxAge().dividedBy(4));
    }

    private static Duration shorter(Duration one, Duration other) {
        return Collections.min(List.of(one, other));
    }

    /** Points a build on the disk engine to this node's subdirectory. The engine itself refuses an unusable setting. */
    public Build place(Build build) {
        if (!build.usesDiskEngine()) {
            return build;
        }
        String configured = build.profile().settings().get(SETTING);
        try {
            Path parent = configured == null ? defaultParent() : Path.of(configured);
            return parent.isAbsolute()
                    ? build.withSetting(SETTING, claimIn(parent).toString())
                    : build;
        } catch (IOException | InvalidPathException e) {
            LOG.warn("cannot create this node's subdirectory of the disk engine's 'directory': {}", e.toString());
            return build;
        }
    }

    /** Returns a build's settings without the subdirectory that {@link #place} has added. */
    public static Map<String, String> withoutPlacement(Map<String, String> placed) {
        Map<String, String> settings = new LinkedHashMap<>(placed);
        File directory = new File(placed.getOrDefault(SETTING, ""));
        if (directory.getName().startsWith(EngineDirectory.PREFIX) && directory.isAbsolute()) {
            settings.put(SETTING, Objects.requireNonNull(directory.getParent()));
            settings.remove(SETTING, defaultParent().toString());
        }
        return settings;
    }

    /** The engine's own default. Many systems keep {@code /tmp} in memory. */
    private static Path defaultParent() {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
        Path onDisk = Path.of("/var/tmp");
        return temporary.equals(Path.of("/tmp")) && Files.isWritable(onDisk) ? onDisk : temporary;
    }

    synchronized Path claimIn(Path configured) throws IOException {
        Path parent = Directories.create(configured).toRealPath();
        EngineDirectory own = claimed.get(parent);
        if (own == null) {
            own = claim(parent);
            claimed.put(parent, own);
        }
        return own.path();
    }

    private EngineDirectory claim(Path parent) throws IOException {
        var owner = new EngineDirectory.Owner(data.toRealPath(), MountTable.locate(data.toRealPath()), retention);
        UserPrincipal user = userIn(parent);
        List<Path> listed = listedIn(data);
        deleteAbandoned(parent, user); // first, because they may have filled the disk
        for (Path earlier : listed) {
            EngineDirectory own =
                    parent.equals(earlier.getParent()) ? EngineDirectory.tryClaim(earlier, owner, user) : null;
            if (own != null) {
                return own;
            }
        }
        Path fresh = EngineDirectory.newIn(parent);
        list(Stream.concat(listed.stream(), Stream.of(fresh)).toList());
        EngineDirectory own = EngineDirectory.tryClaim(fresh, owner, user);
        if (own == null) {
            throw new IOException("cannot lock " + fresh);
        }
        return own;
    }

    /** Returns the owner of this process's files. A container's user may have no name, and an empty file needs no space. */
    private static UserPrincipal userIn(Path directory) throws IOException {
        Path probe = Files.createTempFile(directory, "dsfm-", ".owner");
        try {
            return Files.getOwner(probe);
        } finally {
            Files.delete(probe);
        }
    }

    /** Deletes the directories of an earlier configuration, and keeps cleaning up until {@link #close}. */
    public void start() {
        cleanUp();
        if (Files.exists(data.resolve(FILE))) {
            long millis = Math.min(INTERVAL_MAX.toMillis(), retention.toMillis() / 4);
            var unused = thread.scheduleWithFixedDelay(this::cleanUp, millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    synchronized void cleanUp() {
        if (thread.isShutdown()) {
            return;
        }
        try {
            for (Map.Entry<Path, EngineDirectory> each : claimed.entrySet()) {
                EngineDirectory own = each.getValue();
                UserPrincipal user = Files.getOwner(own.path());
                own.renew();
                TemporaryDirectory.deleteAbandoned(own.path(), user); // of a shadow's process that was killed
                deleteAbandoned(each.getKey(), user);
            }
            deleteUnused();
        } catch (IOException e) {
            onFailed(e);
        }
    }

    private void deleteUnused() throws IOException {
        List<Path> used = claimed.values().stream().map(EngineDirectory::path).toList();
        List<Path> unused =
                listedIn(data).stream().filter(each -> !used.contains(each)).toList();
        for (Path directory : unused) {
            EngineDirectory.Owner owner = EngineDirectory.Owner.of(directory);
            boolean isOwn = owner == null || owner.dataDirectory().equals(data.toRealPath());
            if (Files.exists(directory) && (isOwn || isAbandoned(directory))) {
                delete(directory, userIn(Objects.requireNonNull(directory.getParent())));
            }
        }
        if (!unused.isEmpty()) {
            list(used);
        }
    }

    private void deleteAbandoned(Path parent, UserPrincipal user) throws IOException {
        TemporaryDirectory.deleteAbandoned(parent, user); // of offline tools, and of versions up to 1.0
        List<Path> listed = listedIn(data);
        for (Path directory : FileTree.list(parent, EngineDirectory.PREFIX + "*")) {
            try {
                if (!listed.contains(directory) && FileTree.isDirectoryOf(user, directory) && isAbandoned(directory)) {
                    delete(directory, user);
                }
            } catch (NoSuchFileException | DirectoryNotEmptyException e) {
                LOG.debug("another node is deleting the same files: directory={}", directory);
            } catch (IOException e) {
                onFailed(e);
            }
        }
    }

    private static boolean isAbandoned(Path directory) throws IOException {
        EngineDirectory.Owner owner = EngineDirectory.Owner.of(directory);
        if (owner == null) {
            return false; // it is being created
        }
        if (EngineDirectory.hasExpired(directory, owner)) {
            return true;
        }
        boolean isSameVolume = MountTable.locate(owner.dataDirectory()).equals(owner.location());
        return isSameVolume
                && listedIn(owner.dataDirectory()).stream().noneMatch(each -> each.endsWith(directory.getFileName()));
    }

    private static void delete(Path directory, UserPrincipal user) throws IOException {
        try (EngineDirectory unused = EngineDirectory.tryLock(directory, user)) {
            if (unused != null) {
                unused.delete();
                LOG.info("deleted files of the disk engine that no node uses: directory={}", directory);
            }
        }
    }

    private void onFailed(IOException failure) {
        warning.log(LOG, Level.WARN, FILE, "cannot clean up the disk engine's directory, will retry: " + failure);
    }

    /** Ignores damaged lines, which could name any directory. */
    private static List<Path> listedIn(Path dataDirectory) throws IOException {
        try {
            return new String(Reread.allBytes(dataDirectory.resolve(FILE)), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.matches("\\P{Cntrl}+" + EngineDirectory.PREFIX + "[0-9a-f-]{36}"))
                    .filter(line -> line.indexOf(MALFORMED) < 0)
                    .map(Path::of)
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private void list(List<Path> directories) throws IOException {
        String lines = directories.stream().map(each -> each + "\n").collect(Collectors.joining());
        DurableFile.write(data, FILE, lines.getBytes(StandardCharsets.UTF_8));
    }

    /** Unlocks the directories, and deletes the empty ones. */
    synchronized void close() {
        thread.shutdown();
        for (EngineDirectory own : claimed.values()) {
            try (own) {
                if (own.isEmpty()) {
                    own.delete();
                }
            } catch (IOException e) {
                LOG.debug("cannot delete an empty directory: directory={}, {}", own.path(), e.toString());
            }
        }
        claimed.clear();
    }
}

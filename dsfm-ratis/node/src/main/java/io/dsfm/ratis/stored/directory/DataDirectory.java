package io.dsfm.ratis.stored.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.SupersededData;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a running node: locked against other processes and verified to belong to this node.
 *
 * <p>Threading: thread-safe.
 *
 * <p>Failure: opening throws {@link ConfigException} if the directory is unusable or was written for another node,
 * group, application, specification version or member list. It throws {@link DamagedDataException} if the owner cannot
 * be determined or the group was abandoned. In both cases the directory is left unchanged.
 */
public final class DataDirectory implements AutoCloseable {

    /** The file with the group's current membership. Once it exists, it overrides the members in the configuration. */
    public static final String MEMBERS_FILE = SmallFile.MEMBERS.fileName();

    static final String LOCK_FILE = "dsfm.lock";

    /**
     * Files that an unused directory may contain. A fresh file system has lost+found. If the directory is also the
     * user's home, the node itself creates .cache before it opens its data.
     */
    private static final Set<String> UNUSED_FILES = Set.of(LOCK_FILE, DataIdentity.TEMP_FILE, "lost+found", ".cache");

    /** Files that show that a node has used the directory, even if the identity file is missing. */
    private static final Set<String> NODE_FILES =
            Set.of("raft", "stream", JoinStateFile.NAME, MEMBERS_FILE, SmallFile.CLEAN_SHUTDOWN.fileName());

    private static final String KEY = "data-directory";

    private final Path path;
    private final FileChannel lockChannel;
    private final EngineDirectories engines;

    private DataDirectory(NodeConfig config, FileChannel lockChannel) {
        this.path = config.dataDirectory();
        this.engines = new EngineDirectories(path, config.snapshots().erasure());
        this.lockChannel = lockChannel;
    }

    /**
     * Opens a node's data directory, creating it if necessary.
     *
     * @param specificationVersion the version of the application that the node runs, from 1
     */
    public static DataDirectory open(NodeConfig config, int specificationVersion)
            throws ConfigException, DamagedDataException {
        return new DataDirectory(config, lock(config, () -> claim(config, specificationVersion)));
    }

    /**
     * Like {@link #open}, for a node that joins a running group. The group's membership overrides the configured one.
     */
    public static DataDirectory join(NodeConfig config, int specificationVersion)
            throws ConfigException, DamagedDataException {
        return new DataDirectory(config, lock(config, () -> {
            claim(config, specificationVersion);
            DataIdentity.onMembersChanged(config.dataDirectory(), voters(config));
        }));
    }

    /** The directories elsewhere that belong to this one. */
    public EngineDirectories engines() {
        return engines;
    }

    /** Returns the parent of the on-disk machines' directories. It exists only once there has been one. */
    public static Path machinesIn(Path dataDirectory) {
        return dataDirectory.resolve("machines");
    }

    /** Returns the application version of the stored data, or {@code own} if there is none. */
    public static int storedVersion(NodeConfig config, int own) throws DamagedDataException {
        try {
            return Files.exists(config.dataDirectory().resolve(DataIdentity.FILE))
                    ? DataIdentity.read(config.dataDirectory()).specificationVersion()
                    : own;
        } catch (IOException e) {
            return own; // open() will report the error
        }
    }

    /** Runs the checks of {@link #open} that need no writes, so that a node can fail before its warm-up. */
    public static void check(NodeConfig config, int specificationVersion) throws ConfigException, DamagedDataException {
        try {
            if (Files.isDirectory(config.dataDirectory())) {
                requireUsable(config, identity(config, specificationVersion));
            }
        } catch (IOException e) {
            throw unusable(config, e);
        }
    }

    private static ConfigException unusable(NodeConfig config, IOException e) {
        return refused(config, "cannot be used (" + reason(e) + ")", "a directory that this user can write to");
    }

    /** Reports another process that holds the directory lock. Such a process probably holds the node's ports too. */
    public static Optional<Problem> findOtherProcess(NodeConfig config) {
        Path file = config.dataDirectory().resolve(LOCK_FILE);

        try (FileChannel channel = LockedFiles.open(file, READ, WRITE)) {
            return tryLock(config, channel);
        } catch (IOException e) {
            return Optional.empty(); // the directory is new, or open() will report the error
        }
    }

    static DataIdentity identity(NodeConfig config, int specificationVersion) {
        return new DataIdentity(
                DataIdentity.CURRENT_FORMAT,
                config.group(),
                config.node(),
                config.application(),
                specificationVersion,
                DataIdentity.members(voters(config)));
    }

    static List<String> voters(NodeConfig config) {
        return config.members().stream()
                .filter(member -> member.role() == NodeConfig.Role.VOTER)
                .map(NodeConfig.Member::node)
                .toList();
    }

    public Path path() {
        return path;
    }

    /** Releases the lock. */
    @Override
    public void close() {
        engines.close();
        try {
            lockChannel.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the data directory could not be unlocked: path=" + path, e);
        }
    }

    interface Preparation {
        void run() throws IOException, ConfigException, DamagedDataException;
    }

    /** Creates, locks and prepares the directory. The OS releases the channel's lock however the process exits. */
    static FileChannel lock(NodeConfig config, Preparation preparation) throws ConfigException, DamagedDataException {
        FileChannel channel = null;
        boolean isPrepared = false;
        try {
            Directories.create(config.dataDirectory());
            channel = LockedFiles.open(config.dataDirectory().resolve(LOCK_FILE), CREATE, READ, WRITE);
            Optional<Problem> inUse = tryLock(config, channel);
            if (inUse.isPresent()) {
                throw new ConfigException(inUse.get());
            }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(UTF_8)), 0);
            preparation.run();
            isPrepared = true;
            return channel;
        } catch (IOException e) {
            throw unusable(config, e);
        } finally {
            if (!isPrepared) {
                CloseHelper.quietClose(channel);
            }
        }
    }

    /** Takes the lock, or says who has it. The channel is null if this process has the file open already. */
    private static Optional<Problem> tryLock(NodeConfig config, @Nullable FileChannel channel) throws IOException {
        String accepted = "a separate directory for each node";
        if (channel == null) {
            return Optional.of(problem(config, "is already in use in this process", accepted));
        }
        if (LockedFiles.tryLock(channel, false)) {
            return Optional.empty();
        }
        accepted += "; stop the other process first if it is the same node";
        return Optional.of(problem(config, "is in use by another process" + holder(channel), accepted));
    }

    private static String holder(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(32);
        channel.read(bytes, 0);
        String pid = new String(bytes.array(), 0, bytes.position(), UTF_8).strip();
        return pid.matches("[0-9]+") ? ", pid " + pid : "";
    }

    private static void claim(NodeConfig config, int specificationVersion)
            throws IOException, ConfigException, DamagedDataException {
        DataIdentity own = identity(config, specificationVersion);
        Path path = config.dataDirectory();
        DataIdentity stored = requireUsable(config, own);
        if (stored == null) {
            own.write(path);
            return;
        }
        FileTree.delete(machinesIn(path)); // left by a crash, and may hold inputs that were never committed
        TemporaryDirectory.deleteAbandonedMachines(); // of the children that the crash took with it
        if (!SmallFile.IDENTITY.isIntact(path)) {
            stored.write(path); // an earlier version wrote it without a checksum
        }

        boolean mayHaveWrongMembers = !stored.hasChangedMembers() && hasNeverParticipated(path);
        if (stored.members().isEmpty() || mayHaveWrongMembers) {
            stored.correctMembers(path, own.members());
        }
    }

    /** Returns the stored identity, or null if the directory is unused. */
    private static @Nullable DataIdentity requireUsable(NodeConfig config, DataIdentity own)
            throws IOException, ConfigException, DamagedDataException {
        Path path = config.dataDirectory();
        AbandonedData.requireNone(path);
        SupersededData.requireNone(path);
        if (!Files.exists(path.resolve(DataIdentity.FILE))) {
            requireUnused(config);
            return null;
        }
        DataIdentity stored = DataIdentity.read(path);
        requireOwn(config, own, stored);
        return stored;
    }

    /** Whether the node is still waiting to join, so that its members can be corrected. */
    private static boolean hasNeverParticipated(Path directory) {
        try {
            return Files.readAllLines(SmallFile.JOIN_STATE.in(directory), UTF_8).contains("standing=new");
        } catch (IOException e) {
            return false; // older data has no such file
        }
    }

    private static void requireOwn(NodeConfig config, DataIdentity own, DataIdentity stored) throws ConfigException {
        if (!stored.isReadable()) {
            throw refused(
                    config,
                    "was written by another version of DSFM, format version " + stored.formatVersion(),
                    "format version " + DataIdentity.READABLE_FORMATS);
        }
        List<String> found = new ArrayList<>();
        List<String> accepted = new ArrayList<>();
        compare("group", stored.group(), own.group(), found, accepted);
        compare("node", stored.node(), own.node(), found, accepted);
        compare("application", stored.application(), own.application(), found, accepted);
        compare("specification version", stored.specificationVersion(), own.specificationVersion(), found, accepted);
        boolean isConfigured = !stored.hasChangedMembers()
                && !Files.exists(config.dataDirectory().resolve(MEMBERS_FILE));
        if (isConfigured && !stored.members().isEmpty() && !hasNeverParticipated(config.dataDirectory())) {
            compare("members", stored.members(), own.members(), found, accepted);
        }
        if (!found.isEmpty()) {
            boolean isOtherVersionOnly =
                    found.size() == 1 && stored.specificationVersion() != own.specificationVersion();
            throw refused(
                    config,
                    "holds data of " + String.join(", ", found),
                    "data of " + String.join(", ", accepted) + (isOtherVersionOnly ? upgrade(stored, own) : ""));
        }
    }

    private static String upgrade(DataIdentity stored, DataIdentity own) {
        if (stored.specificationVersion() > own.specificationVersion()) {
            return "; the group has activated version " + stored.specificationVersion()
                    + ", so start this node with a build of that version, or with 'deploy: on' if it was deployed";
        }
        int earlier = stored.specificationVersion();
        int later = own.specificationVersion();
        return "; to upgrade this data, start the node with the jar of version " + earlier
                + ", as in 'variants: [{variant: heap, jar: OLD.jar}]', and then deploy version " + later
                + " with 'dsfm deploy'; or also add version " + later
                + " to 'variants' with 'role: shadow', start the nodes, and then run 'dsfm activate " + later
                + "'; or use a build whose minSpecificationVersion is " + earlier;
    }

    private static void compare(String name, Object stored, Object own, List<String> found, List<String> accepted) {
        if (!stored.equals(own)) {
            found.add(name + " " + stored);
            accepted.add(name + " " + own);
        }
    }

    static void requireUnused(NodeConfig config) throws IOException, ConfigException, DamagedDataException {
        List<String> foreign = FileTree.list(config.dataDirectory(), "*").stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> !UNUSED_FILES.contains(name))
                .sorted()
                .toList();
        if (foreign.contains(RestoredDirectory.UNFINISHED)) {
            throw refused(
                    config,
                    "holds an incomplete restore",
                    "an empty directory; or run 'dsfm restore' again to start over");
        }
        if (foreign.stream().anyMatch(NODE_FILES::contains)) {
            throw new DamagedDataException(
                    config.dataDirectory().resolve(DataIdentity.FILE),
                    "the file is missing, but other node data exists: " + String.join(", ", foreign),
                    DataIdentity.REMEDY);
        }
        if (!foreign.isEmpty()) {
            throw refused(
                    config,
                    "holds unrelated files, such as " + foreign.get(0),
                    "an empty directory, or one that this node has used before");
        }
    }

    static ConfigException refused(NodeConfig config, String found, String accepted) {
        return new ConfigException(problem(config, found, accepted));
    }

    private static Problem problem(NodeConfig config, String found, String accepted) {
        String where = "node " + config.node() + " of group " + config.group();
        return new Problem(where, KEY, "'" + config.dataDirectory() + "' " + found, accepted);
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException denied) {
            return "no permission for " + denied.getFile();
        }
        if (e instanceof FileAlreadyExistsException exists) {
            return exists.getFile() + " is a file";
        }
        if (e instanceof NoSuchFileException missing) {
            return missing.getFile() + " cannot be created";
        }
        return String.valueOf(e.getMessage());
    }
}

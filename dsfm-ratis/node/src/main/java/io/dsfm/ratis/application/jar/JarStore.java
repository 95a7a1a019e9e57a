package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives, checks, keeps and loads the jars in a node's data directory. It is empty unless deployment is enabled.
 *
 * <p>Threading: one thread at a time changes it; any thread may read.
 */
public final class JarStore {

    private static final Logger LOG = LoggerFactory.getLogger(JarStore.class);
    static final String PARTIAL = ".part";
    /** A second name of a received jar, under which it was loaded before its version, and so its final name, was known. */
    private static final String LOADED = ".loaded";

    private static final long JAR_BYTES_MAX = 1L << 30;
    /** What a jar must leave free, because the node stops if its log cannot grow. */
    private static final long RESERVE_BYTES = 64L << 20;

    private static final long PARTIAL_MILLIS = TimeUnit.MINUTES.toMillis(10);
    private static final long LOAD_SECONDS = 60;

    private final NodeConfig config;
    private final Path folder;
    private final List<Jar> all = new CopyOnWriteArrayList<>();

    /** A loaded jar, with its {@link StoredJar#fingerprint}, and a build for each instance. */
    public record Jar(StoredJar file, long fingerprint, List<Build> builds) {

        public int version() {
            return file.version();
        }

        /** Whether this is what {@link DeployedJars} means by {@code jar}. */
        public boolean is(int version, long jar) {
            return version() == version && jar == (file.isDeployed() ? fingerprint : DeployedJars.CONFIGURED);
        }
    }

    public JarStore(NodeConfig config) {
        this.config = config;
        this.folder = config.dataDirectory().resolve(StoredJar.FOLDER);
    }

    public boolean isEnabled() {
        return config.network().deploy();
    }

    /** Loads the stored jars. The data directory must be locked. A damaged jar is later fetched again. */
    public void open() {
        try {
            deleteSecondNames("");
            for (StoredJar file : isEnabled() ? StoredJar.inUse(config.dataDirectory()) : List.<StoredJar>of()) {
                try {
                    file.verify();
                    add(file, open(file.file(), file.isDeployed()));
                    deleteReplacedBy(file, other -> other.fix() != null); // a downgrade of DSFM needs the original
                } catch (IOException e) {
                    LOG.warn("ignoring a stored jar: {}", e.getMessage());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void deleteReplacedBy(StoredJar jar, Predicate<StoredJar> isUnneeded) throws IOException {
        for (StoredJar other : StoredJar.in(config.dataDirectory())) {
            if (jar.replaces(other) && isUnneeded.test(other)) {
                Files.delete(other.file());
            }
        }
    }

    private void deleteSecondNames(String prefix) throws IOException {
        if (Files.isDirectory(folder)) {
            for (Path file : FileTree.list(folder, prefix + "*" + LOADED)) {
                Files.delete(file);
            }
        }
    }

    private static String secondNamePrefix(String sha256, boolean isDeployed) {
        return (isDeployed ? "deployed-" : "configured-") + sha256 + "-";
    }

    public List<Jar> all() {
        return all;
    }

    public Optional<Jar> find(int version, long jar) {
        return all.stream().filter(each -> each.is(version, jar)).findFirst();
    }

    public boolean hasDeployed(int version) {
        return all.stream()
                .anyMatch(jar -> jar.version() == version && jar.file().isDeployed());
    }

    public Optional<Jar> find(String sha256) {
        return all.stream()
                .filter(each -> each.file().isDeployed() && each.file().sha256().equals(sha256))
                .findFirst();
    }

    Path partial(String sha256) throws IOException {
        if (!sha256.matches("[0-9a-f]{64}")) {
            throw new IOException("invalid SHA-256; accepted: 64 lowercase hexadecimal digits");
        }
        return Directories.create(folder).resolve(sha256 + PARTIAL);
    }

    /** Appends a chunk if it is the next one, and returns the offset at which the sender must continue. */
    public long append(DeployRequest chunk) throws IOException {
        Path file = partial(chunk.getSha256());
        long size = chunk.getSizeBytes();
        if (size > JAR_BYTES_MAX || chunk.getOffset() + chunk.getData().size() > size) {
            throw new IOException("the jar is too large: sizeBytes=" + size + ", accepted: up to " + JAR_BYTES_MAX);
        }
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            requireRoom(folder, size - out.length());
            if (chunk.getOffset() == out.length()) {
                out.seek(out.length());
                out.write(chunk.getData().toByteArray());
            }
            return out.length();
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw new IOException(DiskFault.explain("cannot store the jar in " + folder, e), e);
        }
    }

    static void requireRoom(Path folder, long bytes) throws IOException {
        long free = folder.toFile().getUsableSpace();
        if (free < bytes + RESERVE_BYTES) {
            throw new IOException(
                    "the disk is too full: freeBytes=" + free + ", neededBytes=" + (bytes + RESERVE_BYTES));
        }
    }

    /** Keeps a copy of the configured jar, in place of an earlier copy of its version. */
    public void copy(Path configured, List<Build> running) throws IOException, InterruptedException {
        int version = running.get(0).version();
        Jar earlier = find(version, DeployedJars.CONFIGURED).orElse(null);
        if (earlier != null) {
            if (earlier.fingerprint() == Fingerprint.ofContent(configured)) {
                return;
            }
            remove(earlier);
        }
        String sha256 = StoredJar.sha256(configured);
        Path partial = partial(sha256);
        requireRoom(folder, Files.size(configured));
        Files.copy(configured, partial, StandardCopyOption.REPLACE_EXISTING);
        // A trial machine would initialize the classes that are already running a second time.
        boolean isProven = running.stream().map(Build::provider).allMatch(VariantJar::isSelfContained);
        complete(sha256, false, null, isProven);
    }

    /** Verifies a received file, tries it, and makes it durable. Returns an earlier jar with the same content, if any. */
    public Jar complete(String sha256, boolean isDeployed) throws IOException, InterruptedException {
        return complete(sha256, isDeployed, null, false);
    }

    /** Like {@link #complete(String, boolean)}, for a fix that another member has checked and installed. */
    public Jar complete(String sha256, StoredJar.Fix fix) throws IOException, InterruptedException {
        return complete(sha256, true, fix, false);
    }

    private Jar complete(String sha256, boolean isDeployed, StoredJar.@Nullable Fix fix, boolean isProven)
            throws IOException, InterruptedException {
        Path partial = partial(sha256);
        Path loaded = folder.resolve(secondNamePrefix(sha256, isDeployed) + UUID.randomUUID() + LOADED);
        Jar added = null;
        try {
            if (!StoredJar.sha256(partial).equals(sha256)) {
                throw new IOException("the received jar does not have the announced SHA-256; send it again");
            }
            linkOrCopy(partial, loaded);
            List<StateMachineProvider> providers = tryInTime(loaded, () -> tryOut(loaded, isDeployed, isProven));
            int version = providers.get(0).specificationVersion();
            long fingerprint = fix == null ? Fingerprint.ofContent(partial) : fix.replaced();
            Optional<Jar> same = find(version, isDeployed ? fingerprint : DeployedJars.CONFIGURED);
            if (same.isPresent()) {
                return same.get();
            }
            StoredJar file = fix == null
                    ? StoredJar.of(config.dataDirectory(), version, isDeployed, sha256)
                    : StoredJar.of(config.dataDirectory(), version, fix, sha256);
            DurableFile.force(partial);
            Files.move(partial, file.file(), StandardCopyOption.ATOMIC_MOVE);
            DurableFile.force(folder);
            DurableFile.force(config.dataDirectory());
            added = add(file, providers);
            return added;
        } finally {
            Files.deleteIfExists(partial);
            if (added == null) {
                Files.deleteIfExists(loaded);
            }
        }
    }

    private void linkOrCopy(Path existing, Path second) throws IOException {
        try {
            Files.createLink(second, existing);
        } catch (IOException | UnsupportedOperationException e) {
            requireRoom(folder, Files.size(existing));
            Files.copy(existing, second);
        }
    }

    private static <T> T tryInTime(Path file, Callable<T> task) throws IOException, InterruptedException {
        FutureTask<T> trial = new FutureTask<>(task);
        Daemons.start("jar-trial", trial);
        try {
            return trial.get(LOAD_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IOException("the jar's state machine did not start within " + LOAD_SECONDS + " s", e);
        } catch (ExecutionException e) {
            throw new IOException(DiskFault.explain(describeTrialFailure(e), e).replace("jar=" + file + ", ", ""));
        } finally {
            trial.cancel(true);
        }
    }

    private static String describeTrialFailure(ExecutionException failure) {
        Throwable root = DiskFault.rootCause(failure);
        boolean needsNewerJava = String.valueOf(root.getMessage()).matches("(?si).*class file (major )?version.*");
        if (needsNewerJava) {
            return "the jar needs a newer Java; compile it with '--release "
                    + Runtime.version().feature() + "'";
        }
        if (failure.getCause() instanceof IOException cause) {
            return String.valueOf(cause.getMessage());
        }
        return "the jar's state machine cannot be created: " + root;
    }

    /** Checks that every instance could run the jar, and returns their providers. */
    private List<StateMachineProvider> tryOut(Path file, boolean isDeployed, boolean isProven) throws IOException {
        if (config.fullInstances().stream().anyMatch(InstanceProfile::hasProgram)) {
            throw new IOException(
                    "an instance runs an external command, which a jar cannot replace; upgrade through 'variants'");
        }
        SortedSet<Integer> versions = new TreeSet<>();
        List<StateMachineProvider> providers = open(file, isDeployed);
        String problem = Builds.problemWithOutputBytes(providers);
        if (problem != null) {
            throw new IOException("the jar's " + problem + "; accepted: " + Builds.OUTPUT_BYTES_RULE);
        }
        for (int i = 0; i < providers.size(); i++) {
            StateMachineProvider build = providers.get(i);
            if (Builds.needsHigherLimit(build, config.limits().outputBytes())) {
                throw new IOException("the jar needs 'limits.output-bytes' of at least " + build.requiredOutputBytes());
            }
            versions.add(build.specificationVersion());
            if (!isProven) {
                MachineSource source =
                        new MachineSource(new Build(config.fullInstances().get(i), build));
                Machines.close(source.create());
                source.release();
            }
        }
        if (versions.size() > 1 || versions.first() < 1) {
            throw new IOException(
                    "the jar's variants have the versions " + versions + "; accepted: one version, from 1");
        }
        return providers;
    }

    /** Returns a provider for each instance. */
    private List<StateMachineProvider> open(Path file, boolean isDeployed) throws IOException {
        List<StateMachineProvider> providers = new ArrayList<>();
        for (InstanceProfile own : config.fullInstances()) {
            providers.add(
                    isDeployed
                            ? VariantJar.openDeployed(file, config.application(), own.variant())
                            : VariantJar.open(file, config.application(), own.variant()));
        }
        return providers;
    }

    private Jar add(StoredJar file, List<StateMachineProvider> providers) {
        StoredJar.Fix fix = file.fix();
        if (fix != null) {
            providers.forEach(build -> VariantJar.markAsFix(build, fix.replaced()));
            LOG.info("a fixed jar replaces the deployed one: version={}, sha256={}", file.version(), file.sha256());
        }
        String name = "v" + file.version() + (fix == null ? "" : "-fixed");
        List<Build> builds = new ArrayList<>();
        for (InstanceProfile own : config.fullInstances()) {
            InstanceProfile profile = own.from(file.file()).named(own.name().isEmpty() ? name : own.name());
            builds.add(new Build(profile, providers.get(builds.size())));
        }
        Jar jar = new Jar(file, file.fingerprint(), builds);
        all.add(jar);
        return jar;
    }

    /** Leaves the class loaders open, because a later version may have taken over objects of their classes. */
    public void remove(Jar jar) throws IOException {
        all.remove(jar);
        deleteReplacedBy(jar.file(), other -> true);
        Files.deleteIfExists(jar.file().file());
        deleteSecondNames(secondNamePrefix(jar.file().sha256(), jar.file().isDeployed()));
        LOG.info("deleted a jar that is no longer needed: file={}", jar.file().file());
    }

    public void removeStalePartials() throws IOException {
        for (Path file : FileTree.list(Directories.create(folder), "*" + PARTIAL)) {
            if (System.currentTimeMillis() - file.toFile().lastModified() > PARTIAL_MILLIS) {
                Files.delete(file);
            }
        }
    }
}

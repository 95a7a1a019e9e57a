package io.dsfm.ratis.node.upgrade;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.support.disk.DamagedFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces damaged jars in the data directory.
 *
 * <p>Threading: the deployment's thread; any thread may call {@link #jars} and {@link #isDamaged}.
 */
record JarRepair(Path dataDirectory, InstalledBuilds builds, JarProtocol peers) {

    private static final Logger LOG = LoggerFactory.getLogger(JarRepair.class);

    /** Lists the stored jars, and the loaded ones whose files are missing. */
    List<StoredJar> jars() throws IOException {
        return Stream.concat(
                        StoredJar.in(dataDirectory).stream(),
                        builds.stored().all().stream().map(JarStore.Jar::file))
                .distinct()
                .toList();
    }

    boolean isDamaged(StoredJar jar) throws IOException {
        try {
            jar.verify();
            return false;
        } catch (NoSuchFileException e) {
            return loaded(jar) != null; // otherwise it was no longer needed
        } catch (FileSystemException e) {
            throw e; // a file that cannot be opened is not necessarily damaged
        } catch (IOException e) {
            return true;
        }
    }

    private JarStore.@Nullable Jar loaded(StoredJar file) {
        return builds.stored().all().stream()
                .filter(jar -> jar.file().equals(file))
                .findFirst()
                .orElse(null);
    }

    /** Sets aside the jars that were too damaged to load. They are then copied or fetched like any missing jar. */
    void setAsideUnloaded() throws IOException, InterruptedException {
        for (StoredJar jar : jars()) {
            if (loaded(jar) == null) {
                repair(jar);
            }
        }
    }

    void repair(StoredJar file) throws IOException, InterruptedException {
        if (!isDamaged(file)) {
            return;
        }
        JarStore.Jar loaded = loaded(file);
        if (loaded == null) {
            new DamagedFiles(dataDirectory).setAside(file.file());
            return;
        }
        Path download = file.file().resolveSibling("repair.part");
        try {
            Path intact = findIntact(loaded, download);
            if (intact == null) {
                throw new IOException("a jar is damaged, and no member has an intact copy: file=" + file.file());
            }
            new DamagedFiles(dataDirectory).keepCopy(file.file());
            overwrite(file.file(), intact);
        } finally {
            Files.deleteIfExists(download);
        }
    }

    private @Nullable Path findIntact(JarStore.Jar jar, Path download) throws IOException, InterruptedException {
        String sha256 = jar.file().sha256();
        List<Path> configured = builds.configured().stream()
                .flatMap(build -> Fingerprint.ofContents(build.provider()).keySet().stream())
                .filter(Files::isRegularFile)
                .toList();
        for (Path each : configured) {
            if (StoredJar.sha256(each).equals(sha256)) {
                return each;
            }
        }
        long id = jar.file().isDeployed() ? jar.fingerprint() : DeployedJars.CONFIGURED;
        for (String node : peers.connected()) {
            try {
                peers.download(node, jar.version(), id, download);
                if (StoredJar.sha256(download).equals(sha256)) {
                    return download;
                }
            } catch (IOException e) {
                LOG.debug("cannot download a jar: from={}, {}", node, e.toString());
            }
        }
        return null;
    }

    /** In place, because class loaders have the file open, and load further classes from it. */
    private static void overwrite(Path damaged, Path intact) throws IOException {
        try (FileChannel out = FileChannel.open(damaged, CREATE, WRITE)) {
            out.truncate(Files.copy(intact, Channels.newOutputStream(out)));
            out.force(true);
        }
    }
}

package io.dsfm.ratis.cli.project;

import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.stored.restore.CarryOver;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The node of {@code dsfm dev}. Builds alternate between two directories, and renaming a link switches code and data
 * together. A crash at any point therefore leaves a log beside the build that wrote it.
 *
 * <p>Threading: the main thread; the shutdown hook calls {@link #stop}.
 */
final class DevNode {

    static final Path HOME = Path.of(".dsfm-dev").toAbsolutePath();
    private static final Path CURRENT = HOME.resolve("current");
    private static final Path FIRST_BUILD = HOME.resolve("a");
    private static final Path SECOND_BUILD = HOME.resolve("b");

    /** A build's directory also holds the data, which no other build ever runs on. */
    private record Build(Path directory, StateMachineProvider provider, URLClassLoader loader) {}

    private final Map<String, String> settings =
            new HashMap<>(Map.of("group", "dev", "node", "dev", "members.0.node", "dev"));
    private @Nullable Build current;
    private @Nullable EmbeddedNode node;

    DevNode(String apiAddress, String clientAddress) throws IOException {
        settings.put("api.address", apiAddress);
        settings.put("members.0.client-address", clientAddress);
        settings.put("stream.disk-bytes", "64MiB"); // each reload copies it
        current = Files.exists(CURRENT) ? load(CURRENT.toRealPath()) : null;
    }

    /** Loads the first variant as a node loads {@code DSFM_CLASSPATH}, so that a call that loops can be aborted. */
    private static Build load(Path directory) throws IOException {
        var classPath = new ApplicationClassPath(directory + "/classes:" + directory + "/lib/*");
        var loader = (URLClassLoader) classPath.loader().orElseThrow();
        try {
            for (StateMachineProvider provider : Variants.all(classPath)) {
                if (provider instanceof VariantJar) {
                    return new Build(directory, provider, loader);
                }
            }
            throw new IOException("no service found; list its class in src/main/resources/META-INF/dsfm/services");
        } catch (IOException | ServiceConfigurationError | LinkageError e) {
            loader.close();
            throw new IOException(e instanceof LinkageError ? e.toString() : e.getMessage(), e);
        }
    }

    /** Deletes the builds of earlier runs, and with them the data. */
    static void deleteBuilds() throws IOException {
        for (Path path : List.of(CURRENT, FIRST_BUILD, SECOND_BUILD)) {
            FileTree.delete(path);
        }
    }

    /** Clears and returns the directory for the next build. */
    Path spare() throws IOException {
        // By name, because the current build's path may have had its symbolic links resolved.
        boolean isFirstInUse = current != null && current.directory().endsWith(FIRST_BUILD.getFileName());
        Path spare = isFirstInUse ? SECOND_BUILD : FIRST_BUILD;
        FileTree.delete(spare);
        return spare;
    }

    /** Restarts with another build. If that fails, the last build remains current, and {@link #serve} restarts it. */
    synchronized void switchTo(Path directory) throws Exception {
        Build next = load(directory);
        Build old = current;
        try {
            if (old != null) {
                stop();
                new CarryOver(old.directory().resolve("data"), old.provider(), configure(next), next.provider()).run();
            }
            select(next); // before it can reply to a call
            serve();
        } catch (Exception | LinkageError e) {
            select(old);
            next.loader().close();
            throw new IOException(e.getMessage() + "\nTo start without the data, run 'dsfm dev --reset'.", e);
        }
        if (old != null) {
            old.loader().close();
        }
    }

    private void select(@Nullable Build build) throws IOException {
        Path link = HOME.resolve("next");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(
                link, build == null ? Path.of("none") : build.directory().getFileName());
        Files.move(link, CURRENT, StandardCopyOption.ATOMIC_MOVE);
        current = build;
    }

    /** Starts the current build unless it is running. Returns its schema, or null if there is no build yet. */
    synchronized byte @Nullable [] serve() throws Exception {
        if (current != null && node == null) {
            configure(current);
            node = EmbeddedNode.builder()
                    .set(settings)
                    .variants(current.provider())
                    .start();
        }
        return current == null ? null : current.provider().schema();
    }

    private NodeConfig configure(Build build) throws ConfigException {
        settings.put("members.0.raft-address", "127.0.0.1:" + FreePorts.find(1).get(0));
        settings.put("data-directory", build.directory().resolve("data").toString());
        settings.put("application", build.provider().application());
        settings.put("variants", build.provider().variant());
        settings.put("limits.output-bytes", Math.max(256 << 10, build.provider().requiredOutputBytes()) + "B");
        return NodeConfigReader.of(settings);
    }

    /** Stops the node. The snapshot only shortens the replay, so it may fail. */
    synchronized void stop() {
        if (node != null) {
            node.snapshot()
                    .orTimeout(2, TimeUnit.SECONDS)
                    .exceptionally(failure -> 0L)
                    .join();
            node.close();
            node = null;
        }
    }
}

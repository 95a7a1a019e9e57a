package io.dsfm.ratis.cli;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.directory.FileTree;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.ratis.node.api.ApiPorts;
import io.dsfm.ratis.replay.CarryOver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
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

    private final Map<String, String> settings =
            new HashMap<>(Map.of("group", "dev", "node", "dev", "members.0.node", "dev"));
    private @Nullable DevBuild current;
    private @Nullable EmbeddedNode node;

    DevNode(String apiAddress, String clientAddress) throws IOException {
        settings.put("api.address", apiAddress);
        settings.put("members.0.client-address", clientAddress);
        settings.put("stream.disk-bytes", "64MiB"); // each reload copies it
        current = Files.exists(CURRENT) ? DevBuild.load(CURRENT.toRealPath()) : null;
    }

    /** Clears and returns the directory for the next build. */
    Path spare() throws IOException {
        Path spare = HOME.resolve(current != null && current.directory().endsWith("a") ? "b" : "a");
        FileTree.delete(spare);
        return spare;
    }

    /** Restarts with another build. If that fails, the last build remains current, and {@link #serve} restarts it. */
    synchronized void switchTo(DevBuild next) throws Exception {
        DevBuild old = current;
        try {
            if (old != null) {
                next.requireCompatible(old);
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

    private void select(@Nullable DevBuild build) throws IOException {
        Path link = HOME.resolve("next");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(
                link, build == null ? Path.of("none") : build.directory().getFileName());
        Files.move(link, CURRENT, StandardCopyOption.ATOMIC_MOVE);
        current = build;
    }

    /** Starts the current build unless it is running. Returns an example call, or null if there is no build yet. */
    synchronized @Nullable String serve() throws Exception {
        if (current == null) {
            return null;
        }
        NodeConfig config = configure(current);
        if (node == null) {
            node = EmbeddedNode.builder()
                    .set(settings)
                    .variants(current.provider())
                    .start();
        }
        return ApiPorts.exampleCall(config, current.provider().schema());
    }

    private NodeConfig configure(DevBuild build) throws ConfigException {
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

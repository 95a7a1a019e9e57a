package io.dsfm.ratis.cluster;

import io.dsfm.ratis.config.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The options of a {@link LocalCluster}.
 *
 * @param group the group name
 * @param application the application name; its variants must be on this process's class path
 * @param variants the variants to run, one list per node; 1 to 9 nodes
 * @param directory the parent of each node's directory (configuration, data and log). It is created if missing, must
 *     not already contain node directories, and is not deleted on close.
 * @param heapMegabytes the maximum heap of each node, 64 to 65,536, default 512
 * @param startTimeout how long a node may take to start serving clients, default 2 minutes
 * @param configure applied to each node's configuration
 * @param flags JVM flags for each node, added after the flags inherited from this process. With {@code -cp}, they
 *     replace its class path
 * @param isWatched whether each node opens an HTTP port for the live page and metrics
 */
public record ClusterOptions(
        String group,
        String application,
        List<List<String>> variants,
        Path directory,
        int heapMegabytes,
        Duration startTimeout,
        UnaryOperator<NodeConfig> configure,
        List<String> flags,
        boolean isWatched) {

    private static final int NODES_MAX = 9;
    private static final int DEFAULT_HEAP_MEGABYTES = 512;
    private static final Duration DEFAULT_START_TIMEOUT = Duration.ofMinutes(2);

    /** Validates the values and copies the lists. */
    public ClusterOptions {
        variants = variants.stream().map(List::copyOf).toList();
        directory = directory.toAbsolutePath();
        flags = List.copyOf(flags);
        require(!variants.isEmpty() && variants.size() <= NODES_MAX, "nodes", variants.size(), "1 to " + NODES_MAX);
        require(heapMegabytes >= 64 && heapMegabytes <= 65_536, "heapMegabytes", heapMegabytes, "64 to 65536");
        require(
                !startTimeout.isNegative() && !startTimeout.isZero(),
                "startTimeout",
                startTimeout,
                "a positive duration");
    }

    /** Creates options without an HTTP port. */
    public ClusterOptions(
            String group,
            String application,
            List<List<String>> variants,
            Path directory,
            int heapMegabytes,
            Duration startTimeout,
            UnaryOperator<NodeConfig> configure,
            List<String> flags) {
        this(group, application, variants, directory, heapMegabytes, startTimeout, configure, flags, false);
    }

    /** Creates options with defaults for all other values. */
    public static ClusterOptions of(String application, Path directory, List<List<String>> variants) {
        return new ClusterOptions(
                "local",
                application,
                variants,
                directory,
                DEFAULT_HEAP_MEGABYTES,
                DEFAULT_START_TIMEOUT,
                UnaryOperator.identity(),
                List.of());
    }

    /** Returns a copy with the given maximum heap per node. */
    public ClusterOptions withHeapMegabytes(int megabytes) {
        return new ClusterOptions(
                group, application, variants, directory, megabytes, startTimeout, configure, flags, isWatched);
    }

    /** Returns a copy with the given start timeout. */
    public ClusterOptions withStartTimeout(Duration timeout) {
        return new ClusterOptions(
                group, application, variants, directory, heapMegabytes, timeout, configure, flags, isWatched);
    }

    /** Returns a copy that applies {@code change} to each node's configuration. */
    public ClusterOptions withConfiguration(UnaryOperator<NodeConfig> change) {
        return new ClusterOptions(
                group, application, variants, directory, heapMegabytes, startTimeout, change, flags, isWatched);
    }

    /** Returns a copy with the given JVM flags. */
    public ClusterOptions withFlags(List<String> more) {
        return new ClusterOptions(
                group, application, variants, directory, heapMegabytes, startTimeout, configure, more, isWatched);
    }

    /** Returns a copy that gives each node an HTTP port; see {@link NodeProcess#page}. */
    public ClusterOptions withLivePage() {
        return new ClusterOptions(
                group, application, variants, directory, heapMegabytes, startTimeout, configure, flags, true);
    }

    private static void require(boolean holds, String name, Object value, String accepted) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "invalid cluster option: " + name + "=" + value + ", accepted: " + accepted);
        }
    }
}

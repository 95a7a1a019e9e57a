package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.preflight.ListenCheck;
import io.dsfm.ratis.node.preflight.ProcessorCheck;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.support.memory.HeapGauge;
import io.dsfm.ratis.support.memory.HeapShare;
import io.dsfm.ratis.tls.NodeTls;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Checks and starts the nodes of a process, and runs them until they stop.
 *
 * <p>Threading: the main thread; {@link NodeShutdown} handles signals.
 *
 * @param configArguments the options with which another process reads the first file in the same way
 * @param joins whether the nodes are new members of running groups
 */
public record NodeRun(
        List<Path> configFiles,
        List<String> configArguments,
        boolean createsArchive,
        boolean joins,
        PrintWriter out,
        PrintWriter err) {
    @FunctionalInterface
    interface Catalogs {
        StateMachineCatalog load() throws NodeStartException;
    }

    /** Blocks until all nodes have stopped. {@code configs} has the content of each file. */
    public void run(List<NodeConfig> configs) throws Exception {
        run(configs, StateMachineCatalog::load);
    }

    void run(List<NodeConfig> configs, Catalogs catalogs) throws Exception {
        ConfigClashes.requireNone(configFiles, configs);
        HeapGauge heap = heapGauge();
        MemoryWatchdog.start();
        HeapShare.divideAmong(configs.size());
        StoppableStart start = new StoppableStart();
        HostedNodes nodes = null;
        BackgroundPreparation background = new BackgroundPreparation();
        AutoCloseable stop = () -> {
            background.cancel();
            try (background) {
                start.stop();
            }
        };
        Duration timeout = Collections.max(
                configs.stream().map(config -> config.timeouts().shutdown()).toList());
        try (NodeShutdown shutdown = new NodeShutdown(stop, timeout, err)) {
            nodes = start.run(() -> prepare(configs, catalogs, start));
            shutdown.exitOnUncaught();
            boolean isRunning = nodes.awaitRestored(node -> {
                node.watchHeap(heap);
                announce(node.config());
            });
            if (isRunning) {
                heap.start(); // only now, so that its collections do not slow a restore
                HeapPacer.start(); // only now, because a state that is being restored is not garbage
                if (createsArchive) {
                    boolean hasTls = configs.get(0).tls() != null;
                    background.start(() -> NodePreparation.createArchive(configArguments, hasTls));
                }
            }
            nodes.awaitTermination();
        } finally {
            background.cancel();
            if (nodes != null) {
                nodes.close();
            }
            background.close();
        }
    }

    private static HeapGauge heapGauge() throws CommandException {
        try {
            return HeapGauge.ofThisJvm();
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    /** Runs the startup checks, and returns the action that starts the nodes. */
    private Callable<HostedNodes> prepare(List<NodeConfig> configs, Catalogs catalogs, StoppableStart start)
            throws ConfigException, DamagedDataException, NodeStartException {
        List<HostedNodes.Launch> launches = new ArrayList<>();
        for (int i = 0; i < configs.size(); i++) {
            // A catalog for each node, so that they share no provider.
            launches.add(check(configs.get(i), configFiles.get(i), catalogs.load(), start));
        }

        return () -> HostedNodes.launch(launches, start::isStopped);
    }

    private HostedNodes.Launch check(NodeConfig config, Path file, StateMachineCatalog catalog, StoppableStart start)
            throws ConfigException, DamagedDataException, NodeStartException {
        VariantCheck.Chosen chosen = VariantCheck.choose(config, file.toString(), catalog.providers());
        NodeTls.load(config, file.toString());
        // Checked here, so that mistakes are reported before anything is created.
        ProcessorCheck.check(config, Runtime.getRuntime().availableProcessors() / configFiles.size());
        ApiPorts.check(config);
        ListenCheck.check(config);
        chosen.repairIdentity(config);
        DataDirectory.check(config, chosen.version(config));
        return new HostedNodes.Launch(config, () -> new FixingStart(config, joins, chosen).launch(start::isStopped));
    }

    /** Synchronized, so that the lines of one node stay together. */
    private synchronized void announce(NodeConfig config) {
        announce("node " + config.node() + " of group " + config.group() + " serves clients at "
                + config.self().clientAddress());
        Api api = config.api();
        if (api != null) {
            announce("its API port serves gRPC and JSON at " + scheme(ApiPorts.usesTls(config)) + api.address());
        }
        HostPort http = config.self().httpAddress() == null
                ? config.listening().httpAddress()
                : config.self().httpAddress();
        if (http != null) {
            announce("the group's live page is " + scheme(config.tls() != null) + http + "/");
        }
    }

    private static String scheme(boolean usesTls) {
        return usesTls ? "https://" : "http://";
    }

    /** Prints a line, falling back to standard error, because a node can serve without standard output. */
    private void announce(String line) {
        try {
            out.println(line);
            out.flush();
        } catch (OutputException e) {
            err.println(line + "; " + e.getMessage());
        }
    }
}

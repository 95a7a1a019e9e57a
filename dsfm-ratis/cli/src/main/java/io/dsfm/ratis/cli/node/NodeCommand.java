package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.ratis.node.preflight.ListenCheck;
import io.dsfm.ratis.node.preflight.ProcessorCheck;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.support.memory.HeapGauge;
import io.dsfm.ratis.support.memory.HeapShare;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.tls.NodeTls;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dsfm node}: runs a node, or one of each of several groups, until it is stopped.
 *
 * <p>Threading: the main thread; {@link NodeShutdown} handles signals.
 */
@Command(
        name = "node",
        description = {
            "Runs a node.",
            "The node first joins its group and then restores its state. It is up when it prints 'node ... serves clients at ...' on standard output. On SIGTERM or SIGINT it shuts down gracefully: it transfers leadership, completes the requests in flight, and exits with 0."
        })
public final class NodeCommand extends DsfmCommand {

    @Option(
            names = {"-c", "--config"},
            required = true,
            paramLabel = "FILE",
            description =
                    "The node's configuration file. Repeat it to run a node of several groups or shards in this process; all other options then apply to each.")
    private List<Path> configFiles;

    @Mixin
    private ConfigOverrides overrides;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description =
                    "The node's name in 'members' (default: the DSFM_NODE environment variable, or else 'node' in the file).")
    private @Nullable String name;

    @Option(
            names = {"--no-warm-up", "--no-rehearsal"},
            description =
                    "Skip the warm-up, which runs the leader's code paths in the background, and create no CDS archive. The node's first failover is then a few hundred milliseconds slower. --no-rehearsal is a deprecated alias.")
    private boolean startsCold;

    @Option(
            names = "--warm-up-first",
            description =
                    "Warm up before starting the node, not in the background. The start takes a few seconds longer, but the first requests are fast even if this node leads. Ignored with --no-warm-up.")
    private boolean warmsUpFirst;

    @Option(
            names = "--join",
            description =
                    "Start as a new node of a running group, and wait for 'dsfm member add'. Ignored once the node has data.")
    private boolean joins;

    @Option(
            names = "--bootstrap",
            paramLabel = "MODE",
            description =
                    "With never, an empty node does not start a new group until 'dsfm bootstrap' is run (default: 'bootstrap' in the file, or else auto).")
    private @Nullable String bootstrap;

    @Override
    public Integer call() throws Exception {
        // Ratis registers with JMX before it accepts entries, and starting JMX takes a few hundred milliseconds.
        Daemons.start("preload", ManagementFactory::getPlatformMBeanServer);
        if (name != null) {
            overrides.set("node", name);
        }
        if (bootstrap != null) {
            overrides.set("bootstrap", bootstrap);
        }
        List<NodeConfig> configs = new ArrayList<>();
        for (Path file : configFiles) {
            configs.add(overrides.read(file));
        }
        ConfigClashes.requireNone(configFiles, configs);
        run(configs, heapGauge());
        return ExitCode.OK.code();
    }

    private void run(List<NodeConfig> configs, HeapGauge heap) throws Exception {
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
        try (NodeShutdown shutdown = new NodeShutdown(stop, timeout, err())) {
            nodes = start.run(() -> prepare(configs, start));
            shutdown.exitOnUncaught();
            boolean isRunning = nodes.awaitRestored(node -> {
                node.watchHeap(heap);
                announce(node.config());
            });
            if (isRunning) {
                heap.start(); // only now, so that its collections do not slow a restore
                HeapPacer.start(); // only now, because a state that is being restored is not garbage
                if (!startsCold) {
                    NodePreparation.start(
                            background, nodes.nodes(), overrides.arguments(configFiles.get(0)), warmsUpFirst);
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

    /** Runs the startup checks and an early warm-up, and returns the action that starts the nodes. */
    private Callable<HostedNodes> prepare(List<NodeConfig> configs, StoppableStart start)
            throws ConfigException, DamagedDataException, NodeStartException, InterruptedException {
        List<HostedNodes.Launch> launches = new ArrayList<>();
        for (int i = 0; i < configs.size(); i++) {
            launches.add(check(configs.get(i), configFiles.get(i)));
        }
        if (warmsUpFirst && !startsCold) {
            NodePreparation.warmUpFirst(configs.get(0));
        }
        return () -> HostedNodes.launch(launches, start::isStopped);
    }

    private HostedNodes.Launch check(NodeConfig config, Path file)
            throws ConfigException, DamagedDataException, NodeStartException {
        StateMachineCatalog catalog = StateMachineCatalog.load(); // for each node, so that they share no provider
        VariantCheck.Chosen chosen = VariantCheck.choose(config, file.toString(), catalog.providers());
        NodeTls.load(config, file.toString());
        // Checked here, so that mistakes are reported before anything is created.
        ProcessorCheck.check(config, Runtime.getRuntime().availableProcessors() / configFiles.size());
        ApiPorts.check(config);
        ListenCheck.check(config);
        DataDirectory.check(config, chosen.version(config));
        return new HostedNodes.Launch(
                config, () -> DsfmNode.launch(config, joins, catalog, Surroundings.ofSockets(config)));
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
            print(line);
        } catch (OutputException e) {
            printError(line + "; " + e.getMessage());
        }
    }
}

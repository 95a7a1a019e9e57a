package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dsfm node}: runs a node, or one of each of several groups, until it is stopped.
 *
 * <p>Threading: the main thread.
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
            description = "Do not create a missing CDS cache in the background. --no-rehearsal is a deprecated alias.")
    private boolean startsCold;

    @Option(names = "--warm-up-first", description = "Has no effect, because a node no longer needs a warm-up.")
    private boolean unusedWarmUpFirst;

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
        new NodeRun(configFiles, overrides.arguments(configFiles.get(0)), !startsCold, joins, out(), err())
                .run(configs);
        return ExitCode.OK.code();
    }
}

package io.dsfm.ratis.cli;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DataDirectory;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.ListenCheck;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.VariantCheck;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.ProcessorCheck;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.tls.NodeTls;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code dsfm node}: runs a node until it is stopped.
 *
 * <p>Threading: the main thread; {@link NodeShutdown} when the process is told to end.
 */
@Command(
        name = "node",
        mixinStandardHelpOptions = true,
        versionProvider = JarVersion.class,
        description = {
            "Runs a node until it is stopped by SIGTERM or SIGINT: it hands over the leadership if it has it, answers"
                    + " what is under way, and ends with exit code 0.",
            "The line 'node ... serves clients at ...' on standard output tells that it is up."
        })
final class NodeCommand implements Callable<Integer> {

    /**
     * A node that cannot go on has nothing left to save. Whoever watches its process is to start it again soon, and Ratis may
     * take a second to stop its threads.
     */
    private static final long FAILED_MILLIS = 100;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-c", "--config"},
            required = true,
            paramLabel = "FILE",
            description = "The node's configuration.")
    private Path configFile;

    @Option(
            names = {"--no-warm-up", "--no-rehearsal"},
            description =
                    "Start without the warm-up, in which a new process runs everything once that a primary has to do;"
                            + " its first takeover then takes some hundred milliseconds longer.")
    private boolean startsCold;

    @Option(
            names = "--join",
            description =
                    "This is a new node of a group that runs: it waits until 'dsfm member add' has added it. Without effect once"
                            + " it has data.")
    private boolean joins;

    @SuppressWarnings("NullAway.Init") // picocli sets the fields
    NodeCommand() {}

    @Override
    public Integer call() throws Exception {
        NodeConfig config = NodeConfigReader.read(configFile);
        StoppableStart start = new StoppableStart();
        DsfmNode node = null;
        long patienceMillis = 0; // as long as it takes
        try (NodeShutdown shutdown = NodeShutdown.install(
                start::stop, config.timeouts().shutdown(), spec.commandLine().getErr())) {
            node = start.run(() -> prepare(config));
            shutdown.endOnUncaught();
            tell("node " + config.node() + " of group " + config.group() + " serves clients at "
                    + config.self().clientAddress());
            HostPort http = config.self().httpAddress();
            if (http != null) {
                tell("the group's live page is " + (config.tls() == null ? "http://" : "https://") + http + "/");
            }
            node.awaitTermination();
        } catch (NodeFailedException e) {
            patienceMillis = FAILED_MILLIS;
            throw e;
        } finally {
            if (node != null) {
                close(node, patienceMillis);
            }
        }
        return ExitCode.OK.code();
    }

    /** Checks what can be checked and warms up; gives what starts the node. */
    private Callable<DsfmNode> prepare(NodeConfig config)
            throws ConfigException, DamagedDataException, NodeStartException, InterruptedException {
        StateMachineCatalog catalog = StateMachineCatalog.load();
        VariantCheck.Chosen chosen = VariantCheck.choose(config, configFile.toString(), catalog.providers());
        NodeTls tls = NodeTls.load(config, configFile.toString());
        // before the warm-up, so that a mistake is reported at once
        ProcessorCheck.check(config);
        ListenCheck.check(config);
        DataDirectory.check(config, chosen.version(config));
        if (!startsCold) {
            NodePreparation.prepare(configFile, tls != null);
            NodePreparation.run(config, tls);
        }
        return () -> joins ? DsfmNode.join(config, catalog) : DsfmNode.start(config, catalog);
    }

    /** The process ends when this returns, whether the node has come to its end or not. */
    private static void close(DsfmNode node, long patienceMillis) throws InterruptedException {
        Thread closing = new Thread(node::close, "close");
        closing.setDaemon(true);
        closing.start();
        closing.join(patienceMillis);
    }

    /** Prints a line; to standard error if standard output cannot be written, since the node can serve without it. */
    private void tell(String line) {
        try {
            PrintWriter out = spec.commandLine().getOut();
            out.println(line);
            out.flush();
        } catch (OutputException e) {
            PrintWriter err = spec.commandLine().getErr();
            err.println(line + "; " + e.getMessage());
            err.flush();
        }
    }
}

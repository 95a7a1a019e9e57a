package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.node.warmup.WarmUp;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code dsfm node} twice, and common commands against it, so that a CDS archive includes the classes that the
 * {@link WarmUp} never loads: those of the commands, the configuration parser, the HTTP and API ports, and recovery.
 *
 * <p>Threading: any thread may call {@link #run}, which blocks.
 *
 * <p>Failure: only logged, because an archive is useful without these classes.
 */
final class RestartTraining {

    private static final Logger LOG = LoggerFactory.getLogger(RestartTraining.class);

    private static final List<String> COMMANDS = List.of("submit --hex 00", "query --hex 00", "status", "snapshot");
    private static final PrintWriter DISCARDED = new PrintWriter(Writer.nullWriter());

    private RestartTraining() {}

    /** Runs the node in a scratch directory, which is created and deleted here. */
    static void run(Path directory) throws IOException, InterruptedException {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        try {
            Path file = Files.createDirectories(directory).resolve("node.yaml");
            NodeConfig config = writeConfig(file);
            serve(file, config);
            serve(file, config);
        } catch (ConfigException | RuntimeException e) {
            warn(e);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(handler);
            FileTree.delete(directory);
        }
    }

    private static NodeConfig writeConfig(Path file) throws ConfigException, IOException {
        List<HostPort> free = WarmUp.members().stream()
                .flatMap(member -> Stream.of(member.raftAddress(), member.clientAddress()))
                .toList();
        String text = """
                group: warm-up
                node: n1
                data-directory: data
                application: warm-up
                variants: [count]
                timeouts: {election-min: 50ms, election-max: 100ms}
                members:
                  - {node: n1, raft-address: '%s', client-address: '%s', http-address: '%s'}
                api: {address: '%s'}
                """.formatted(free.get(0), free.get(1), free.get(2), free.get(3));
        NodeConfig config = NodeConfigReader.read(Files.writeString(file, text));
        try {
            ApiPorts.check(config);
            return config;
        } catch (ConfigException notInstalled) {
            return config.withApi(null);
        }
    }

    private static void serve(Path file, NodeConfig config) throws InterruptedException {
        Thread node = Daemons.named("training").newThread(() -> runNode(file, config));
        node.start();
        try {
            for (String command : COMMANDS) {
                String[] arguments = Stream.concat(Stream.of(command.split(" ", -1)), Stream.of("--config=" + file))
                        .toArray(String[]::new);
                int exitCode = Dsfm.commandLine(Map.of(), InputStream.nullInputStream(), arguments)
                        .setOut(DISCARDED)
                        .execute(arguments);
                if (exitCode != 0) {
                    throw new IllegalStateException("'dsfm " + command + "' failed: exitCode=" + exitCode);
                }
            }
        } finally {
            node.interrupt();
            node.join();
        }
    }

    private static void runNode(Path file, NodeConfig config) {
        try {
            new NodeRun(List.of(file), List.of(), false, false, DISCARDED, DISCARDED)
                    .run(List.of(config), () -> WarmUp.CATALOG);
        } catch (InterruptedException e) {
            // the node has been closed
        } catch (Exception e) {
            warn(e);
        }
    }

    private static void warn(Exception failure) {
        LOG.warn("the training's restart failed, so the archive will lack some classes: {}", failure.toString());
    }
}

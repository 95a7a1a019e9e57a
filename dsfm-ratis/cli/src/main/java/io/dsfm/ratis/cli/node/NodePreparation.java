package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.warmup.ClassArchive;
import io.dsfm.ratis.node.warmup.Headroom;
import io.dsfm.ratis.node.warmup.Training;
import io.dsfm.ratis.node.warmup.WarmUp;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.tls.NodeTls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that make a node fast: warming up its JVM, and creating the CDS archive for its next start.
 *
 * <p>Threading: any thread; the methods block.
 */
final class NodePreparation {

    private static final Logger LOG = LoggerFactory.getLogger(NodePreparation.class);
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    /** Shorter than the training of {@code dsfm prepare}, because it competes with the running node. */
    private static final Duration TRAINING_LOAD = Duration.ofSeconds(10);

    /** The shortest period of load in a warm-up before the node starts, when it competes with nothing. */
    private static final Duration FIRST_LOAD = Duration.ofSeconds(1);

    /** Bounds the delay of a node's start on an overloaded machine. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(30);

    /** The profiles of so short a training would slow a node's start, and not shorten its way to full speed. */
    private static final Duration UNPROFILED_MAX = Duration.ofSeconds(1);

    /** Checking the archive reads all of it, which should not delay a new leader's first results. */
    private static final Duration ARCHIVE_DELAY = Duration.ofSeconds(1);

    private NodePreparation() {}

    static void warmUpFirst(NodeConfig config) throws InterruptedException {
        long startNanos = System.nanoTime();
        BackgroundPreparation.warmUp(
                () -> warmUp(config, FIRST_LOAD),
                () -> System.nanoTime() - startNanos > FIRST_TIMEOUT.toNanos(),
                "it is delaying the node's start");
    }

    /**
     * Runs both steps beside the nodes that have started. They share the code, so the steps run once for all.
     *
     * @param arguments the options with which a training run finds the first node's configuration
     * @param isWarm whether {@link #warmUpFirst} has run
     */
    static void start(BackgroundPreparation background, List<DsfmNode> nodes, List<String> arguments, boolean isWarm) {
        NodeConfig config = nodes.get(0).config();
        background.start(
                new BackgroundPreparation.Node(
                        () -> running(nodes).anyMatch(DsfmNode::isLeaderReady),
                        () -> running(nodes).allMatch(DsfmNode::isReady),
                        () -> running(nodes).allMatch(node -> node.isReady() || node.isWaitingForLeader())),
                isWarm ? null : () -> warmUp(config, Duration.ZERO),
                () -> createArchive(arguments, config.tls() != null));
    }

    private static Stream<DsfmNode> running(List<DsfmNode> nodes) {
        return nodes.stream().filter(node -> !node.termination().isDone());
    }

    /** Creates the CDS archive if one is enabled and is missing or outdated. */
    private static void createArchive(List<String> config, boolean hasTls) throws InterruptedException {
        Optional<ClassArchive> archive = ClassArchive.ofThisProgram();
        if (archive.isEmpty()) {
            return;
        }
        Thread.sleep(ARCHIVE_DELAY.toMillis());
        long startNanos = System.nanoTime();
        try {
            if (archive.get().makeIfMissing(training(config, hasTls, TRAINING_LOAD))) {
                LOG.info(
                        "created a CDS archive, so later starts with these jars are faster: tookMillis={}",
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            }
        } catch (IOException e) {
            LOG.info(
                    "could not create a CDS archive, so starts take longer: archive={}, {}",
                    archive.get().file(),
                    e.toString());
        }
    }

    /** Whether this JDK's AOT cache stores method profiles, which makes training under load worthwhile. */
    static boolean isProfiled() {
        return Runtime.version().feature() >= JvmFlags.PROFILED_SINCE;
    }

    /** Describes the training run that fills the archive. {@code config} holds the arguments that select the configuration. */
    static Training training(List<String> config, boolean hasTls, Duration load) {
        Duration useful = isProfiled() && load.compareTo(UNPROFILED_MAX) > 0 ? load : Duration.ZERO;
        List<String> command = new ArrayList<>(List.of(WarmUpCommand.NAME, "--load-millis=" + useful.toMillis()));
        command.addAll(config);
        return new Training(command, useful, hasTls);
    }

    /** Warms up this process, including TLS if it is configured. */
    private static void warmUp(NodeConfig config, Duration load) throws ConfigException, InterruptedException {
        if (!Headroom.ofThisProcess().fitsWarmUp()) {
            LOG.info("skipping the warm-up because memory is short, so this node's first failover will be slower");
            return;
        }
        NodeTls tls = NodeTls.load(config, "configuration");
        try (QuietLogs quiet = QuietLogs.except(WarmUp.class.getPackageName());
                TemporaryDirectory scratch = TemporaryDirectory.create("warm-up")) {
            WarmUp.run(scratch.path(), WARM_UP, load, tls == null ? null : tls.amongItself(config));
        } catch (IOException e) {
            LOG.warn("the warm-up failed: {}", e.toString());
        }
    }

    /** Runs the warm-up as an archive training, under load for the given time. Returns whether it succeeded. */
    static boolean train(@Nullable NodeTls tls, Duration load) throws IOException, InterruptedException {
        try (QuietLogs quiet = QuietLogs.except(WarmUp.class.getPackageName());
                TemporaryDirectory scratch = TemporaryDirectory.create("warm-up")) {
            RestartTraining.run(scratch.path());
            return WarmUp.train(scratch.path(), WARM_UP, load, tls) > 0;
        }
    }
}

package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.node.warmup.ClassArchive;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the CDS archive for a node's next start, and runs the training that fills it.
 *
 * <p>Threading: any thread; the methods block.
 */
final class NodePreparation {

    private static final Logger LOG = LoggerFactory.getLogger(NodePreparation.class);
    private static final Duration WARM_UP = Duration.ofSeconds(1);

    /** The profiles of so short a training would slow a node's start, and not shorten its way to full speed. */
    private static final Duration UNPROFILED_MAX = Duration.ofSeconds(1);

    private NodePreparation() {}

    /** Creates the CDS archive if one is enabled and is missing or outdated. */
    static void createArchive(List<String> config, boolean hasTls) throws InterruptedException {
        Optional<ClassArchive> archive = ClassArchive.ofThisProgram();
        if (archive.isEmpty()) {
            return;
        }

        long startNanos = System.nanoTime();
        try {
            if (archive.get().makeIfMissing(training(config, hasTls, Duration.ZERO))) {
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

    /** Runs the warm-up as an archive training, under load for the given time. Returns whether it succeeded. */
    static boolean train(@Nullable NodeTls tls, Duration load) throws IOException, InterruptedException {
        try (QuietLogs quiet = QuietLogs.except(WarmUp.class.getPackageName());
                TemporaryDirectory scratch = TemporaryDirectory.create("warm-up")) {
            RestartTraining.run(scratch.path());
            return WarmUp.train(scratch.path(), WARM_UP, load, tls) > 0;
        }
    }
}

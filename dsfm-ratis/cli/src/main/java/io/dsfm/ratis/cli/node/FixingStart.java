package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.application.jar.FixedJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeLaunch;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.stored.restore.JarReplacement;
import io.dsfm.ratis.stored.restore.RestoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node whose configured jar may be a fix of a deployed one. The deployed jar goes first, so a jar that was merely rebuilt
 * is never tried. If the node does not get through its own snapshot and log, it is closed, so that the check shares nothing with a
 * live instance, and is then started once more.
 *
 * <p>Threading: the starting thread.
 */
record FixingStart(NodeConfig config, boolean joins, VariantCheck.Chosen chosen) {

    private static final Logger LOG = LoggerFactory.getLogger(FixingStart.class);

    DsfmNode launch(BooleanSupplier isStopped) throws ConfigException, DamagedDataException, NodeStartException {
        Optional<FixedJar> fix = findFix();
        DsfmNode node = NodeLaunch.launch(config, joins, chosen);
        if (fix.isEmpty()) {
            return node;
        }
        LOG.info(
                "the configured jar differs from the deployed jar of version {}, and replaces it only if that fails to start; see 'dsfm replace-jar --help': file={}",
                fix.get().version(),
                fix.get().file());
        Duration timeout = FixedJar.timeout(config.arbiter().stall(), chosen.all());
        boolean hasFailed = NodeLaunch.watch(node)
                .awaitFailure(
                        timeout,
                        () -> isStopped.getAsBoolean() || node.termination().isDone());
        if (!hasFailed) {
            return node;
        }
        LOG.warn(
                "restarting the node to try the configured jar, because the start has failed: file={}",
                fix.get().file());
        node.close();
        tryInstall(fix.get());
        return NodeLaunch.launch(config, joins, chosen);
    }

    private Optional<FixedJar> findFix() {
        try {
            return config.network().deploy() ? FixedJar.among(chosen.all(), config.dataDirectory()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // the start reports it
        }
    }

    private void tryInstall(FixedJar fix) {
        try {
            new JarReplacement(config, chosen.all(), fix)
                    .installIfFailed()
                    .ifPresentOrElse(
                            checked -> LOG.warn(
                                    "replaced the deployed jar of version {}, which has failed: file={}, lastSequence={}",
                                    fix.version(),
                                    fix.file(),
                                    checked.lastSequence()),
                            () -> LOG.warn(
                                    "keeping the deployed jar of version {}, because the failure may have another cause; 'dsfm replace-jar' replaces it in any case",
                                    fix.version()));
        } catch (IOException | ConfigException | DamagedDataException | RestoreException | RuntimeException e) {
            LOG.error(
                    "keeping the deployed jar of version {}, because the configured jar has not passed the check: file={}, {}",
                    fix.version(),
                    fix.file(),
                    e.getMessage());
        }
    }
}

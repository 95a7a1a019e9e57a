package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.application.jar.FixedJar;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.stored.restore.JarReplacement;
import io.dsfm.ratis.stored.restore.RestoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "replace-jar",
        description = {
            "Replaces a deployed jar with a fixed build of the same version, on one node.",
            "The fix must reproduce the results in the node's log. It runs from the node's next start on, and is included in backups, in the archive, and in what new members copy. The group need not serve. Stop the node first, unless the fix is a service or allows a second machine."
        })
public final class ReplaceJarCommand extends DsfmCommand {

    @Parameters(paramLabel = "JAR", description = "The fixed application, with its dependencies.")
    private Path file;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            required = true,
            description = "The configuration of the node, whose data directory must be on this machine.")
    private Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Override
    public Integer call() throws Exception {
        NodeConfig config = overrides.read(configFile);
        VariantCheck.Chosen chosen = VariantCheck.choose(
                config, configFile.toString(), StateMachineCatalog.load().providers());
        FixedJar fix = open(file, config);
        Optional<JarReplacement.Checked> checked;
        try {
            checked = new JarReplacement(config, chosen.all(), fix).install();
        } catch (RestoreException e) {
            String advice = e.getCause() instanceof TimeoutException
                    ? "; if it is only slow, repeat the command with '--set arbiter.stall=10m'"
                    : "";
            throw new RestoreException(e.kind(), "nothing was changed: " + e.getMessage() + advice, e);
        } catch (IOException e) {
            throw CommandException.failed("nothing was changed: " + FailureReport.describe(e), e);
        }
        RootWarning.print(config.dataDirectory(), err());
        if (checked.isEmpty()) {
            print(config.node() + " already has this jar as version " + fix.version());
            return ExitCode.OK.code();
        }
        print(file + " reproduces the log of " + config.node() + ": afterSequence="
                + checked.get().afterSequence() + ", lastSequence="
                + checked.get().lastSequence());
        print("It replaces the deployed jar of version " + fix.version() + " when " + config.node()
                + " next starts. Repeat this on every node.");
        if (!config.network().deploy()) {
            print(
                    "Without 'deploy: on', a node runs no stored jar, so also put this jar in 'variants' or DSFM_CLASSPATH.");
        }
        return ExitCode.OK.code();
    }

    static FixedJar open(Path file, NodeConfig config) throws CommandException {
        try {
            return FixedJar.open(
                    file, config.application(), config.fullInstances().get(0).variant());
        } catch (IOException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()), e);
        }
    }
}

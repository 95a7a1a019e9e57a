package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.application.host.HostMain;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.tls.NodeTls;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dsfm warm-up}: runs a node's warm-up and exits. This is the training run for the CDS archive. */
@Command(
        name = WarmUpCommand.NAME,
        hidden = true,
        description = "Runs a node's warm-up and exits. Used by 'dsfm prepare'.")
public final class WarmUpCommand extends DsfmCommand {

    public static final String NAME = "warm-up";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "A node configuration whose TLS settings to use.")
    private @Nullable Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Option(names = "--load-millis", paramLabel = "N", description = "How long to send requests, in milliseconds.")
    private long loadMillis;

    @Override
    public Integer call() throws Exception {
        StateMachineCatalog.load();
        Class.forName(HostMain.class.getName()); // host processes use the archive too
        NodeConfig config = overrides.readIfGiven(configFile);
        NodeTls tls = config == null ? null : NodeTls.load(config, String.valueOf(configFile));
        boolean isTrained =
                NodePreparation.train(tls == null ? null : tls.amongItself(config), Duration.ofMillis(loadMillis));
        return (isTrained ? ExitCode.OK : ExitCode.FAILED).code();
    }
}

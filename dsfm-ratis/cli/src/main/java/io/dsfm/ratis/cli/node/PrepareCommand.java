package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.DurationConverter;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.warmup.ClassArchive;
import io.dsfm.ratis.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "prepare",
        description = {
            "Creates the CDS archive or AOT cache that makes nodes start faster.",
            "The archive is specific to this JDK and class path. An installed node creates it in the background after its first start. Run this command when building an image, or after an upgrade to make that first start fast too."
        })
public final class PrepareCommand extends DsfmCommand {

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "A node configuration; only needed to include TLS in the archive.")
    private @Nullable Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Option(
            names = "--training",
            paramLabel = "DURATION",
            defaultValue = "1s",
            converter = DurationConverter.class,
            description =
                    "On JDK 25 or later: how long to run a temporary group under load to record JIT profiles, such as 40s. With profiles, nodes reach full speed sooner, but start more slowly. The default, ${DEFAULT-VALUE}, records none. An archive with shorter training is replaced.")
    private Duration training;

    @Override
    public Integer call() throws CommandException, ConfigException, InterruptedException {
        ClassArchive archive = ClassArchive.ofThisProgram()
                .orElseThrow(
                        () -> CommandException.usage(
                                "a CDS archive cannot be used: DSFM_CACHE is 'off', there is no home directory, or the JVM options name another archive"));
        NodeConfig config = overrides.readIfGiven(configFile);
        boolean hasTls = config != null && NodeTls.load(config, String.valueOf(configFile)) != null;
        if (!NodePreparation.isProfiled() && spec.commandLine().getParseResult().hasMatchedOption("--training")) {
            printError("dsfm: --training has no effect on Java "
                    + Runtime.version().feature() + "; it needs Java " + JvmFlags.PROFILED_SINCE + " or later");
        }
        try {
            boolean isMade = archive.make(
                    NodePreparation.training(overrides.arguments(configFile), hasTls, training),
                    step -> printError("dsfm: " + step + " ..."));
            print((isMade ? "created " : "already exists: ") + archive.file());
        } catch (IOException e) {
            throw CommandException.failed(
                    "the CDS archive could not be created: file=" + archive.file() + ", " + e.getMessage(), e);
        }
        return ExitCode.OK.code();
    }
}

package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import io.dsfm.ratis.stored.directory.StoppedDirectory;
import io.dsfm.ratis.stored.restore.LostHistory;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "force-recovery",
        description = {
            "Lets a crashed node vote without waiting for a lost node.",
            "At release levels 'covered' and 'local', a group whose majority crashed may wait for all nodes, because any of them may hold the only copy of a released result. This command gives up such results.",
            "Stop the surviving nodes first, and run it on enough of them to form a majority. Without --accept-loss, it only explains the risk."
        })
public final class ForceRecoveryCommand extends DsfmCommand {

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            required = true,
            description = "The configuration of the stopped node.")
    private Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Option(names = "--accept-loss", description = "Accept that results which only a lost node holds are gone.")
    private boolean acceptsLoss;

    @Override
    public Integer call() throws Exception {
        NodeConfig config = overrides.read(configFile);
        Path directory = config.dataDirectory();
        StoppedDirectory held = RecoverCommand.hold(directory);
        try (held) {
            force(config, directory);
            return ExitCode.OK.code();
        } catch (IOException e) {
            throw CommandException.failed("nothing was changed: directory=" + directory + ", " + e, e);
        }
    }

    private void force(NodeConfig config, Path directory) throws IOException, DamagedDataException, CommandException {
        RecoverableData data = RecoverableData.of(directory);
        String node = data.owner().node();
        if (!data.isIntact()) {
            throw CommandException.failed(
                    node + " has incomplete data and cannot count towards a majority, so nothing was changed: "
                            + (data.damage().isEmpty() ? "it has not finished joining" : data.damage())
                            + "; use another node, or 'dsfm recover' if the others are no majority");
        }
        if (CleanShutdownFile.exists(directory)) {
            print("nothing to do: " + node + " is already marked as shut down gracefully");
            return;
        }
        if (config.release() == NodeConfig.Release.COMMITTED) {
            print("nothing to do: at release level 'committed', " + node + " votes without waiting for other nodes");
            return;
        }
        print("The log of " + node + " ends at index " + data.last().index() + " (" + RecoverCommand.time(data)
                + "). Before it crashed, it may have acknowledged later entries that never reached its disk.");
        print(
                "Results that only a lost node holds will be gone, even if clients received them, and the group will"
                        + " reuse their sequences, but not a service's ids. Wipe the lost node's data before that machine returns.");
        if (!acceptsLoss) {
            throw CommandException.usage(
                    "nothing was changed: bring the lost node back if you can, or run this again with --accept-loss");
        }
        try {
            LostHistory.mark(config, data.last().term());
            CleanShutdownFile.write(directory, Watermark.NONE);
        } finally {
            RootWarning.print(directory, err());
        }
        print(node + " will vote without waiting. Do the same on a majority of the group, then start the nodes.");
        if (CallsAdvice.applies(config)) {
            print(CallsAdvice.TEXT);
        }
    }
}

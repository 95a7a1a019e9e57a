package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.stored.directory.StoppedDirectory;
import io.dsfm.ratis.stored.results.ResultsDowngrade;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "downgrade",
        description = {
            "Converts a stopped node's stored results for DSFM 1.0 and earlier.",
            "Run it just before you start the node with the earlier build. It is safe to interrupt and to repeat."
        })
public final class DowngradeCommand extends DsfmCommand {

    @Parameters(paramLabel = "DIRECTORY", description = "The node's data directory.")
    private Path directory;

    @Override
    public Integer call() throws Exception {
        StoppedDirectory held = RecoverCommand.hold(directory, "stop it first");
        try (held) {
            print("converted the stored results for DSFM 1.0 and earlier: results="
                    + ResultsDowngrade.run(directory.resolve("stream")));
            return ExitCode.OK.code();
        } catch (IOException e) {
            throw CommandException.failed(
                    "cannot convert all stored results: directory=" + directory + ", " + FailureReport.describe(e), e);
        }
    }
}

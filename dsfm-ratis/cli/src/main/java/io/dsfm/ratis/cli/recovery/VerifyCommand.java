package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.verify.ArchiveCheck;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.ratis.stored.verify.FileCheck;
import io.dsfm.ratis.stored.verify.Finding;
import io.dsfm.ratis.stored.verify.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Checks every record, checksum and snapshot of stored data.",
            "Reports any damage and how to repair it. Nothing is modified, so the node may be running.",
            "Exits with 3 if anything is damaged."
        })
public final class VerifyCommand extends DsfmCommand {

    @Parameters(
            paramLabel = "PATH",
            description = "A data directory, a copy of one, an archive, or a single file such as a backup.")
    private String path;

    @Option(
            names = "--replay",
            description =
                    "Also execute an archive's log, and compare it with the recorded digests. Exits with 5 if they differ.")
    private boolean isReplayed;

    @Option(
            names = "--latest",
            description =
                    "Check only what a restore to the end of an archive needs: its newest snapshot and the log after it.")
    private boolean isLatestOnly;

    @Override
    public Integer call() throws Exception {
        Findings findings = check();
        print(path + ": " + findings.subject());
        findings.parts().forEach(part -> print("  " + part));
        if (findings.isIntact()) {
            print(isLatestOnly ? "Nothing is damaged from the newest snapshot on." : "Nothing is damaged.");
        }
        for (Finding finding : findings.damage()) {
            printError("DAMAGED: " + finding.what());
            printError("  what to do: " + finding.remedy());
        }
        return (findings.isIntact() ? ExitCode.OK : ExitCode.DAMAGED_DATA).code();
    }

    private Findings check() throws Exception {
        try {
            if (Archive.isArchive(path)) {
                ByteProgress progress = new ByteProgress(err(), "read", System::nanoTime);
                Archive archive = new Archive(Archive.openWithRetries(path).store(), progress::of);
                ArchiveCheck check = new ArchiveCheck(
                        archive, isReplayed ? StateMachineCatalog.load().providers() : null);
                return isLatestOnly ? check.runLatest() : check.run();
            } else if (isLatestOnly) {
                throw usageError("--latest: found '" + path + "'; accepted: an archive");
            } else if (isReplayed) {
                throw usageError("--replay: found '" + path
                        + "'; accepted: an archive. For a data directory, use 'dsfm replay'");
            }
            Path local = PathText.onCommandLine(path);
            return Files.isDirectory(local) ? DirectoryCheck.of(local) : FileCheck.of(local);
        } catch (NoSuchFileException e) {
            throw new CommandException(ExitCode.USAGE, "no such file: " + e.getFile(), e);
        } catch (InvalidPathException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw CommandException.failed(
                    "the data cannot be read: path=" + path + ", " + FailureReport.describe(e), e);
        }
    }
}

package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.restore.JarFallback;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.RestoreException;
import io.dsfm.ratis.stored.restore.VariantFallback;
import io.dsfm.ratis.stored.verify.ArchiveCheck;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.ratis.stored.verify.FileCheck;
import io.dsfm.ratis.stored.verify.Finding;
import io.dsfm.ratis.stored.verify.Findings;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Checks every record, checksum and snapshot of stored data.",
            "Only --replay checks that the application can restore a snapshot.",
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
                    "Also restore the snapshots with the application; of a data directory, the newest. Execute the log of a backup or an archive, and exit with 5 if it differs from the recorded digests.")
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
            if (isReplayed && !Archive.isArchive(path)) {
                print("  " + replay(PathText.onCommandLine(path)));
            }
            print(isLatestOnly ? "Nothing is damaged from the newest snapshot on." : "Nothing is damaged.");
            if (!isReplayed) {
                print(
                        "Only checksums and completeness were checked. To check that snapshots restore, run 'dsfm verify --replay' on a data directory, a backup or an archive, with the application installed.");
            }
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
            }
            Path local = PathText.onCommandLine(path);
            return Files.isDirectory(local) ? DirectoryCheck.of(local) : FileCheck.of(local);
        } catch (NoSuchFileException e) {
            throw new CommandException(ExitCode.USAGE, "no such file: " + e.getFile(), e);
        } catch (InvalidPathException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private String replay(Path local) throws Exception {
        List<StateMachineProvider> installed = StateMachineCatalog.load().providers();
        try {
            return JarFallback.run(
                    installed,
                    jars -> VariantFallback.run(
                            installed,
                            builds -> Files.isDirectory(local)
                                    ? "restored: " + Restore.trySnapshot(local, builds, jars)
                                            + "; 'dsfm replay' executes the log"
                                    : "replayed: to sequence " + replayBackup(local, builds, jars)));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private long replayBackup(Path file, List<StateMachineProvider> installed, JarFallback jars)
            throws IOException, RestoreException {
        if (Files.isRegularFile(file)) { // a pipe cannot be read again
            try (InputStream backup = new BufferedInputStream(Files.newInputStream(file))) {
                backup.mark(BackupReader.MARK_BYTES);
                if (BackupReader.isBackup(backup)) {
                    backup.reset();
                    return Restore.dryRun(backup, installed, OptionalLong.empty(), jars)
                            .sequence();
                }
            }
        }
        throw usageError("--replay: found '" + path + "'; accepted: a data directory, a backup file or an archive");
    }

    private CommandException unreadable(IOException e) {
        return CommandException.failed("the data cannot be read: path=" + path + ", " + FailureReport.describe(e), e);
    }
}

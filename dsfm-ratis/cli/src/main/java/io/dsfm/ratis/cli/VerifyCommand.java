package io.dsfm.ratis.cli;

import io.dsfm.ratis.verify.DirectoryCheck;
import io.dsfm.ratis.verify.FileCheck;
import io.dsfm.ratis.verify.Finding;
import io.dsfm.ratis.verify.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = {
            "Checks every record, checksum and snapshot of stored data.",
            "Reports any damage and how to repair it. Nothing is modified, so the node may be running.",
            "Exits with 3 if anything is damaged."
        })
final class VerifyCommand extends DsfmCommand {

    @Parameters(
            paramLabel = "PATH",
            description = "A data directory, a copy of one, or a single file such as a backup.")
    private Path path;

    @Override
    public Integer call() throws Exception {
        Findings findings = check();
        print(path + ": " + findings.subject());
        findings.parts().forEach(part -> print("  " + part));
        if (findings.isIntact()) {
            print("Nothing is damaged.");
        }
        for (Finding finding : findings.damage()) {
            printError("DAMAGED: " + finding.what());
            printError("  what to do: " + finding.remedy());
        }
        return (findings.isIntact() ? ExitCode.OK : ExitCode.DAMAGED_DATA).code();
    }

    private Findings check() throws Exception {
        try {
            return Files.isDirectory(path) ? DirectoryCheck.of(path) : FileCheck.of(path);
        } catch (NoSuchFileException e) {
            throw new CommandException(ExitCode.USAGE, "no such file: " + e.getFile(), e);
        } catch (IOException e) {
            throw CommandException.failed("the data cannot be read: path=" + path + ", " + e, e);
        }
    }
}

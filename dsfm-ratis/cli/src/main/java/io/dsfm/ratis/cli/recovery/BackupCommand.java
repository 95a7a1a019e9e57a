package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.cli.common.OutputFile;
import io.dsfm.ratis.cli.common.OutputTarget;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.PathText;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.backup.BackupDownload;
import io.dsfm.ratis.stored.backup.ByteRate;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.verify.BackupCheck;
import io.dsfm.ratis.stored.verify.Findings;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Writes a backup of a running group.",
            "The backup holds a snapshot and the log after it, and includes every result released before the command started. It is taken from a follower if possible. An existing file is replaced only once the new one is complete."
        })
public final class BackupCommand extends GroupCommand {

    private static final String STANDARD_OUTPUT = "-";

    @Parameters(paramLabel = "FILE", description = "The file to write, or '-' for standard output.")
    private String file;

    @Option(
            names = "--from",
            paramLabel = "NODE",
            description = "Take the backup from this node, even if the group has no leader.")
    private @Nullable String from;

    @Option(
            names = "--oldest",
            description =
                    "Start at the oldest retained snapshot, so that 'dsfm restore --until' can reach further back. By default the backup starts at the newest snapshot and is smaller.")
    private boolean isFromOldest;

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            defaultValue = "25MiB",
            converter = ByteRateConverter.class,
            description =
                    "The maximum bytes per second, to leave disk and CPU for clients; 0 for no limit (default: ${DEFAULT-VALUE}).")
    private ByteRate rate;

    @Override
    public Integer call() throws Exception {
        if (file.equals(STANDARD_OUTPUT)) {
            return writeOut(source());
        }
        try {
            OutputTarget target = OutputTarget.of(PathText.onCommandLine(file));
            return target.isStandardOutput() ? writeOut(source()) : write(source(), target);
        } catch (IOException | InvalidPathException e) {
            throw CommandException.failed("the backup cannot be written: file=" + file + ", " + e, e);
        }
    }

    private int write(BackupSource source, OutputTarget target) throws Exception {
        try (OutputFile output = OutputFile.openPrivate(target)) {
            BackupHeader header = receive(source, output.out());
            output.out().flush();
            Findings findings = check(output.temporary());
            output.finish();
            if (findings != null) {
                print(file + ": " + findings.subject());
                findings.parts().forEach(part -> print("  " + part));
            } else {
                reportUntried(header);
            }
            return ExitCode.OK.code();
        }
    }

    private int writeOut(BackupSource source) throws Exception {
        try {
            OutputStream out = StandardOutput.bytes();
            BackupHeader header = receive(source, out);
            out.flush();
            reportUntried(header);
            return ExitCode.OK.code();
        } catch (OutputException e) { // even a closed pipe is an error here, because there is no backup
            throw CommandException.failed("the backup is incomplete: " + e.getMessage(), e);
        }
    }

    private BackupSource source() throws Exception {
        List<NodeAnswer<Status>> states = NodeRequests.glanceAtAll(group);
        NodeAddress named = from == null ? null : NodeRequests.member(NodeRequests.currentMembers(states), from);
        BackupSource source;
        try {
            source = BackupSource.of(GroupLeader.await(group, states), named);
        } catch (CommandException e) {
            if (named == null) {
                throw e;
            }
            source = BackupSource.withoutLeader(named);
        }
        if (!source.notice().isEmpty()) {
            printError(source.notice());
        }
        return source;
    }

    /** A pipe gets no summary, so this goes to standard error. */
    private void reportUntried(BackupHeader header) {
        if (header.hasSnapshot() && !header.isKnownToRestore()) {
            printError(BackupCheck.UNTRIED);
        }
    }

    private BackupHeader receive(BackupSource source, OutputStream out) throws Exception {
        try (NodeClient client = group.connector().connect(source.node().address(), BackupDownload.PIECE_TIMEOUT)) {
            ByteProgress progress = new ByteProgress(err(), "received", System::nanoTime);
            InputStream in = new BufferedInputStream(
                    progress.of(new BackupDownload(client, client.backup(source.throughIndex(), isFromOldest), rate)));
            in.mark(Integer.MAX_VALUE);
            BackupHeader header = new BackupReader(in).header();
            in.reset();
            in.mark(0); // stops buffering
            in.transferTo(out);
            return header;
        } catch (IOException e) {
            if (e.getCause() instanceof GroupClientException failure) {
                throw new CommandException(
                        FailureReport.exitCode(failure),
                        "the backup transfer failed: from=" + source.node() + ", " + failure.getMessage(),
                        failure);
            }
            throw e;
        }
    }

    /** Verifies the written file by reading it back. Returns null if there is none, as for a pipe. */
    private @Nullable Findings check(@Nullable Path written) throws IOException, CommandException {
        if (written == null) {
            return null;
        }
        try (InputStream stream = new BufferedInputStream(Files.newInputStream(written))) {
            Findings findings = BackupCheck.of(written, stream);
            if (!findings.isIntact()) {
                throw CommandException.failed("the written backup is damaged: "
                        + findings.damage().get(0).what());
            }
            return findings;
        }
    }
}

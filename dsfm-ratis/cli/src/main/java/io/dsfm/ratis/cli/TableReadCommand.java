package io.dsfm.ratis.cli;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.directory.DataIdentity;
import io.dsfm.ratis.directory.FileTree;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.api.ApiPorts;
import io.dsfm.ratis.node.api.TableFormat;
import io.dsfm.ratis.node.backup.format.BackupReader;
import io.dsfm.ratis.node.backup.format.DamagedBackupException;
import io.dsfm.ratis.node.upgrade.version.StoredJar;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.replay.stored.StoredHistory;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base of the {@code table} commands: opens a view of a running group or of stored data. */
abstract class TableReadCommand extends GroupCommand {
    @Option(
            names = "--from",
            paramLabel = "PATH",
            description = "Read this backup or data directory, without changing it. Runs the jar that it contains.")
    private @Nullable Path from;

    @Option(
            names = "--uncommitted",
            description = "With a data directory, include the inputs that its node did not know to be committed.")
    private boolean includesUncommitted;

    @Option(names = "--json", description = "Print one JSON object per line.")
    boolean json;

    /** UTF-8 in every locale, so that no text is lost. */
    final PrintWriter lines = new PrintWriter(StandardOutput.bytes(), false, StandardCharsets.UTF_8);

    TableView view;
    TableFormat format;

    abstract void show() throws Exception;

    @Override
    public Integer call() throws Exception {
        try {
            if (from == null) {
                showRunning();
            } else {
                showStored(StoredHistory.of(from));
            }
        } catch (IOException e) {
            throw new CommandException(
                    e instanceof DamagedBackupException ? ExitCode.DAMAGED_DATA : ExitCode.FAILED,
                    "cannot read the tables" + (from == null ? "" : " in " + from) + ": "
                            + (e instanceof FileSystemException ? e : e.getMessage()),
                    e);
        }
        return ExitCode.OK.code();
    }

    private void showRunning() throws Exception {
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        var options = new ClientOptions(
                group.addresses(), group.group(), id, 1, group.deadline(), group.tls(), group.groupId());
        try (GroupClient client = GroupClient.connect(options)) {
            showView(TableView.open(client));
        } catch (RefusedException e) {
            ExitCode code =
                    e.reason() == RefusedException.Reason.DEADLINE ? ExitCode.UNREACHABLE : FailureReport.exitCode(e);
            throw new CommandException(code, (view == null ? "" : "the output is incomplete: ") + e.getMessage(), e);
        }
    }

    private void showStored(StoredHistory history) throws Exception {
        try (StoredTables tables = new StoredTables(history, new ByteProgress(err(), "read", System::nanoTime))) {
            tables.readSnapshot();
            String why = "this node did not know them to be committed; --uncommitted includes them";
            Path scratch = Files.createTempDirectory("dsfm-jars");
            try {
                tables.replay(
                        builds(history, scratch), includesUncommitted ? Long.MAX_VALUE : history.committedSequence());
            } catch (VersionException e) {
                why = "executing the log needs version " + e.version()
                        + " of the application; name its jar in DSFM_CLASSPATH or --config";
            } finally {
                FileTree.delete(scratch);
            }
            if (!tables.hasState()) {
                throw new IOException("there is no snapshot, and " + why);
            }
            TableView stored = new TableView(tables::read);
            if (tables.omitted() > 0) {
                printError("warning: the tables at sequence " + stored.sequence() + " lack later inputs in the log ("
                        + tables.omitted() + "): " + why);
            }
            showView(stored);
        }
    }

    private List<StateMachineProvider> builds(StoredHistory history, Path scratch) throws Exception {
        boolean isBackup = !Files.isDirectory(history.path());
        if (isBackup) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(history.path()))) {
                new BackupReader(in).jars(scratch.resolve(StoredJar.FOLDER));
            }
        }
        var id = history.identity();
        int version = id.specificationVersion();
        var data = new DataIdentity(DataIdentity.CURRENT_FORMAT, id.group(), "", id.application(), version, "");
        Path directory = isBackup ? scratch : history.path();
        var onClassPath = StateMachineCatalog.load().providers();
        var variants = new ReplayVariants(data, directory, group.config(), "tables in " + from, onClassPath);
        return variants.all(variants.defaultVariant());
    }

    private void showView(TableView opened) throws Exception {
        try (opened) {
            view = opened;
            format = ApiPorts.tableFormat(view.description());
            show();
            lines.flush();
            printError("at sequence " + view.sequence());
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        }
    }

    final TableInfo table(String name) {
        return TableFormat.find(view.tables(), name);
    }

    final byte[] parseKey(TableInfo table, String text, boolean isPrefix) {
        EncodedText.requireWhole(text);
        return format.parseKey(table.getKeyType(), text, isPrefix);
    }

    interface RowPrinter {
        void print(String key, String row) throws IOException;
    }

    /** Passes on rows as JSON, and returns their number. */
    final long forEach(TableInfo table, byte[] prefix, long limit, RowPrinter printer) throws IOException {
        if (limit < 1) {
            throw usageError("--limit: found " + limit + "; accepted: 1 or more");
        }
        if (table.getIncomplete()) {
            printError("warning: the index is incomplete, or no longer declared: index=" + table.getName());
        }
        ByteProgress progress = new ByteProgress(err(), "of " + table.getName() + " read", System::nanoTime);
        long count = 0;
        for (var rows = view.rows(table.getName(), prefix).iterator(); count < limit && rows.hasNext(); count++) {
            TableView.Row row = rows.next();
            printer.print(format.key(table.getKeyType(), row.key()), format.row(table.getRowType(), row.value()));
            progress.add((long) row.key().length + row.value().length);
        }
        return count;
    }
}

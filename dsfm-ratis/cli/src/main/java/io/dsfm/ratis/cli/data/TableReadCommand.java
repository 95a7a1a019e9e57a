package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.core.ExecutionException;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.stored.backup.RestorePoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of the {@code table} commands: opens a view of a running group or of stored data. */
abstract class TableReadCommand extends GroupCommand {
    @Mixin
    private SourceOptions source;

    @Option(names = "--from", paramLabel = "SOURCE", description = "The same as --in.")
    private @Nullable String from;

    @Option(
            names = "--at",
            paramLabel = "SEQUENCE|TIME",
            description =
                    "Read the state after this input or at this time. Without --at and --in, the running group is read.")
    private @Nullable RestorePoint at;

    @Option(names = "--json", description = "Print one JSON object per line.")
    boolean json;

    /** UTF-8 in every locale, so that no text is lost. */
    final PrintWriter lines = new PrintWriter(StandardOutput.pacedBytes(), false, StandardCharsets.UTF_8);

    TableView view;
    TableFormat format;

    abstract void show() throws Exception;

    @Override
    public Integer call() throws Exception {
        source.name = source.name == null ? from : source.name;
        try {
            if (source.name == null && at == null) {
                showRunning();
            } else {
                showStored();
            }
        } catch (IOException | VersionException | ExecutionException e) {
            throw source.failure("tables", e);
        }
        return ExitCode.OK.code();
    }

    private void showRunning() throws Exception {
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        var options = group.clientOptions(id, 1, group.deadline());
        try (GroupClient client = GroupClient.connect(options)) {
            showView(TableView.open(client));
        } catch (RefusedException e) {
            ExitCode code =
                    e.reason() == RefusedException.Reason.DEADLINE ? ExitCode.UNREACHABLE : FailureReport.exitCode(e);
            throw new CommandException(code, (view == null ? "" : "the output is incomplete: ") + e.getMessage(), e);
        }
    }

    private void showStored() throws Exception {
        source.applyDefaults(this, group.config());
        try (StoredTables tables = new StoredTables(source, err())) {
            if (at == null) {
                tables.loadNewest();
            } else {
                tables.load(at);
            }
            showView(new TableView(tables::read));
        }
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

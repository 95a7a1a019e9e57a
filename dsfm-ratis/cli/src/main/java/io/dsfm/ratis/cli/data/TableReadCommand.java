package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.stored.backup.RestorePoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of the {@code table} commands: opens a view of a running group, of all shards or of stored data. */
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
    PrintWriter lines = new PrintWriter(StandardOutput.pacedBytes(), false, StandardCharsets.UTF_8);

    TableSet view;
    TableFormat format;

    abstract void show() throws Exception;

    @Override
    public Integer call() throws Exception {
        source.name = source.name == null ? from : source.name;
        try {
            if (source.name == null && at == null) {
                showRunning();
            } else if (group.hasShardMap()) {
                throw usageError("--in, --from and --at read the stored data of one group, so they take no --shards");
            } else {
                showStored();
            }
        } catch (IOException | VersionException | ExecutionException e) {
            throw source.failure("tables", e);
        }
        return ExitCode.OK.code();
    }

    private void showRunning() throws Exception {
        try (LiveViews views = new LiveViews()) {
            showViews(views.open(group));
        } catch (TableSet.ReadException e) {
            throw new CommandException(
                    LiveViews.exitCode(e.getCause()), "the output is incomplete: " + e.getMessage(), e);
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
            try (TableView stored = new TableView(tables::read)) {
                showViews(List.of(new TableSet.Source("", stored)));
            }
        }
    }

    private void showViews(List<TableSet.Source> sources) throws Exception {
        try {
            view = new TableSet(sources, TableSet.KEEP_ALIVE);
            format = ApiPorts.tableFormat(view.description());
            show();
            lines.flush();
            printError("at sequence " + view.sequences());
            if (sources.size() > 1) {
                printError("each shard was read at its own sequence, so this is not one consistent snapshot");
            }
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

    interface SourcePrinter {
        void print(TableSet.Source source, String key, String row) throws IOException;
    }

    /** Passes on rows as JSON, and returns their number. */
    final long forEach(TableInfo table, byte[] prefix, long limit, RowPrinter printer) throws IOException {
        return forEach(table, prefix, limit, (source, key, row) -> printer.print(key, row));
    }

    final long forEach(TableInfo table, byte[] prefix, long limit, SourcePrinter printer) throws IOException {
        if (limit < 1) {
            throw usageError("--limit: found " + limit + "; accepted: 1 or more");
        }
        if (table.getIncomplete()) {
            printError("warning: the index is incomplete, or no longer declared: index=" + table.getName());
        }
        ByteProgress progress = new ByteProgress(err(), "of " + table.getName() + " read", System::nanoTime);
        long count = 0;
        for (var rows = view.rows(table.getName(), prefix).iterator(); count < limit && rows.hasNext(); count++) {
            TableSet.Row next = rows.next();
            TableView.Row row = next.stored();
            printer.print(
                    next.source(),
                    format.key(table.getKeyType(), row.key()),
                    format.row(table.getRowType(), row.value()));
            progress.add((long) row.key().length + row.value().length);
        }
        return count;
    }
}

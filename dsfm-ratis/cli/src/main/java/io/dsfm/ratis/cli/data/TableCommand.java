package io.dsfm.ratis.cli.data;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.loader.CsvDump;
import io.dsfm.ratis.loader.JsonDump;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dsfm table}: reads a service's tables. */
@Command(
        name = "table",
        description =
                "Reads a service's tables and timers, from a running group, an archive, a backup or a data directory.",
        subcommands = {
            TableCommand.ListTables.class,
            TableCommand.Get.class,
            TableCommand.Scan.class,
            TableCommand.Dump.class,
            TableCommand.Timers.class
        })
public final class TableCommand extends DsfmCommand {
    private static final byte[] ALL = {};
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    @Override
    public Integer call() {
        throw usageError("a command is missing: accepted: "
                + String.join(", ", spec.subcommands().keySet()));
    }

    @Command(name = "list", description = "Lists the tables with their key and row types, rows and bytes.")
    static final class ListTables extends TableReadCommand {
        @Override
        void show() {
            TextTable text = new TextTable("table", "key", "row", ">rows", ">bytes");
            List<String> objects = new ArrayList<>();
            for (TableInfo table : view.tables()) {
                long bytes = table.getSizeBytes();
                text.add(
                        table.getName(),
                        table.getKeyType(),
                        table.getRowType() + (table.getIncomplete() ? " (incomplete)" : ""),
                        table.getRows(),
                        bytes < 0 ? "?" : bytes);
                objects.add(NODES.objectNode()
                        .put("name", table.getName())
                        .put("keyType", table.getKeyType())
                        .put("rowType", table.getRowType())
                        .put("rows", table.getRows())
                        .put("bytes", bytes)
                        .put("incomplete", table.getIncomplete())
                        .toString());
            }
            (json ? objects : text.lines()).forEach(lines::println);
        }
    }

    @Command(name = "get", description = "Prints one row. Exits with 1 if there is none.")
    static final class Get extends TableReadCommand {
        @Parameters(index = "0", paramLabel = "TABLE", description = "The table.")
        private String name;

        @Parameters(
                index = "1",
                paramLabel = "KEY",
                description = "A number, text, Base64, or a tuple: '[\"ann\", 7]'.")
        private String text;

        @Override
        void show() throws Exception {
            // A table's key need not be the shard key, so several shards may have a row under it.
            byte[] key = parseKey(table(name), text, false);
            if (forEach(table(name), key, view.size(), this::printRow) == 0) {
                throw new CommandException(
                        ExitCode.FAILED,
                        "no such row: table=" + name + ", key=" + text + ", sequence=" + view.sequences());
            }
        }

        private void printRow(TableSet.Source source, String key, String row) {
            String shard = source.shard().isEmpty() ? "" : "\"shard\": " + NODES.textNode(source.shard()) + ", ";
            String head = shard + "\"sequence\": " + source.view().sequence() + ", ";
            lines.println(json ? JsonDump.line(head, key, row) : row);
            if (!json && !source.shard().isEmpty()) {
                printError("found in " + source.shard());
            }
        }
    }

    @Command(name = "scan", description = "Prints rows in key order.")
    static final class Scan extends TableReadCommand {
        @Parameters(paramLabel = "TABLE", description = "The table.")
        private String name;

        @Option(names = "--prefix", paramLabel = "KEY", description = "The start of a string or tuple: '[\"ann\"]'.")
        private @Nullable String prefix;

        @Option(names = "--limit", paramLabel = "N", description = "Print at most N rows (default: all).")
        private long limit = Long.MAX_VALUE;

        @Override
        void show() throws IOException {
            byte[] start = prefix == null ? ALL : parseKey(table(name), prefix, true);
            RowPrinter printer = (key, row) -> lines.println(json ? JsonDump.line("", key, row) : key + "  " + row);
            forEach(table(name), start, limit, printer);
        }
    }

    @Command(
            name = "dump",
            description = "Writes whole tables as they were at one sequence, and prints that to standard error.")
    static final class Dump extends TableReadCommand {
        @Parameters(paramLabel = "TABLE", description = "The tables (default: all).")
        private List<String> names = new ArrayList<>();

        @Option(names = "--format", paramLabel = "FORMAT", description = "jsonl (the default), or csv for one table.")
        private String kind = "jsonl";

        @Override
        void show() throws IOException {
            List<TableInfo> tables = names.isEmpty()
                    ? view.tables()
                    : names.stream().map(this::table).toList();
            if (kind.equals("csv") && tables.size() == 1 && !json) {
                writeCsv(tables.get(0));
            } else if (kind.equals("jsonl")) {
                for (TableInfo table : tables) {
                    String head = names.size() == 1 ? "" : "\"table\": " + NODES.textNode(table.getName()) + ", ";
                    forEach(table, ALL, Long.MAX_VALUE, (key, row) -> lines.println(JsonDump.line(head, key, row)));
                }
            } else {
                throw usageError(
                        "--format: found '" + kind + "'; accepted: jsonl, or csv with one table and no --json");
            }
        }

        private void writeCsv(TableInfo table) throws IOException {
            var rows = view.rows(table.getName(), ALL).map(TableSet.Row::stored);
            CsvDump csv =
                    new CsvDump(lines, format, table, rows.map(row -> format.row(table.getRowType(), row.value())));
            forEach(table, ALL, Long.MAX_VALUE, csv::write);
        }
    }

    @Command(
            name = "timers",
            description = "Lists the pending timers with their due time, id and message, earliest first.")
    static final class Timers extends TableReadCommand {
        @Option(names = "--limit", paramLabel = "N", description = "Print at most N timers (default: all).")
        private long limit = Long.MAX_VALUE;

        @Override
        void show() throws IOException {
            ObjectMapper mapper = new ObjectMapper();
            String line = json ? "{\"due\": \"%s\", \"id\": %s, \"message\": %s}%n" : "%s  %s  %s%n";
            forEach(table(TableFormat.TIMERS), ALL, limit, (key, message) -> {
                var parts = mapper.readTree(key);
                lines.printf(line, parts.get(0).asText(), parts.get(1), message);
            });
        }
    }
}

package io.dsfm.ratis.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.stored.impact.ImpactListener;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The output of {@code dsfm impact}: a summary, and then the differences. Those wait in temporary files until the summary is
 * known, since there may be one for every input. Text is grouped by {@link Section}, whereas JSON keeps the order of the log.
 */
final class ImpactReport implements ImpactListener, Closeable {

    private enum Section {
        DIRECT("Direct differences: the fixed build behaves differently on the same state"),
        CONSEQUENCES("Consequences: the builds behave alike, but earlier differences changed the state"),
        UNCLASSIFIED("Differences");

        final String title;

        Section(String title) {
            this.title = title;
        }

        static Section of(Origin origin) {
            return switch (origin) {
                case DIRECT -> DIRECT;
                case CONSEQUENCE -> CONSEQUENCES;
                case UNKNOWN -> UNCLASSIFIED;
            };
        }
    }

    private record Spool(FileChannel file, Writer writer) {}

    private final boolean isJson;
    private final Map<Section, Spool> spools = new EnumMap<>(Section.class);
    private final Map<Section, Long> inputs = new EnumMap<>(Section.class);
    private final Map<Section, Long> rows = new EnumMap<>(Section.class);
    private final Map<String, Long> rowsByTable = new TreeMap<>();
    private long otherIdCounts;
    private long uncertainIds;
    private long extraIds;

    ImpactReport(boolean isJson) {
        this.isJson = isJson;
    }

    @Override
    public void onInput(InputDifference input) {
        inputs.merge(Section.of(input.origin()), 1L, Long::sum);
        add(input.origin(), isJson ? json(input) : text(input));
    }

    private static String json(InputDifference input) {
        ObjectNode object = PastCommand.object(input.event());
        putSide(object.putObject("actual"), input.actual());
        putSide(object.putObject("fixed"), input.fixed());
        object.put("directRows", input.directRows())
                .put("otherIdCount", input.ids().hasOtherCount())
                .put("uncertainIds", input.ids().isUncertain())
                .put("extraIds", input.ids().hasExtra());
        return withOrigin(object, input.origin());
    }

    private static void putSide(ObjectNode object, Side side) {
        new OutputJson(side.build().textFormat()).putOutput(object, side.output());
    }

    private static String withOrigin(ObjectNode object, Origin origin) {
        if (origin == Origin.UNKNOWN) {
            return object.putNull("direct").toString();
        }
        return object.put("direct", origin == Origin.DIRECT).toString();
    }

    private static String text(InputDifference input) {
        List<String> lines = new ArrayList<>(List.of(PastCommand.heading(input.event())));
        if (input.isSameOutput()) {
            lines.add("same output, but other changes: rows=" + input.directRows());
        } else {
            lines.add("actual: " + text(input.actual()));
            lines.add("fixed: " + text(input.fixed()));
        }
        if (input.ids().hasOtherCount()) {
            lines.add("the fixed build took more or fewer ids");
        }
        if (input.ids().isUncertain()) {
            lines.add("its ids were matched by a guess");
        }
        if (input.ids().hasExtra()) {
            lines.add("the fixed build got extra ids");
        }
        return String.join("\n    ", lines);
    }

    private static String text(Side side) {
        return OutputText.output(side.output(), side.build().textFormat());
    }

    /** Counts a call or a migration for the summary, whether or not it is listed. */
    @Override
    public void onIds(IdNotes ids) {
        otherIdCounts += ids.hasOtherCount() ? 1 : 0;
        uncertainIds += ids.isUncertain() ? 1 : 0;
        extraIds += ids.hasExtra() ? 1 : 0;
    }

    @Override
    public void onRow(RowDifference row) {
        rows.merge(Section.of(row.origin()), 1L, Long::sum);
        rowsByTable.merge(row.table(), 1L, Long::sum);
        add(row.origin(), isJson ? json(row) : text(row));
    }

    private static String json(RowDifference row) {
        ObjectNode object = PastCommand.object("row").put("table", row.table());
        object.putRawValue("key", new RawValue(row.key()));
        new RowChange(row.actual(), row.fixed()).addTo(object, "actual", "fixed");
        object.put("since", row.isSinceMigration() ? null : row.sinceSequence());
        return withOrigin(object, row.origin());
    }

    private static String text(RowDifference row) {
        String since = row.isSinceMigration() ? "a migration" : "sequence " + row.sinceSequence();
        return row.table() + " " + row.key() + "  (actual -> fixed)  since " + since
                + new RowChange(row.actual(), row.fixed()).text();
    }

    private void add(Origin origin, String entry) {
        Section section = isJson ? Section.UNCLASSIFIED : Section.of(origin);
        try {
            if (!spools.containsKey(section)) {
                var file = FileChannel.open(Files.createTempFile("dsfm-impact", ""), READ, WRITE, DELETE_ON_CLOSE);
                spools.put(section, new Spool(file, new BufferedWriter(Channels.newWriter(file, UTF_8))));
            }
            spools.get(section).writer.append(entry).append(System.lineSeparator());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot keep the differences in " + System.getProperty("java.io.tmpdir") + ": " + e, e);
        }
    }

    long rowCount() {
        return total(rows);
    }

    /** Prints the report about a range of sequences. */
    void print(PrintWriter out, long from, long through, boolean isService) throws IOException {
        out.println(isJson ? jsonSummary(from, through, isService) : textSummary(from, through, isService));
        for (Map.Entry<Section, Spool> section : spools.entrySet()) {
            if (!isJson) {
                out.println();
                out.println(section.getKey().title);
            }
            Spool spool = section.getValue();
            spool.writer.flush();
            Channels.newReader(spool.file.position(0), UTF_8).transferTo(out);
        }
    }

    private ObjectNode jsonSummary(long from, long through, boolean isService) {
        ObjectNode summary = PastCommand.object("summary")
                .put("from", from)
                .put("through", through)
                .put("inputs", total(inputs))
                .put("rows", total(rows))
                .put("directInputs", isService ? inputs.getOrDefault(Section.DIRECT, 0L) : null)
                .put("directRows", isService ? rows.getOrDefault(Section.DIRECT, 0L) : null)
                .put("otherIdCounts", otherIdCounts)
                .put("uncertainIds", uncertainIds)
                .put("extraIds", extraIds);
        rowsByTable.forEach(summary.putObject("tables")::put);
        return summary;
    }

    private String textSummary(long from, long through, boolean isService) {
        StringBuilder text = new StringBuilder(
                from > through
                        ? "Summary at sequence " + through + ", with no input in the range"
                        : "Summary of sequences " + from + " to " + through);
        if (!isService) {
            return text + "\n    differences: inputs=" + total(inputs)
                    + "\n    warning: this is a low-level state machine, so the command cannot preserve its ids, or tell"
                    + " direct differences from consequences";
        }
        text.append("\n    direct differences: ").append(counts(Section.DIRECT));
        text.append("\n    consequences: ").append(counts(Section.CONSEQUENCES));
        if (!rowsByTable.isEmpty()) {
            text.append(rowsByTable.entrySet().stream()
                    .map(table -> table.getKey() + "=" + table.getValue())
                    .collect(Collectors.joining(", ", "\n    rows by table: ", "")));
        }
        if (otherIdCounts > 0) {
            text.append("\n    note: the fixed build took more or fewer ids: inputs=" + otherIdCounts);
        }
        if (uncertainIds > 0) {
            text.append("\n    warning: ids were matched by a guess, so correct rows may be listed: inputs="
                    + uncertainIds);
        }
        if (extraIds > 0) {
            text.append("\n    warning: the fixed build got extra ids, so later inputs may name other rows: inputs="
                    + extraIds);
        }
        return text.toString();
    }

    private String counts(Section section) {
        return "inputs=" + inputs.getOrDefault(section, 0L) + ", rows=" + rows.getOrDefault(section, 0L);
    }

    private static long total(Map<Section, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void close() throws IOException {
        for (Spool spool : spools.values()) {
            spool.file.close();
        }
    }
}

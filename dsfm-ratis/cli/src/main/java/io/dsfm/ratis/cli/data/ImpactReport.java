package io.dsfm.ratis.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.stored.impact.Fork.IdNotes;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code dsfm impact}: a summary, and then the differences. Those wait in temporary files until the summary is
 * known, since there may be one for every input. Text is grouped by {@link Section}, whereas JSON keeps the order of the log.
 */
final class ImpactReport implements Closeable {

    private enum Section {
        DIRECT("Direct differences: the fixed build behaves differently on the same state"),
        CONSEQUENCES("Consequences: the builds behave alike, but earlier differences changed the state"),
        UNCLASSIFIED("Differences");

        final String title;

        Section(String title) {
            this.title = title;
        }

        static Section of(@Nullable Boolean isDirect) {
            return isDirect == null ? UNCLASSIFIED : isDirect ? DIRECT : CONSEQUENCES;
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

    /** {@code isDirect} is null for a low-level state machine. */
    void addInput(ObjectNode input, @Nullable Boolean isDirect, IdNotes ids, Supplier<String> text) {
        inputs.merge(Section.of(isDirect), 1L, Long::sum);
        input.put("otherIdCount", ids.hasOtherCount())
                .put("uncertainIds", ids.isUncertain())
                .put("extraIds", ids.hasExtra());
        add(
                input,
                isDirect,
                () -> text.get()
                        + (ids.hasOtherCount() ? "\n    the fixed build took more or fewer ids" : "")
                        + (ids.isUncertain() ? "\n    its ids were matched by a guess" : "")
                        + (ids.hasExtra() ? "\n    the fixed build got extra ids" : ""));
    }

    /** Counts a call or a migration for the summary, whether or not it is listed. */
    void countIds(IdNotes ids) {
        otherIdCounts += ids.hasOtherCount() ? 1 : 0;
        uncertainIds += ids.isUncertain() ? 1 : 0;
        extraIds += ids.hasExtra() ? 1 : 0;
    }

    void addRow(String table, ObjectNode row, boolean isDirect, Supplier<String> text) {
        rows.merge(Section.of(isDirect), 1L, Long::sum);
        rowsByTable.merge(table, 1L, Long::sum);
        add(row, isDirect, text);
    }

    private void add(ObjectNode object, @Nullable Boolean isDirect, Supplier<String> text) {
        Section section = isJson ? Section.UNCLASSIFIED : Section.of(isDirect);
        try {
            if (!spools.containsKey(section)) {
                var file = FileChannel.open(Files.createTempFile("dsfm-impact", ""), READ, WRITE, DELETE_ON_CLOSE);
                spools.put(section, new Spool(file, new BufferedWriter(Channels.newWriter(file, UTF_8))));
            }
            String entry = isJson ? object.put("direct", isDirect).toString() : text.get();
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

package io.dsfm.maelstrom.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dsfm.maelstrom.check.HistoryEvent;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes a history in Jepsen's EDN format, which Knossos and Elle read. Each event is one line: {@code {:index 0, :time
 * 1000, :type :invoke, :process 0, :f :read, :value [1 nil]}}.
 */
final class HistoryEdn {

    private static final Set<String> MICRO_OPERATIONS = Set.of("r", "w", "append", "send", "poll");

    private HistoryEdn() {}

    static void write(Path file, List<HistoryEvent> history) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (HistoryEvent event : history) {
                out.append(line(event)).append('\n');
            }
        }
    }

    private static String line(HistoryEvent event) {
        StringJoiner line = new StringJoiner(", ", "{", "}")
                .add(":index " + event.index())
                .add(":time " + event.timeNanos())
                .add(":type :" + event.type().name().toLowerCase(Locale.ROOT))
                .add(":process " + (event.process() == HistoryEvent.NEMESIS ? ":nemesis" : event.process()))
                .add(":f :" + event.function().replace('_', '-'))
                .add(":value " + edn(event.value(), false));
        if (event.error() != null) {
            line.add(event.error().equals("final") ? ":final? true" : ":error " + TextNode.valueOf(event.error()));
        }
        return line.toString();
    }

    /** A string at the head of a list that names a transaction's micro-operation is written as a keyword. */
    private static String edn(JsonNode value, boolean isHead) {
        if (value.isArray()) {
            return IntStream.range(0, value.size())
                    .mapToObj(i -> edn(value.get(i), i == 0))
                    .collect(Collectors.joining(" ", "[", "]"));
        } else if (value.isObject()) {
            return value.propertyStream()
                    .map(entry -> TextNode.valueOf(entry.getKey()) + " " + edn(entry.getValue(), false))
                    .collect(Collectors.joining(", ", "{", "}"));
        } else if (isHead && MICRO_OPERATIONS.contains(value.asText())) {
            return ":" + value.textValue();
        }
        return value.isNull() ? "nil" : value.toString(); // Clojure reads JSON's strings, numbers and booleans
    }
}

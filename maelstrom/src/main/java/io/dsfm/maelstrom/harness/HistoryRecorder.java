package io.dsfm.maelstrom.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records client and nemesis events in arrival order, in memory and as one JSON object per line in a file.
 *
 * <p>Threading: any thread.
 */
final class HistoryRecorder implements AutoCloseable {

    private static final List<ErrorCode> REFUSALS = List.of(
            ErrorCode.KEY_DOES_NOT_EXIST,
            ErrorCode.KEY_ALREADY_EXISTS,
            ErrorCode.PRECONDITION_FAILED,
            ErrorCode.TXN_CONFLICT);

    private final Instant start = Instant.now();
    private final long startNanos = System.nanoTime();
    private final List<HistoryEvent> events = new ArrayList<>();
    private final BufferedWriter file;

    HistoryRecorder(Path path) throws IOException {
        this.file = Files.newBufferedWriter(path);
    }

    /** Appends an event. The timestamp is taken under the lock, so that timestamps agree with the order. */
    synchronized void add(
            HistoryEvent.Type type, int process, String function, JsonNode value, @Nullable String error) {
        HistoryEvent event =
                new HistoryEvent(events.size(), type, process, function, value, System.nanoTime() - startNanos, error);
        events.add(event);
        try {
            file.write(line(event));
            file.newLine();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history", e);
        }
    }

    private static String line(HistoryEvent event) {
        ObjectNode node = Message.JSON
                .createObjectNode()
                .put("index", event.index())
                .put("type", event.type().name().toLowerCase(Locale.ROOT))
                .put("process", event.process())
                .put("f", event.function());
        node.set("value", event.value());
        node.put("time", event.timeNanos());
        if (event.error() != null) {
            node.put("error", event.error());
        }
        return node.toString();
    }

    synchronized List<HistoryEvent> events() {
        return List.copyOf(events);
    }

    synchronized int operations() {
        return (int) events.stream()
                .filter(event -> event.type() == HistoryEvent.Type.INVOKE)
                .count();
    }

    synchronized Map<String, Integer> okCounts() {
        return events.stream()
                .filter(event -> event.type() == HistoryEvent.Type.OK)
                .collect(Collectors.toMap(HistoryEvent::function, event -> 1, Integer::sum, TreeMap::new));
    }

    /** Returns how many operations have succeeded. */
    synchronized long acknowledged() {
        return events.stream()
                .filter(event -> event.type() == HistoryEvent.Type.OK)
                .count();
    }

    /** Counts the operations that succeeded, or that the application refused, such as a compare-and-set of another value. */
    synchronized int answered() {
        return Math.toIntExact(events.stream()
                .filter(event -> event.type() == HistoryEvent.Type.OK || isRefusal(event.error()))
                .count());
    }

    private static boolean isRefusal(@Nullable String error) {
        return error != null && REFUSALS.stream().anyMatch(refusal -> error.startsWith(refusal.code() + " "));
    }

    /** When operations succeeded, by the machine's clock, which the node logs use too. */
    synchronized NavigableSet<Instant> okTimes() {
        return events.stream()
                .filter(event -> event.type() == HistoryEvent.Type.OK)
                .map(event -> start.plusNanos(event.timeNanos()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}

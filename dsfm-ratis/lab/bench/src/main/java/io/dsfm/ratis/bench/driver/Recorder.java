package io.dsfm.ratis.bench.driver;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Appends each turn to a results file as soon as it ends, so that an aborted run loses nothing. A turn is one line with a flat JSON object.
 *
 * <p>Threading: one thread.
 */
public final class Recorder {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final Map<String, ?> commonFields;
    private final Consumer<String> progress;
    private final List<JsonNode> turns = new ArrayList<>();

    /**
     * Creates a recorder. The file and its directory need not exist.
     *
     * @param commonFields stored with every turn, to tell the runs in one file apart
     * @param progress receives a line for each turn
     */
    public Recorder(Path file, Map<String, ?> commonFields, Consumer<String> progress) {
        this.file = file;
        this.commonFields = commonFields;
        this.progress = progress;
    }

    public void record(String setup, String measurement, Figures figures) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>(commonFields);
        fields.put("java", Runtime.version().feature());
        fields.put("processors", Runtime.getRuntime().availableProcessors());
        fields.put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        fields.put(Results.SETUP, setup);
        fields.put(Results.MEASUREMENT, measurement);
        fields.putAll(figures.values());
        JsonNode turn = JSON.valueToTree(fields);
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(file, turn + "\n", CREATE, APPEND);
        turns.add(turn);
        progress.accept(setup + ", " + measurement + ": " + figures);
    }

    /** The turns that this recorder has stored. */
    public Results results() {
        return new Results(List.copyOf(turns));
    }
}

package io.dsfm.ratis.variants;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** All runs under the same conditions, including those of earlier invocations. The file has a JSON line for each run. */
final class Results {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final List<Run> runs = new ArrayList<>();

    Results(Path file, Conditions conditions) throws IOException {
        this.file = file;
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            Run run = parse(line);
            if (run.conditions().equals(conditions)) {
                runs.add(run);
            }
        }
    }

    private Run parse(String line) throws IOException {
        try {
            return JSON.readValue(line, Run.class);
        } catch (JsonProcessingException e) {
            throw new IOException("a line of " + file + " is not a run; delete the line or the file", e);
        }
    }

    void add(Run run) throws IOException {
        Files.write(file, List.of(JSON.writeValueAsString(run)), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        runs.add(run);
    }

    List<Run> of(Setup setup) {
        return runs.stream().filter(run -> run.setup().equals(setup.title())).toList();
    }

    /** The waits of all runs of the setup together, or empty if it has none. */
    Optional<Waits> waits(Setup setup) {
        return of(setup).stream().map(Run::waits).reduce(Waits::and);
    }

    /** The waits of the instance with the lower p99.9 alone, or empty until each instance has run alone. */
    Optional<Waits> betterAlone(Scenario scenario) {
        List<Waits> measured = scenario.singles().stream()
                .flatMap(setup -> waits(setup).stream())
                .toList();
        if (measured.size() < scenario.singles().size()) {
            return Optional.empty();
        }
        return measured.stream().min(Comparator.comparingDouble(Waits::tailMillis));
    }
}

package io.dsfm.maelstrom.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What faulty variants did during a run, according to the nodes' logs. {@code maelstrom/results.sh} reads the same lines.
 *
 * @param divergences the logged divergences; a node logs only some of a long series
 */
public record VariantFaults(int divergences, int quarantines) {

    static final VariantFaults NONE = new VariantFaults(0, 0);

    static VariantFaults read(List<Path> logs) throws IOException {
        return new VariantFaults(count(logs, "DIVERGENCE: node="), count(logs, "QUARANTINED: node="));
    }

    private static int count(List<Path> logs, String text) throws IOException {
        long count = 0;
        for (Path log : logs) {
            // This charset accepts any bytes, such as half a character from a killed node.
            try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                count += lines.filter(line -> line.contains(text)).count();
            }
        }
        return Math.toIntExact(count);
    }

    VariantFaults plus(VariantFaults other) {
        return new VariantFaults(divergences + other.divergences, quarantines + other.quarantines);
    }

    String summary() {
        return "faulty variant (divergences: " + divergences + ", quarantines: " + quarantines + ")";
    }
}

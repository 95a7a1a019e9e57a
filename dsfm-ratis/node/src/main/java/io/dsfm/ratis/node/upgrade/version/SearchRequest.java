package io.dsfm.ratis.node.upgrade.version;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A request to {@link SearchMain}.
 *
 * @param earlierJar the jar with the earlier variant; empty for the class path
 * @param earlierVersion the version that the earlier variant executes
 * @param laterJar the jar with the later variant; empty for the class path
 * @param outputBytesMax the maximum output size for one input
 * @param kind the kind of difference, as named by {@link Findings}
 * @param recording the inputs that showed the difference
 */
public record SearchRequest(
        String application,
        String earlierVariant,
        String earlierJar,
        int earlierVersion,
        String laterVariant,
        String laterJar,
        int outputBytesMax,
        String kind,
        List<String> recording) {

    /** Encodes the request as one value per line. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(
                application,
                earlierVariant,
                earlierJar,
                Integer.toString(earlierVersion),
                laterVariant,
                laterJar,
                Integer.toString(outputBytesMax),
                kind));
        lines.addAll(recording);
        return lines;
    }

    static SearchRequest read(BufferedReader in) throws IOException {
        return new SearchRequest(
                line(in),
                line(in),
                line(in),
                Integer.parseInt(line(in)),
                line(in),
                line(in),
                Integer.parseInt(line(in)),
                line(in),
                in.lines().toList());
    }

    private static String line(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new EOFException("truncated search request");
        }
        return line;
    }
}

package io.dsfm.ratis.variants;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.harness.process.GcLogs.Pause;
import java.util.List;

/** The garbage collection pauses of a run, which explain its waits. */
final class Pauses {

    /** The sum of the first instance's pauses. */
    static final String FIRST = "firstPausedMillis";
    /** The sum of the second instance's pauses, in a pair. */
    static final String SECOND = "secondPausedMillis";
    /** How long both instances of a pair were paused simultaneously. */
    static final String TOGETHER = "bothPausedMillis";
    /** The longest pause of any instance. */
    static final String LONGEST = "longestPauseMillis";
    /** The longest pause of the node itself, which no race hides. */
    static final String NODE_LONGEST = "longestNodePauseMillis";

    private Pauses() {}

    static void addTo(Figures figures, List<List<Pause>> ofInstances, List<Pause> ofNode) {
        figures.add(FIRST, total(ofInstances.get(0)));
        figures.add(LONGEST, longest(ofInstances.stream().flatMap(List::stream).toList()));
        figures.add(NODE_LONGEST, longest(ofNode));
        if (ofInstances.size() == 2) {
            figures.add(SECOND, total(ofInstances.get(1)));
            figures.add(TOGETHER, together(ofInstances.get(0), ofInstances.get(1)));
        }
    }

    private static double total(List<Pause> pauses) {
        return pauses.stream().mapToDouble(Pause::millis).sum();
    }

    private static double longest(List<Pause> pauses) {
        return pauses.stream().mapToDouble(Pause::millis).max().orElse(0);
    }

    private static double together(List<Pause> first, List<Pause> second) {
        return first.stream()
                .flatMapToDouble(pause -> second.stream().mapToDouble(pause::overlapMillis))
                .sum();
    }
}

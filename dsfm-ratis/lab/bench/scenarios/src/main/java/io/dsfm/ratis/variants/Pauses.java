package io.dsfm.ratis.variants;

import io.dsfm.ratis.harness.process.GcLogs.Pause;
import java.util.List;

/**
 * The garbage collection pauses of a run, which explain its waits.
 *
 * @param totalMillis for each instance, the sum of its pauses
 * @param longestMillis the longest pause of any instance
 * @param togetherMillis how long both instances of a pair were paused at once; 0 for a single instance
 * @param nodeLongestMillis the longest pause of the node itself, which no race hides
 */
record Pauses(List<Double> totalMillis, double longestMillis, double togetherMillis, double nodeLongestMillis) {

    static Pauses of(List<List<Pause>> ofInstances, List<Pause> ofNode) {
        return new Pauses(
                ofInstances.stream().map(Pauses::total).toList(),
                longest(ofInstances.stream().flatMap(List::stream).toList()),
                ofInstances.size() == 2 ? together(ofInstances.get(0), ofInstances.get(1)) : 0,
                longest(ofNode));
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

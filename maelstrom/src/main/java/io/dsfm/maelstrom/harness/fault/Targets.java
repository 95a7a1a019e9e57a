package io.dsfm.maelstrom.harness.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Makes the nemesis's random choices: target nodes and fault parameters.
 *
 * @param nodes all nodes, including those that are not members at the moment
 */
record Targets(List<String> nodes, Roster roster, Random random) {

    /** A random member. */
    String one() {
        return oneOf(roster.members());
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** A random minority of at least one member. */
    List<String> minority() {
        List<String> order = new ArrayList<>(roster.members());
        Collections.shuffle(order, random);
        return List.copyOf(order.subList(0, 1 + random.nextInt(Math.max(1, roster.tolerance()))));
    }

    /** A log-uniform value in the range. */
    long between(long min, long max) {
        return Math.round(min * Math.pow((double) max / min, random.nextDouble()));
    }
}

package io.dsfm.demo.bench;

import io.dsfm.ratis.bench.OptionCheck;
import io.dsfm.ratis.bench.Subject;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Parses {@code --variants}, and checks it against the variants on the class path. */
final class Variants {

    /** The maximum number of instances per node. */
    static final int INSTANCES_MAX = 3;

    private Variants() {}

    private static SortedSet<String> known(String application) {
        SortedSet<String> known = new TreeSet<>();
        for (StateMachineProvider provider : io.dsfm.ratis.jar.Variants.all()) {
            if (provider.application().equals(application)) {
                known.add(provider.variant());
            }
        }
        return known;
    }

    /**
     * Returns the instances of a node for each run.
     *
     * @param text comma-separated runs, each a list of variants joined by '+', with an optional
     *     {@link Subject#PROCESS_SUFFIX}
     */
    static List<List<String>> parse(String application, String text) {
        SortedSet<String> known = known(application);
        List<List<String>> parsed = new ArrayList<>();
        for (String one : text.split(",", -1)) {
            List<String> instances = List.of(one.split("\\+", -1));
            List<String> variants = instances.stream().map(Subject::variantOf).toList();
            String accepted =
                    "1 to " + INSTANCES_MAX + " of " + String.join(", ", known) + ", joined by '+' (the variants of "
                            + application + "); append " + Subject.PROCESS_SUFFIX + " to run one out of process";
            OptionCheck.require(
                    instances.size() <= INSTANCES_MAX && known.containsAll(variants), "variants", one, accepted);
            parsed.add(instances);
        }
        return parsed;
    }
}

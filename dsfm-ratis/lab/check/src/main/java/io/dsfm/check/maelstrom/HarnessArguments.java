package io.dsfm.check.maelstrom;

import java.util.ArrayList;
import java.util.List;

/** Builds the arguments of {@code maelstrom/run}, with defaults that make a failover very likely. */
final class HarnessArguments {

    /** Maelstrom cannot target the leader. About one partition in four causes a failover, so it needs many. */
    private static final List<Default> OF_MAELSTROM = List.of(
            new Default("--node-count", "3"),
            new Default("--rate", "50"),
            new Default("--nemesis", "partition"),
            new Default("--nemesis-interval", "3"),
            new Default("--time-limit", "90"));

    private static final List<Default> OF_BUILTIN =
            List.of(new Default("--nemesis", "isolated-leader,partition,kill"), new Default("--time-limit", "45"));

    private record Default(String option, String value) {}

    private HarnessArguments() {}

    static List<String> of(boolean isBuiltin, String workload, List<String> given) {
        List<String> arguments = new ArrayList<>(isBuiltin ? List.of("--builtin", workload) : List.of(workload));
        for (Default each : isBuiltin ? OF_BUILTIN : OF_MAELSTROM) {
            if (given.stream().noneMatch(word -> word.equals(each.option()) || word.startsWith(each.option() + "="))) {
                arguments.addAll(List.of(each.option(), each.value()));
            }
        }
        arguments.addAll(given);
        return arguments;
    }
}

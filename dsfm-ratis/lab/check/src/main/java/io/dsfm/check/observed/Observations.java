package io.dsfm.check.observed;

import java.nio.file.Path;
import java.util.List;

/**
 * Everything that a run has recorded.
 *
 * @param columns a heading for each client
 * @param calls in the order in which they were sent
 * @param problems what the nodes reported, or failed to do. The first one ends the run
 * @param instances the committed state of each instance at the end; empty if there was a problem
 */
public record Observations(
        List<String> columns,
        List<Call> calls,
        List<InjectedFault> faults,
        List<String> problems,
        List<InstanceState> instances,
        List<Path> dataDirectories) {

    /** A fault, from its start until it was healed. */
    public record InjectedFault(String kind, String description, long fromNanos, long toNanos) {}

    /** The digest that an instance reported after the input with this sequence. */
    public record InstanceState(String name, long sequence, long digest) {}
}

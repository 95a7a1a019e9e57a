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
        List<Problem> problems,
        List<InstanceState> instances,
        List<Path> dataDirectories) {

    /**
     * Something that went wrong in the group.
     *
     * @param output the end of a node's log, or a command's error; may be empty
     */
    public record Problem(Kind kind, String summary, String output) {

        /** Where the problem showed. */
        public enum Kind {
            /** A node has exited, is stuck, or does not recover. */
            NODE,
            /** A node has found that instances differ. */
            DIVERGENCE,
            /** The group refuses the new version. */
            DEPLOY
        }
    }

    /** A fault, from its start until it was healed. */
    public record InjectedFault(String kind, String description, long fromNanos, long toNanos) {}

    /** The digest that an instance reported after the input with this sequence. */
    public record InstanceState(String name, long sequence, long digest) {}
}

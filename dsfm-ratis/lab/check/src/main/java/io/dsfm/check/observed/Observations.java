package io.dsfm.check.observed;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a run has recorded.
 *
 * @param columns a heading for each client
 * @param calls in the order in which they were sent
 * @param problems what the nodes reported, or failed to do. The first one ends the run
 * @param instances the committed state of each instance at the end; empty if there was a problem
 * @param defaults those of each node
 * @param transfer null if the run attempted none
 */
public record Observations(
        List<String> columns,
        List<Call> calls,
        List<InjectedFault> faults,
        List<Problem> problems,
        List<InstanceState> instances,
        List<Path> dataDirectories,
        List<JvmDefaults> defaults,
        @Nullable Transfer transfer) {

    /** Returns the data directories whose logs start at the first entry. Each quorum includes one of them. */
    public List<Path> completeDirectories() {
        return dataDirectories.stream()
                .filter(data -> transfer == null || !data.equals(transfer.directory()))
                .toList();
    }

    /**
     * A snapshot transfer to a node whose data directory was deleted.
     *
     * @param index that of the installed snapshot; empty if the transfer failed, which is also a {@link Problem}
     */
    public record Transfer(String receiver, Path directory, OptionalLong index) {}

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

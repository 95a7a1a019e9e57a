package io.dsfm.check.run;

import io.dsfm.ratis.cli.CommandException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The faults of a check. They have the same names in the Maelstrom harness. */
public enum Fault {
    /** A silent partition of a random shape. */
    PARTITION,
    /** The leader and its clients are cut off while it has nothing to commit. They keep reading after the failover. */
    ISOLATED_LEADER,
    /** SIGKILL to one node, and a restart. */
    KILL,
    /** SIGSTOP to one node, and then SIGCONT. */
    PAUSE,
    /** A power cut on one node, which loses its unsynced data. */
    POWER,
    /** A power cut on all nodes simultaneously. */
    POWER_ALL,
    /** All nodes take a snapshot. One node also starts a snapshot just before each other fault, and the run ends with a snapshot transfer. */
    SNAPSHOT;

    /** The name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses names, of which none stands for all faults. */
    public static List<Fault> parseAll(List<String> names) throws CommandException {
        List<String> labels = Stream.of(values()).map(Fault::label).toList();
        for (String name : names) {
            if (!labels.contains(name)) {
                throw CommandException.usage("--faults has '" + name + "'; accepted: " + String.join(", ", labels));
            }
        }
        return Stream.of(values())
                .filter(fault -> names.isEmpty() || names.contains(fault.label()))
                .toList();
    }
}

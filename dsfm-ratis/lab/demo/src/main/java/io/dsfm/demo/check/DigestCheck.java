package io.dsfm.demo.check;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that all instances on all nodes have executed exactly the inputs that the clients know of, and have the same
 * digest.
 */
public final class DigestCheck {

    private DigestCheck() {}

    /** The sequence of the last input that an instance executed, and its digest after that input. */
    public record InstanceState(String node, int ordinal, String variant, long sequence, long digest) {}

    /**
     * Compares the states of instances.
     *
     * @param lastSequence the highest sequence that a client has seen
     * @return the problems found; empty if all instances have the same digest at that sequence
     */
    public static List<String> compare(long lastSequence, List<InstanceState> states) {
        if (states.isEmpty()) {
            return List.of("no instance to compare");
        }
        List<String> findings = new ArrayList<>();
        InstanceState first = states.get(0);
        for (InstanceState state : states) {
            if (state.sequence() != lastSequence) {
                findings.add("an instance is not at the last result's sequence: " + name(state) + ", sequence="
                        + state.sequence() + ", last=" + lastSequence);
            } else if (state.digest() != first.digest()) {
                findings.add("two instances have different digests at sequence " + lastSequence + ": " + name(state)
                        + ", digest=" + hex(state) + "; " + name(first) + ", digest=" + hex(first));
            }
        }
        return findings;
    }

    private static String name(InstanceState state) {
        return "node=" + state.node() + ", instance=" + state.ordinal() + ", variant=" + state.variant();
    }

    private static String hex(InstanceState state) {
        return String.format("%016x", state.digest());
    }
}

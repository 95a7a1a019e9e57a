package io.dsfm.ratis.harness.fault;

import java.util.List;

/**
 * The nodes whose clients currently only read.
 *
 * <p>Threading: the nemesis sets the nodes, and any thread may ask.
 */
public final class WriteGate {

    private volatile List<String> readOnly = List.of();

    /** Whether the clients of this node may write. */
    public boolean isOpen(String node) {
        return !readOnly.contains(node);
    }

    /** Stops the writes to these nodes, and allows them on all others. */
    public void closeOnly(List<String> nodes) {
        readOnly = List.copyOf(nodes);
    }
}

package io.dsfm.export;

import org.jspecify.annotations.Nullable;

/**
 * What a {@link Sink} stores with each transaction: the position, and the active exporter's lease. A standby takes over
 * when the checkpoint has no owner or stops changing, so no clocks are compared.
 *
 * @param position the last exported result; null before the first one
 * @param owner the id of the active exporter, at most 100 ASCII characters; empty after a graceful shutdown
 * @param revision increases with every transaction
 */
public record Checkpoint(@Nullable Position position, String owner, long revision) {

    /** The checkpoint of a sink that was never written to. */
    public static final Checkpoint NONE = new Checkpoint(null, "", 0);
}

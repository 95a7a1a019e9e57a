package io.dsfm.export;

import org.jspecify.annotations.Nullable;

/**
 * Holds results back until the {@link VersionCheck} has accepted their version. A result does not name its version, so
 * this takes the version of a node that has executed the result.
 *
 * <p>Threading: one thread.
 */
final class VersionGate {

    private static final int NONE = -1;

    private final @Nullable VersionCheck check;
    private int version = NONE;
    private long checkedSequence;

    VersionGate(@Nullable VersionCheck check) {
        this.check = check;
        this.checkedSequence = check == null ? Long.MAX_VALUE : 0;
    }

    void onView(GroupView group) throws ExportException {
        NodeView node = group.mostAdvanced();
        if (check == null || node == null || node.sequence() < checkedSequence) {
            return;
        }
        if (node.version() != version) {
            check.require(node.application(), node.version());
            version = node.version();
        }
        checkedSequence = node.sequence();
    }

    /** Whether a version was accepted, or none has to be. */
    boolean isKnown() {
        return check == null || version != NONE;
    }

    /** Returns the last result that may be written. */
    long checkedSequence() {
        return checkedSequence;
    }
}

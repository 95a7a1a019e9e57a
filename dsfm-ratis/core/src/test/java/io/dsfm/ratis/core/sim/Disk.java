package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.release.Watermark;
import org.jspecify.annotations.Nullable;

/** What a node finds again when it starts. */
final class Disk {

    static final int NO_NODE = -1;

    long term = 1;
    int votedFor = NO_NODE;
    SimSnapshot snapshot = SimSnapshot.INITIAL;
    final SimLog log;
    Skips skips = Skips.NONE;
    /** Written on a graceful shutdown, and cleared at startup. */
    @Nullable
    Watermark stopped = Watermark.NONE;
    /** The last entry that the node has acknowledged, in a mapped file: the death of the process does not lose it. */
    @Nullable
    EntryId reported;

    /** How often the node was started. */
    long starts;
    /** What the node has kept of its part in the group. */
    JoinState membership;

    /** Of a node that has been part of the group from its beginning, or has no data. */
    Disk(JoinState membership, SimMembers members) {
        this.membership = membership;
        this.log = new SimLog(SimSnapshot.INITIAL.last(), members);
    }

    /* What only the checker knows. */

    /** The last entry that the node has acknowledged. */
    EntryId trulyReported = EntryId.NONE;
    /** Whether it has lost entries that it had acknowledged, and not come back to them. */
    boolean hasLost;
    /** The highest watermark it has been told since it may have forgotten one. */
    Watermark trulyKnown = Watermark.NONE;
}

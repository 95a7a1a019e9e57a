package io.dsfm.ratis.raft.log;

import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Equal to Ratis's own {@link TermIndex}, whose factory interns each value in a map of weak references. */
public record PlainTermIndex(long getTerm, long getIndex) implements TermIndex {

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TermIndex that && getTerm == that.getTerm() && getIndex == that.getIndex();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(getTerm) ^ Long.hashCode(getIndex);
    }

    @Override
    public String toString() {
        return "(t:" + getTerm + ", i:" + getIndex + ")";
    }
}

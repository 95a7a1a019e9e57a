package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.raft.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Damage in the part of the log that a starting node needs. The log opens without the segments from the damage on, but they stay
 * in place until the node knows that its group has a good copy.
 *
 * @param found describes the damage
 * @param cutIndex the first index of the first unusable segment, or {@link #NO_CUT} if entries are only missing at the end
 */
public record LogDamage(String found, long cutIndex) {
    public static final long NO_CUT = Long.MAX_VALUE;

    /** Moves the unusable segments aside. The damaged one goes last, so that a restart in between finds it again. */
    public void setAside(RaftDirectory group) throws IOException {
        List<Path> unusable = new ArrayList<>();
        for (SegmentName segment : SegmentName.in(group.segments())) {
            if (segment.firstIndex() >= cutIndex) {
                unusable.add(0, segment.path());
            }
        }
        group.damagedFiles().setAside(unusable);
    }
}

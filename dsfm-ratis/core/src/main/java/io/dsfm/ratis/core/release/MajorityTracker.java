package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the leader's last result that a majority of the voters have computed, for {@link ReleasePolicy.Majority}.
 *
 * <p>Threading: one thread. Any thread may call {@link #differs}.
 */
public final class MajorityTracker {

    /** How many reports are kept from a follower that is ahead of the leader. */
    private static final int EARLY_MAX = 64;

    private static final class Follower {
        private final ArrayDeque<CheckpointAt> early = new ArrayDeque<>();
        private CheckpointAt latest = CheckpointAt.NONE;
        private long agreedSequence;
        private volatile boolean differs;
    }

    /** Copied on write. */
    private volatile Map<String, Follower> followers = Map.of();

    private final ResultCheck own;

    public MajorityTracker(ResultCheck own) {
        this.own = own;
    }

    /** Forgets all reports, because the term or the leader's own results have changed. */
    public void clear() {
        followers = Map.of();
    }

    public void onComputed(String node, CheckpointAt last) {
        Follower follower = followers.get(node);
        if (follower == null) {
            follower = new Follower();
            Map<String, Follower> all = new HashMap<>(followers);
            all.put(node, follower);
            followers = all;
        }
        if (follower.early.size() == EARLY_MAX) {
            follower.early.removeLast();
        }
        follower.early.add(last);
        follower.latest = last;
    }

    /**
     * Returns the last result that may get a checkpoint.
     *
     * @param voters includes the leader, which sends no report
     * @param executedIndex the last entry whose outcomes the leader has all decided, or less
     */
    public CheckpointAt agreed(List<String> voters, long executedIndex) {
        int needed = voters.size() / 2; // besides the leader
        if (needed == 0) {
            return own.decided();
        }
        long[] sequences = new long[voters.size()];
        for (int i = 0; i < sequences.length; i++) {
            Follower follower = followers.get(voters.get(i));
            sequences[i] = follower == null ? 0 : compare(follower, executedIndex);
        }
        Arrays.sort(sequences);
        return Objects.requireNonNullElse(own.resultAt(sequences[sequences.length - needed]), own.checked());
    }

    private long compare(Follower follower, long executedIndex) {
        // After a truncation, a report may have a lower sequence than those before it.
        for (Iterator<CheckpointAt> reports = follower.early.iterator(); reports.hasNext(); ) {
            CheckpointAt report = reports.next();
            if (report.sequence() > own.decided().sequence()) {
                continue;
            }
            reports.remove();
            CheckpointAt result = own.resultAt(report.sequence());
            follower.differs = result != null && result.chainDigest() != report.chainDigest();
            // A report from a truncated entry is about another input, even if the output is equal.
            if (report.equals(result)) {
                follower.agreedSequence = Math.max(follower.agreedSequence, report.sequence());
            }
        }
        // A follower with more results for the same entry has fired a timer that the leader has not.
        boolean isAhead = follower.latest.sequence() > own.decided().sequence();
        follower.differs |= isAhead && follower.latest.entry().index() <= executedIndex;
        return follower.agreedSequence;
    }

    /** Whether a follower's last compared report contradicts the leader's unreleased results. */
    public boolean differs(String node) {
        Follower follower = followers.get(node);
        return follower != null && follower.differs;
    }
}

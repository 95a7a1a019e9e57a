package io.dsfm.ratis.core.election;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.release.Watermark;
import org.jspecify.annotations.Nullable;

/**
 * The conditions for granting a vote in addition to Raft's own: the candidate must have executed every released result,
 * and must hold every entry that the voter may have lost. The rule can only reject votes that Raft would grant.
 *
 * <p><b>Execution.</b> The candidate must have executed its whole log. A candidate that Raft elects holds every
 * released result, and any of its entries may have been released on the strength of its own acknowledgement, unknown to
 * other voters. It needs no other node to finish executing. If it cannot finish, it may campaign as if it had; the
 * module's README says when, and why that is safe. The candidate must also have executed the voter's watermark, which
 * matters if a faulty disk has lost part of its log.
 *
 * <p><b>Recovery.</b> If results can be released as {@code covered}, an unclean shutdown can lose entries that the node
 * acknowledged but had not fsynced. Such a node is <i>recovering</i>. It neither campaigns nor votes until it knows a
 * <i>floor</i>: an upper bound on the entries it may have lost that still exist anywhere. It then votes only for logs
 * that reach the floor, and has recovered when its own log does. Votes are never lost, because Raft fsyncs them.
 *
 * <p>The floor has three sources. Each is sufficient, so the lowest applies:
 *
 * <ul>
 *   <li>the last entry of the leader of this node's term or a later one, requested after the restart;
 *   <li>the last acknowledgement that this node recorded ({@link #uncleanWithRecord});
 *   <li>without a leader, the newest entry on any node, found by a {@link RecoveryPoll}.
 * </ul>
 *
 * <p><b>New members.</b> A newly added node may be a former member whose data was deleted. While it replays the log,
 * old configuration entries list it as a voter. It therefore rejects logs that end before the leader's last entry at
 * its admission, and does not campaign until its own log reaches that entry. Nothing lowers this bound, because the
 * nodes that its stale configuration would ask may have been removed too.
 *
 * <p><b>Lost results.</b> If a majority crashes simultaneously, results released as {@code covered} can be lost, and
 * requiring them would block elections forever. The watermark is therefore voided when a recovery poll finds its entry
 * on no node, or a later leader lacks the entry.
 *
 * <p>Threading: one thread at a time.
 *
 * <p>Invariants: {@code watermark} never decreases unless it is voided. A recovered node stays recovered until it
 * restarts.
 *
 * <p>Source: Raft §5.2, §5.4.1; Viewstamped Replication Revisited §4.3; the patent family.
 */
public class VoteRule {

    /** The applied index of a candidate that does not report one, such as a plain Ratis server. */
    public static final long UNKNOWN = -1;
    /** The applied index of a candidate that declares itself unfit to lead. */
    public static final long UNFIT = -2;

    public enum Verdict {
        /** This rule has no objection. Raft's own conditions still apply. */
        GRANTED("no objection"),
        BEHIND_LOG("it has not executed its whole log yet"),
        /** The candidate's log lacks the last released result that this node knows of. */
        BEHIND_WATERMARK("it has not executed the last released result"),
        BELOW_FLOOR("its log may lack entries that this node has lost"),
        /** This node is recovering and has no floor yet. */
        VOTER_RECOVERING("this node is recovering and does not know yet which entries it lost"),
        CANDIDATE_UNFIT("it reports that it is unfit to lead");

        private final String reason;

        Verdict(String reason) {
            this.reason = reason;
        }

        public String reason() {
            return reason;
        }
    }

    private Watermark watermark;
    /** A watermark is void if its index is above this one and its term is not higher, whichever node reports it. */
    private EntryId voidAbove = EntryId.NONE;

    private boolean isRecovering;
    /** Upper bound on the lost entries; null if unknown or not recovering. */
    private @Nullable EntryId floor;

    /** Upper bound on this node's acknowledgements that a leader may still count. */
    private EntryId acknowledgedBound = EntryId.NONE;

    /** The leader's last entry when it admitted this node as a new member. */
    private EntryId admittedAt = EntryId.NONE;

    private VoteRule(Watermark watermark, boolean isRecovering, @Nullable EntryId floor) {
        this.watermark = watermark;
        this.isRecovering = isRecovering;
        this.floor = floor;
    }

    /** Copy constructor for tests that inject bugs. */
    VoteRule(VoteRule other) {
        this(other.watermark, other.isRecovering, other.floor);
        this.admittedAt = other.admittedAt;
    }

    /**
     * Creates the rule for a node that has lost nothing: it starts for the first time, was shut down cleanly, or
     * belongs to a group that releases only committed results.
     *
     * @param known the persisted watermark, or {@link Watermark#NONE}
     */
    public static VoteRule clean(Watermark known) {
        return new VoteRule(known, false, null);
    }

    /** Creates the rule after an unclean shutdown in a group that may release results as {@code covered}. */
    public static VoteRule unclean() {
        return new VoteRule(Watermark.NONE, true, null);
    }

    /**
     * Like {@link #unclean}, when the last value of {@link #toRecord} is known. An unsynced file preserves that
     * value across a process crash, but not across a power failure.
     */
    public static VoteRule uncleanWithRecord(EntryId lastReported) {
        return new VoteRule(Watermark.NONE, true, lastReported);
    }

    /** Records the leader's last entry at the time it admitted this node as a new member. */
    public void onAdmitted(EntryId leaderLastEntry) {
        admittedAt = leaderLastEntry;
    }

    /** Raises the watermark from any source: the log, this node's release gate or another node. */
    public void learn(Watermark known) {
        if (isHigher(known, watermark) && !isVoid(known)) {
            watermark = known;
        }
    }

    boolean isHigher(Watermark known, Watermark present) {
        return known.isAbove(present);
    }

    boolean isVoid(Watermark known) {
        return known.term() <= voidAbove.term() && known.index() > voidAbove.index();
    }

    /**
     * Processes a leader's progress message.
     *
     * @param lastIndex the last index in the leader's log, of any kind of entry
     * @param known the leader's watermark
     * @param isFresh whether the message replies to a request from this run, in this node's current term
     */
    public void onLeader(long term, long lastIndex, Watermark known, boolean isFresh) {
        if (term > watermark.term() && lastIndex < watermark.index()) {
            // Every later leader holds all surviving released results, so this one did not survive.
            setVoidAbove(lastIndex);
            watermark = known;
        }
        learn(known);
        if (isFresh) {
            lowerFloor(new EntryId(term, lastIndex));
        }
    }

    /**
     * Processes a completed {@link RecoveryPoll}.
     *
     * @param newest the newest last entry of all logs
     * @param knownAtStart this node's watermark when the poll started
     */
    public void onRecoveryPoll(EntryId newest, Watermark knownAtStart) {
        lowerFloor(newest);
        if (watermark.equals(knownAtStart) && newest.index() < watermark.index()) {
            setVoidAbove(newest.index());
            watermark = new Watermark(watermark.term(), newest.index(), watermark.sequence());
        }
    }

    /** Voids the watermark, so that nodes with stale information cannot restore it. */
    private void setVoidAbove(long index) {
        voidAbove = new EntryId(watermark.term(), index);
    }

    private void lowerFloor(EntryId found) {
        if (isRecovering && (floor == null || found.compareTo(floor) < 0)) {
            floor = found;
        }
    }

    /** Reports this node's last log entry, of any kind. Call it after each change until the node has recovered. */
    public void onLog(EntryId lastLog) {
        if (isRecovering && floor != null && lastLog.compareTo(floor) >= 0) {
            isRecovering = false;
            acknowledgedBound = EntryId.newest(acknowledgedBound, floor);
            floor = null;
        }
    }

    /**
     * Decides on a vote or pre-vote request.
     *
     * @param appliedIndex the index up to which the candidate has executed its log, where entries that are not for the
     *     state machine count as executed with their predecessor; or {@link #UNKNOWN} or {@link #UNFIT}
     * @param lastLog the candidate's last entry, of any kind
     */
    public Verdict decide(long appliedIndex, EntryId lastLog) {
        if (appliedIndex == UNFIT) {
            return Verdict.CANDIDATE_UNFIT;
        }
        if (lastLog.compareTo(admittedAt) < 0) {
            return Verdict.BELOW_FLOOR;
        }
        if (isRecovering) {
            EntryId needed = floor;
            if (needed == null) {
                return Verdict.VOTER_RECOVERING;
            }
            if (lastLog.compareTo(needed) < 0) {
                return Verdict.BELOW_FLOOR;
            }
        }
        long executed = appliedIndex == UNKNOWN ? lastLog.index() : appliedIndex;
        if (!hasExecuted(executed, lastLog)) {
            return Verdict.BEHIND_LOG;
        }
        return executed < watermark.index() ? Verdict.BEHIND_WATERMARK : Verdict.GRANTED;
    }

    boolean hasExecuted(long executed, EntryId lastLog) {
        return executed >= lastLog.index();
    }

    /**
     * Returns the applied index for this node's own vote requests. Its vote for itself follows the same rule.
     *
     * @param appliedIndex as in {@link #decide}, or {@link #UNFIT} if no instance is healthy
     * @param ownLast this node's last entry, of any kind
     */
    public long candidacyIndex(long appliedIndex, EntryId ownLast) {
        boolean mayLack = isRecovering || ownLast.compareTo(admittedAt) < 0 || ownLast.index() < watermark.index();
        return mayLack ? UNFIT : appliedIndex;
    }

    /**
     * Returns the value to persist before this node, as leader or follower, acknowledges an entry. After a crash it
     * bounds what the node may have lost. It never decreases and includes any unreached floor, because a leader may
     * still count acknowledgements from before an earlier crash.
     *
     * @return null if the bound is unknown; any earlier record must then be invalidated
     */
    public @Nullable EntryId toRecord(EntryId acknowledged) {
        acknowledgedBound = EntryId.newest(acknowledgedBound, acknowledged);
        if (!isRecovering) {
            return acknowledgedBound;
        }
        return floor == null ? null : EntryId.newest(floor, acknowledgedBound);
    }

    /** Whether this node may still lack entries that it once acknowledged. If so, it does not campaign. */
    public boolean isRecovering() {
        return isRecovering;
    }

    /** Returns the last released result that this node knows of. */
    public Watermark watermark() {
        return watermark;
    }
}

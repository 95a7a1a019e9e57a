package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.member.JoinRule;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.election.VoteRule;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.ArbiterEffects;
import io.dsfm.ratis.core.race.DisputePolicy;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.core.release.CoverTracker;
import io.dsfm.ratis.core.release.ReleaseEffects;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.statemachine.StateMachine;
import java.util.List;

/** Makes the parts of the core. Those that are to be found wrong are injected by overriding one method. */
public class Rules {

    static final int INSTANCE_LEAD_MAX = 512;

    /** What the groups are like in which the rules are tried. */
    public enum FaultProfile {
        /** Of all kinds. */
        ANY,
        /** Leaders come and go before their entries are everywhere; results leave as covered. */
        STORM,
        /** Nodes lose their memory; results leave as covered. */
        AMNESIA,
        /** Disks are replaced by empty ones, of a minority at a time; the group starts with nothing but such. */
        EMPTIED,
        /** Disks lose what they had flushed; results leave when they are committed. */
        BAD_DISKS,
        /** The power fails in the middle of writes, which leaves any number of the entries under way; results leave as covered. */
        TORN,
        /** Nodes get votes and lose them; results leave as covered. */
        MEMBERS,
        /** The group changes the version of the application, and back; results leave as covered. */
        UPGRADE,
        /** Nodes restart often and take long to restore their snapshots, while they store entries and vote. */
        RESTORE,
        /** One variant gives a wrong reply, and may win the race. A node may restart with another variant. */
        VARIANTS,
        /** Calls hang on some instances, and may finish at any time. Leaders fail or skip them. */
        CALLS,
        /** Like {@link #CALLS}, but there are four voters, and each such call hangs on two. */
        SPLIT,
        /** Under {@code agree:2}, variants have a {@link Scenario.Trouble} on every node. */
        AGREE,
        /** One instance gives the right outputs from a wrong state, and is the first on its node to write a snapshot. */
        STATES
    }

    private FaultProfile faults = FaultProfile.ANY;
    private boolean hasCheckpoints = true;

    /** The rules that must survive a profile. Without checkpoints, results leave sooner, which tries the other rules harder. */
    static List<Rules> soundIn(FaultProfile faults) {
        Rules current = new Rules().in(faults);
        return faults == FaultProfile.VARIANTS
                        || faults == FaultProfile.CALLS
                        || faults == FaultProfile.SPLIT
                        || faults == FaultProfile.AGREE
                        || faults == FaultProfile.STATES
                ? List.of(current)
                : List.of(current, new Rules().withoutCheckpoints().in(faults));
    }

    /** Applies the rules of version 1.0: every node chooses its own results, and releases them without a checkpoint. */
    public final Rules withoutCheckpoints() {
        hasCheckpoints = false;
        return this;
    }

    final boolean hasCheckpoints() {
        return hasCheckpoints;
    }

    /** The same rules, tried in groups of one kind. */
    public final Rules in(FaultProfile chosen) {
        faults = chosen;
        return this;
    }

    final FaultProfile faults() {
        return faults;
    }

    /** What a node starts with that was stopped in order, or that cannot have forgotten anything. */
    public VoteRule cleanVotes(Watermark known) {
        return VoteRule.clean(known);
    }

    /** What a node starts with that may have forgotten what it acknowledged. */
    public VoteRule uncleanVotes() {
        return VoteRule.unclean();
    }

    /** What a node starts with that has written down what it acknowledged. */
    public VoteRule uncleanVotes(EntryId lastReported) {
        return VoteRule.uncleanWithRecord(lastReported);
    }

    /** What a node votes by that has lost its disk, and knows up to where it may have forgotten entries. */
    public VoteRule joiningVotes(EntryId floor) {
        return VoteRule.uncleanWithRecord(floor);
    }

    /** How a node without data comes to take part. */
    public JoinRule admission(int nodes, int self, JoinState own, long firstQuestion) {
        return new JoinRule(nodes, self, own, firstQuestion);
    }

    /** Whether a node without data asks the others before it takes part. */
    public boolean asksBeforeItTakesPart() {
        return true;
    }

    /** Counts for the leader. */
    public CoverTracker cover(int nodes, int self) {
        return new CoverTracker(nodes, self);
    }

    /** Whether everything that may have left is committed before the nodes that vote change. */
    public boolean commitsBeforeVotersChange() {
        return true;
    }

    /** Whether nothing leaves before it is committed while the nodes that vote change. */
    public boolean waitsWhileVotersChange() {
        return true;
    }

    /** Whether a node answers those that ask it, whether it has heard of them or not. */
    public boolean answersStrangers() {
        return true;
    }

    /** Lets results leave. */
    public ReleaseGate gate(ReleaseEffects effects) {
        return new ReleaseGate(effects);
    }

    /** Sees truncations of the log. */
    public UncommittedTail tail() {
        return new UncommittedTail();
    }

    /** Chooses outcomes. */
    public Arbiter arbiter(int instances, ReleasePolicy policy, ArbiterEffects effects) {
        return new Arbiter(instances, INSTANCE_LEAD_MAX, policy, DisputePolicy.HALT, effects);
    }

    /** Whether a node that begins to lead asks its log whether all that it has executed is there. */
    public boolean asksLogAsLeader() {
        return true;
    }

    /** Whether what came into the log while a snapshot was loaded is looked for there afterwards. */
    public boolean readsLogAfterLoading() {
        return true;
    }

    /** Whether nothing is taken for committed, or shown, while a snapshot is loaded. */
    public boolean holdsWhileLoading() {
        return true;
    }

    /** The applied index with which a node campaigns while it restores its snapshot. */
    public long appliedIndexWhileRestoring(EntryId snapshot, EntryId lastLog) {
        return VoteRule.UNFIT;
    }

    /** The entry that a node reports as executed while it restores its snapshot. */
    public EntryId executedWhileRestoring(EntryId lastLog) {
        return EntryId.NONE;
    }

    /** The verdict of a voter that is restoring its snapshot. */
    public VoteRule.Verdict voteWhileRestoring(VoteRule rule, long appliedIndex, EntryId lastLog) {
        return rule.decide(appliedIndex, lastLog);
    }

    /** The last index that instances execute from the log after the restore. */
    public long replaysThrough(long lastIndexAtStart, long lastIndex) {
        return lastIndex;
    }

    /** Where a log ends that has nothing behind its snapshot. */
    public EntryId endOfEmptyLog(EntryId snapshot) {
        return snapshot;
    }

    /** Whether a node that is stopped leaves a note that it has forgotten nothing. */
    public boolean leavesNote(boolean isFlushed) {
        return isFlushed;
    }

    /** Whether a snapshot is thrown away that was written by an instance that had, or had yet, to return since. */
    public boolean discardsTruncatedSnapshots() {
        return true;
    }

    /** Whether a snapshot is published only if the voters confirm its state. */
    boolean confirmsSnapshots() {
        return hasCheckpoints;
    }

    /** Whether only the leader answers queries, once a majority has heard it since. */
    public boolean asksLeaderAlone() {
        return true;
    }

    /** Up to where an instance must have executed before it is asked. */
    public long indexToAskAt(long committedIndex, long releasedIndex) {
        return Math.max(committedIndex, releasedIndex);
    }

    /** Whether an answer fails that was given from a state that is undone, or to be undone. */
    public boolean failsTruncatedAnswers() {
        return true;
    }

    /** The checkpoint whose calls a leader does not fail or skip. */
    Input.Checkpoint checkpointToSpare(Input.Checkpoint lastInLog, Input.Checkpoint lastCommitted) {
        return lastInLog;
    }

    /** Whether a leader applies its decision before it writes another checkpoint. */
    boolean awaitsOwnDecision() {
        return true;
    }

    /** Whether a leader applies the entries of earlier terms before it writes a checkpoint or a decision. */
    boolean awaitsInheritedEntries() {
        return true;
    }

    /** Whether a call's outcome is dropped if it arrives after the decision. */
    boolean filtersLateOutcomes() {
        return true;
    }

    /** Whether a skip takes effect as soon as a later checkpoint is appended. */
    boolean infersCommitOfSkip() {
        return true;
    }

    /** Whether an instance that the next result needs gets the state after the last released result. */
    boolean rebuildsFromReleasedState() {
        return hasCheckpoints;
    }

    /** Whether an instance that has thrown is rebuilt for the unreleased outputs before that, which its quarantine has discarded. */
    boolean repeatsOutputsBeforeFault() {
        return true;
    }

    /** Whether a lagging instance stops waiting for a commit if its node has no trusted instance, and so cannot campaign. */
    boolean endsLagOfUnfitNode() {
        return true;
    }

    boolean campaignsWhileStuck() {
        return true;
    }

    ReleasePolicy policyOfPoll(ReleasePolicy policy) {
        return policy;
    }

    /** Executes. */
    public Replica replica(StateMachine machine) {
        return new Replica(machine, 1 << 10);
    }

    /** The same in a group that may change its version. */
    final Replica replica(SimMachine machine, int node) {
        return faults == FaultProfile.UPGRADE
                ? new Replica(
                        machine,
                        SimVersions.FIRST,
                        new SimVersions(this, node, machine instanceof SimMachine.Reverting),
                        1 << 10,
                        KeyStorage.HEAP)
                : replica(machine);
    }

    /** The state that another version gets on a node, of that which is there when the group changes. */
    public byte[] takenOver(byte[] state, int node) {
        return state;
    }

    /** How many inputs a node executes by the old rules after the change. */
    public int inputsByOldRules(int node) {
        return 0;
    }
}

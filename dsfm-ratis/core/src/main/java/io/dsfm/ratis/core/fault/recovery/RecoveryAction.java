package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;

/** What the {@link RecoveryPlanner} has its node do. */
public sealed interface RecoveryAction {
    /** An asynchronous action. Its result goes to {@link RecoveryPlanner#onEnded}: {@code Done}, {@code Failed}, or one that the job names. */
    sealed interface Job extends RecoveryAction {}

    /** A job that leads to the state after the last released result. */
    sealed interface ReleasedStateJob extends Job {}

    /** Nothing can be done yet. */
    record WaitFor(Reason reason, String detail) implements RecoveryAction {
        public enum Reason {
            /** The group has not ruled on an instance's dissent. */
            VERDICT,
            /** The node lacks the group's version of the application. */
            VERSION,
            /** An instance needs a snapshot from after its fault. */
            LATER_STATE,
            /** The last attempt was too recent. */
            BACKOFF,
            /** No member has the state that this node needs. */
            SOURCE,
            /** Restoring the node has failed. */
            RETRY,
            /** Getting the released state has failed. */
            RELEASED_STATE_RETRY,
            /** The instances hang outside an input. */
            PROGRESS
        }
    }

    // One instance

    /** Lets a stopped instance restore the node's newest state, unless its requirement has changed. */
    record Rebuild(int instance, RequiredState met) implements RecoveryAction {}

    /** Saves the states that have lost a dispute. */
    record SaveEvidence() implements RecoveryAction {}

    /** Takes a confirmed snapshot, for which a stopped instance waits if {@code isAwaited}. Only a later view shows whether it exists. */
    record TakeSnapshot(boolean isAwaited) implements Job {}

    /** Transfers leadership. */
    record HandOver(String successor) implements RecoveryAction {}

    // The whole node

    /** Restores all instances. Ends with {@code Skipped} if a snapshot from the leader has come first. */
    record Restore(Source source) implements Job {
        public enum Source {
            /** At startup, the local snapshot. Ends with {@code Missing} if none is usable. */
            LOCAL_AT_START,
            /** At startup, the newest intact snapshot. */
            INTACT_AT_START,
            /** At startup, the newest state that has not been refused. */
            EARLIER_AT_START,
            /** The newest usable state. */
            OWN,
            /** The same, after a later one has been refused. */
            EARLIER,
            /** The fetched snapshot, which is stored once it has restored. */
            COPY;

            public boolean isAtStart() {
                return this == LOCAL_AT_START || this == INTACT_AT_START || this == EARLIER_AT_START;
            }
        }
    }

    /** Reads the snapshots, and unloads the instances if none is intact. */
    record VerifySnapshots() implements Job {}

    /**
     * Finds a member that has or takes a snapshot with this entry. Ends with {@code Offered} or {@code NoSource}.
     *
     * @param asksAboutDamage whether to find out, if there is none, whether the snapshots of all members are damaged
     */
    record FindSource(long index, boolean asksAboutDamage) implements Job {}

    /** Asks the same member after a moment. Ends with {@code Offered}. */
    record AskAgain(String node, long index) implements Job {}

    /** Copies a member's snapshot, and checks it against the log. */
    record Fetch(String node, EntryId entry) implements Job {}

    record DiscardCopy() implements RecoveryAction {}

    /** Makes the retained snapshots and log usable again. */
    record UseRetainedLog() implements Job {}

    /** Gives the refused snapshots another chance. */
    record ForgetRefusals() implements RecoveryAction {}

    /** Lets a starting node run without a state until it fetches a snapshot. If {@code isDamaged}, its startup counts as complete. */
    record StartWithoutState(boolean isDamaged) implements Job {}

    /** Completes a startup that could not restore the node's own state, or fails it unless {@code hasState}. */
    record EndStart(boolean hasState) implements RecoveryAction {}

    /** Stops the node, because the snapshots of all members are damaged. */
    record Exit() implements RecoveryAction {}

    // The state after the last released result

    /** Has this node's instances replay up to the result. */
    record ComputeReleasedState(Input.Checkpoint result) implements RecoveryAction {}

    /** Lets an instance give up its call or its state for the released state. */
    record UseReleasedState(int instance) implements RecoveryAction {}

    /** Asks the other voters for their state after the result. Ends with {@code Votes}. */
    record ConfirmReleasedState(Input.Checkpoint result, boolean shouldCompute) implements ReleasedStateJob {}

    record FetchReleasedState(String node, EntryId entry) implements ReleasedStateJob {}

    /** Like {@link Restore}, from the fetched state, which agrees with the choices through {@code choiceIndex}. */
    record RestoreReleasedState(Input.Checkpoint result, long digest, long choiceIndex) implements ReleasedStateJob {}

    record DiscardReleasedState() implements RecoveryAction {}
}

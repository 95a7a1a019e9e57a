package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.release.AppendRule;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.node.release.Execution;
import org.jspecify.annotations.Nullable;

/**
 * The input path's view of execution and release.
 *
 * <p>Threading: any thread.
 */
public interface ExecutionView extends AppendRule.View {

    /** An append has returned, so instances can be woken. */
    void onAppendEnded();

    /** The index of the newest entry with inputs. */
    long lastIndex();

    /** The progress of the most advanced instance. */
    Progress progress();

    /** The progress of an instance that has executed the whole log and so knows the group's version, or null. */
    @Nullable
    Progress executedAll();

    /** Takes a state digest that the group has agreed on in this term and after the decision at this index, if there is one. */
    default Input.@Nullable StateCheckpoint pollAgreedState(long term, long decisionIndex) {
        return null;
    }

    /** Whether this thread can wait for an entry's checkpoint without delaying it. */
    boolean canAwaitDecided();

    /** Waits until the outcomes of the entry that is being appended are decided, and returns false after the timeout. */
    boolean awaitDecided(long index, long timeoutNanos);

    /** The highest index whose results may be released at the group's level. */
    long releasableIndex();

    /** The last released result. */
    default long releasedSequence() {
        return 0;
    }

    static ExecutionView of(Execution execution, ReleaseLevel level, ReleasePolicy policy) {
        CheckpointAgent checkpoints = execution.release().checkpoints();
        return new ExecutionView() {
            @Override
            public void onAppendEnded() {
                execution.onAppendEnded();
            }

            @Override
            public long lastIndex() {
                return execution.feed().lastIndex();
            }

            @Override
            public Progress progress() {
                return execution.mostAdvanced().progress();
            }

            @Override
            public @Nullable Progress executedAll() {
                return execution.executedAll();
            }

            @Override
            public Input.Checkpoint dueCheckpoint(long term, long decisionIndex) {
                return checkpoints.due(term, decisionIndex);
            }

            @Override
            public void onCheckpointAppended(CheckpointAt checkpoint) {
                checkpoints.onAppended(checkpoint);
            }

            @Override
            public Input.@Nullable StateCheckpoint pollAgreedState(long term, long decisionIndex) {
                return execution.release().states().pollAgreed(term, decisionIndex);
            }

            @Override
            public long decisionIndex() {
                return execution.feed().decisions().lastIndex();
            }

            @Override
            public boolean admits(Skips.Skip skip) {
                return execution.feed().admits(skip);
            }

            @Override
            public boolean canAwaitDecided() {
                return !(policy instanceof ReleasePolicy.Majority) && !execution.isInstanceThread();
            }

            @Override
            public boolean awaitDecided(long index, long timeoutNanos) {
                return execution.awaitDecided(index, timeoutNanos);
            }

            @Override
            public long releasableIndex() {
                return switch (level) {
                    case LOCAL -> progress().index();
                    // A commit also releases results, and is the only way while a quorum stores but does not execute.
                    case COVERED -> Math.max(execution.release().coveredIndex(), committedIndex());
                    case COMMITTED -> committedIndex();
                };
            }

            @Override
            public long releasedSequence() {
                return execution.release().released().sequence();
            }

            private long committedIndex() {
                // Results are released before Ratis reports the commit, and the next request may arrive in between.
                // An entry that has only a checkpoint has no result, and must not hold that request back.
                return Math.max(
                        execution.release().commitIndex(),
                        execution.release().released().index());
            }
        };
    }
}

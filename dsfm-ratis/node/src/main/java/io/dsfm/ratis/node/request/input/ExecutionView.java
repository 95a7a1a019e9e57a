package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.Released;
import org.jspecify.annotations.Nullable;

/**
 * The input path's view of execution and release.
 *
 * <p>Threading: any thread.
 */
public interface ExecutionView {

    /** An append has returned, so instances can be woken. */
    void onAppendEnded();

    /** The index of the newest entry with inputs. */
    long lastIndex();

    /** The progress of the most advanced instance. */
    Progress progress();

    /** The progress of an instance that has executed the whole log and so knows the group's version, or null. */
    @Nullable
    Progress executedAll();

    Released released();

    /** The highest index whose results may be released at the group's level. */
    long releasableIndex();

    static ExecutionView of(Execution execution, ReleaseLevel level) {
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
            public Released released() {
                return execution.release().released();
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

            private long committedIndex() {
                // Results are released before Ratis reports the commit, and the next request may arrive in between.
                return Math.max(execution.feed().committed().index(), released().index());
            }
        };
    }
}

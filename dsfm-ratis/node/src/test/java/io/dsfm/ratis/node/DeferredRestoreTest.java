package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.log.EntryId;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log moves on while the instances have yet to restore the snapshot with which the node started. */
final class DeferredRestoreTest extends ExecutionFixture {

    private static final EntryId SNAPSHOT = new EntryId(2, 280);

    @BeforeEach
    void deferRestore() throws IOException {
        log.start = SNAPSHOT.index() + 1;
        execution.deferRestore(SNAPSHOT);
        execution.open();
    }

    @Test
    void executesWhatTheLogHoldsAfterATruncationDuringTheRestore() throws Exception {
        submit(2, 281, 1);
        submit(2, 282, 2);
        submit(2, 283, 3);
        execution.onCommitted(new EntryId(2, 281));
        log.entries.remove(282L);
        log.entries.remove(283L);
        submit(3, 282, 2);
        execution.onCommitted(new EntryId(3, 282));
        drainedTasks();
        assertThat(execution.isFit()).isFalse();
        assertThat(execution.executed()).isEqualTo(EntryId.NONE);

        execution.load(otherState(), IDENTITY, () -> false);

        eventually(
                "the new entry is released",
                () -> execution.release().released().index() == 282);
        assertThat(execution.executed()).isEqualTo(new EntryId(3, 282));
        assertThat(execution.isRestoring()).isFalse();
    }

    @Test
    void aCancelledRestoreLeavesTheNodeUnfitUntilAnotherSnapshotIsRestored() throws Exception {
        assertThatThrownBy(() -> execution.load(otherState(), IDENTITY, () -> true))
                .hasMessageContaining("cancelled");
        assertThat(execution.isRestoring()).isTrue();
        assertThat(execution.isFit()).isFalse();

        restore(otherState());

        assertThat(execution.isRestoring()).isFalse();
        assertThat(execution.isFit()).isTrue();
    }
}

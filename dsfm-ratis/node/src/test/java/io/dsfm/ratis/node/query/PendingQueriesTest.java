package io.dsfm.ratis.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.release.ReleaseGate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When answers to queries go. */
final class PendingQueriesTest {

    private final PendingQueries answers = new PendingQueries();
    private final List<Integer> gone = new ArrayList<>();

    private CompletableFuture<byte[]> ask(int number, long index) {
        CompletableFuture<byte[]> shown = new CompletableFuture<>();
        answers.onAnswer(answers.begin(shown, false), index, 0, () -> true, new byte[] {(byte) number});
        shown.thenAccept(answer -> gone.add((int) answer[0]));
        return shown;
    }

    @Test
    void eachGoesWhenItsStateMayBeShownAndThoseOfOneStateAsTheyCame() {
        ask(1, 7);
        ask(2, 5);
        ask(3, 7);
        ask(4, 0);

        assertThat(release(4, 0)).isTrue();
        assertThat(gone).containsExactly(4);
        assertThat(release(4, 0)).isFalse();
        assertThat(release(6, 0)).isTrue();
        assertThat(gone).containsExactly(4, 2);
        ask(5, 3);
        assertThat(release(7, 0)).isTrue();
        assertThat(gone).containsExactly(4, 2, 5, 1, 3);
    }

    @Test
    void whatMayNeverHaveBeenTrueIsNeverShown() {
        CompletableFuture<byte[]> answered = ask(1, 5);
        CompletableFuture<byte[]> asked = new CompletableFuture<>();
        PendingQueries.Held late = answers.begin(asked, false);

        answers.failAll();
        answers.onAnswer(late, 6, 0, () -> true, new byte[] {2});

        assertThat(release(10, 0)).isFalse();
        assertThat(answered).isCompletedExceptionally();
        assertThat(asked).isCompletedExceptionally();
        assertThat(gone).isEmpty();
    }

    @Test
    void aQueryThatFailsIsToldWhy() {
        CompletableFuture<byte[]> shown = new CompletableFuture<>();
        PendingQueries.Held query = answers.begin(shown, false);

        answers.onFailed(query, new IllegalStateException("no"));

        assertThat(shown).isCompletedExceptionally();
        assertThat(release(10, 0)).isFalse();
    }

    @Test
    void anAnswerThatNeedsTheCommitWaitsForItAndHoldsUpNoOther() {
        CompletableFuture<byte[]> strict = new CompletableFuture<>();
        CompletableFuture<byte[]> ordinary = new CompletableFuture<>();
        CompletableFuture<byte[]> truncated = new CompletableFuture<>();
        answers.onAnswer(answers.begin(strict, true), 5, 0, () -> true, new byte[0]);
        answers.onAnswer(answers.begin(ordinary, false), 6, 0, () -> true, new byte[0]);
        answers.onAnswer(answers.begin(truncated, true), 7, 0, () -> true, new byte[0]);

        release(Long.MAX_VALUE, 4);
        assertThat(ordinary).isCompleted();
        assertThat(strict).isNotDone();

        release(Long.MAX_VALUE, 5);
        answers.failAll();
        assertThat(strict).isCompleted();
        assertThat(truncated).isCompletedExceptionally();
    }

    private boolean release(long coveredIndex, long commitIndex) {
        ReleaseGate gate = new ReleaseGate(null);
        gate.onLeader(1, true);
        gate.onCovered(coveredIndex);
        gate.onCommitted(commitIndex);
        return answers.release(gate, ReleaseLevel.COVERED);
    }
}

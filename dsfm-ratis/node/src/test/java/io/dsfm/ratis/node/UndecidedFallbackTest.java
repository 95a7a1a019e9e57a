package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.fault.call.FallbackPoll;
import io.dsfm.ratis.core.race.FallbackVerdict;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.node.release.FallbackPeers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower shows nothing of the state after a fallback until its leader, which writes no checkpoint, has decided. */
final class UndecidedFallbackTest extends ExecutionFixture implements FallbackPeers {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<List<FallbackVerdict>> decision = new CompletableFuture<>();

    @Override
    public FallbackPoll.Group group() {
        return new FallbackPoll.Group("n1", List.of("n1", "n2"), "n2");
    }

    @Override
    public CompletableFuture<List<FallbackVerdict>> ask(FallbackPoll.Request request) {
        return decision;
    }

    @BeforeEach
    void failOnTheSecondEntry() throws Exception {
        execution.release().fallbacks().connect(this);
        openSession();
        byte[] bytes = LedgerMachine.input("fail");
        add(InputBatch.of(
                1,
                2,
                2,
                List.of(new Input.Submit(
                        CLIENT, 1, 1, 0, false, 0, bytes.length, ReleaseLevel.LOCAL, Owner.NONE, null, "")),
                bytes));
        submit(1, 3, 2);
        awaitExecuted(3);
    }

    private CompletableFuture<byte[]> commitAndQuery() throws Exception {
        execution.onCommitted(new EntryId(1, 2));
        execution.onCommitted(new EntryId(1, 3));
        CompletableFuture<byte[]> answer = execution.queries().queryHere("", new byte[0], new QueryTicket());
        drained();
        drainedTasks();
        return answer;
    }

    @Test
    void resultsAndAnswersWaitForTheDecision() throws Exception {
        CompletableFuture<byte[]> answer = commitAndQuery();
        assertThat(answer).isNotDone();
        assertThat(releasedSequence()).isZero();

        // It may campaign, since it needs a leader in order to decide.
        assertThat(execution.executedOfLog()).isEqualTo(3);

        decision.complete(List.of(FallbackVerdict.ACCEPTED));

        assertThat(answer).succeedsWithin(TIMEOUT);

        eventually("both results are released", () -> releasedSequence() == 2);
    }

    @Test
    void nothingIsShownOfAFallbackThatLoses() throws Exception {
        CompletableFuture<byte[]> answer = commitAndQuery();

        decision.complete(List.of(FallbackVerdict.SUCCEEDED));

        assertThat(answer).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("retry");
        assertThat(execution.isFit()).isFalse();
        assertThat(execution.executed()).isEqualTo(EntryId.NONE);
        assertThat(releasedSequence()).isZero();
    }

    @Test
    void aTruncatedFallbackHoldsNothingUp() throws Exception {
        log.entries.remove(3L);
        add(InputBatch.of(2, 2, 2, List.of(), new byte[0])); // no outcome takes the fallback's position
        execution.onCommitted(new EntryId(2, 2));

        eventually("the replacement is acknowledged", () -> execution.executed().equals(new EntryId(2, 2)));
        assertThat(execution.queries().queryHere("", new byte[0], new QueryTicket()))
                .succeedsWithin(TIMEOUT);
    }
}

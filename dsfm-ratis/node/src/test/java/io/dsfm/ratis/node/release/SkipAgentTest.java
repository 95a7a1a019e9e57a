package io.dsfm.ratis.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.SkipKind;
import io.dsfm.ratis.core.Skips;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SkipStep;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.stored.directory.SkipFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One node's part in {@code dsfm skip}, while its only instance is in the input. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SkipAgentTest {

    @TempDir
    private Path directory;

    private BlockedCall blocked;
    private MachineCall call;
    private SkipAgent agent;
    private volatile long snapshotIndex;
    private volatile Watermark watermark = Watermark.NONE;

    @BeforeEach
    void enterAnInput() throws Exception {
        blocked = new BlockedCall(directory, Duration.ZERO);
        call = blocked.enterInput();
        TestExecution running = blocked.running;
        ResultTraces traces =
                new ResultTraces(running.execution, running.lastCalls, () -> snapshotIndex, () -> watermark);
        agent = new SkipAgent(running.execution, directory, Skips.NONE, traces, running.slowCalls);
    }

    @AfterEach
    void stop() throws InterruptedException {
        blocked.close();
    }

    private SkipRequest request(SkipStep step) {
        SkippedInput.Builder input = SkippedInput.newBuilder()
                .setTerm(call.term())
                .setIndex(call.index())
                .setPosition(call.position())
                .setSequence(call.sequence());
        return SkipRequest.newBuilder().setStep(step).setInput(input).build();
    }

    /** Returns the objection. */
    private String ask(SkipStep step) {
        return agent.onRequest(request(step)).join();
    }

    private Skips.Skip skip(@Nullable SkipKind kind) {
        return new Skips.Skip(call.term(), call.index(), call.position(), call.sequence(), kind);
    }

    private void assertStoredAndInEffect(Skips.Skip... expected) throws Exception {
        assertThat(SkipFile.read(directory).all()).containsExactly(expected);
        assertThat(blocked.running.feed.skips().all()).containsExactly(expected);
    }

    @Test
    void aStuckInputIsCheckedThenHeldThenSkipped() throws Exception {
        blocked.runFor(BlockedCall.STALL);

        assertThat(ask(SkipStep.CHECK_INPUT)).isEmpty();
        assertStoredAndInEffect();

        assertThat(ask(SkipStep.HOLD_INPUT)).isEmpty();
        assertStoredAndInEffect(skip(null));

        assertThat(ask(SkipStep.SKIP_INPUT_WITH_KEY)).isEmpty();
        assertStoredAndInEffect(skip(SkipKind.SKIP_WITH_KEY));
    }

    @Test
    void anInputThatMayStillFinishIsNotHeld() throws Exception {
        assertThatThrownBy(() -> ask(SkipStep.HOLD_INPUT)).hasMessageContaining("may still finish the input");

        assertStoredAndInEffect();
    }

    @Test
    void anInputThatIsNotHeldIsNotSkipped() throws Exception {
        blocked.runFor(BlockedCall.STALL);
        ask(SkipStep.HOLD_INPUT);
        ask(SkipStep.CANCEL_HOLD);

        assertThatThrownBy(() -> ask(SkipStep.SKIP_INPUT)).hasMessageContaining("does not hold the input");
        assertStoredAndInEffect();
    }

    @Test
    void aFinalSkipNeverChanges() throws Exception {
        agent.fail(call);

        assertThat(ask(SkipStep.CANCEL_HOLD)).isEmpty();
        assertThat(ask(SkipStep.SKIP_INPUT)).isEmpty();
        agent.adopt(new Skips(List.of(skip(SkipKind.SKIP)))).join();

        assertStoredAndInEffect(skip(SkipKind.FAIL));
    }

    @Test
    void objectsOnceTheInputIsExecuted() throws Exception {
        blocked.finish();
        blocked.awaitExecuted(call);

        assertThat(ask(SkipStep.HOLD_INPUT)).isEqualTo("it has executed the input");
        assertStoredAndInEffect();
    }

    @Test
    void objectsToEachTraceOfAnotherNodesResult() throws Exception {
        blocked.runFor(BlockedCall.STALL);

        snapshotIndex = call.index();
        assertThat(ask(SkipStep.HOLD_INPUT)).contains("knows that a result with this sequence was released");

        snapshotIndex = 0;
        watermark = new Watermark(call.term(), call.index(), call.sequence());
        assertThat(ask(SkipStep.HOLD_INPUT)).contains("knows that a result with this sequence was released");

        watermark = Watermark.NONE;
        blocked.running.append(new Input.Checkpoint(call.sequence(), 0));
        assertThat(ask(SkipStep.HOLD_INPUT)).contains("its log records that a result");

        assertStoredAndInEffect();
    }

    @Test
    void aVoteToFailExcludesAHold() throws Exception {
        blocked.runFor(BlockedCall.STALL);
        agent.voteToFail(call);

        assertThat(ask(SkipStep.HOLD_INPUT)).contains("it has voted to fail the input");
        assertStoredAndInEffect();
    }

    @Test
    void aHoldExcludesAVoteToFail() {
        blocked.runFor(BlockedCall.STALL);
        ask(SkipStep.HOLD_INPUT);

        agent.voteToFail(call);

        assertThat(blocked.running.slowCalls.stageOf(call)).isNull();
    }

    @Test
    void adoptsAnotherNodesSkipWithoutAHold() throws Exception {
        agent.adopt(new Skips(List.of(skip(SkipKind.SKIP)))).join();

        assertStoredAndInEffect(skip(SkipKind.SKIP));
    }

    @Test
    void storesNothingOnceItIsClosed() throws Exception {
        blocked.runFor(BlockedCall.STALL);
        agent.close();

        assertThatThrownBy(() -> ask(SkipStep.HOLD_INPUT)).hasMessageContaining("shutting down");
        assertStoredAndInEffect();
    }
}

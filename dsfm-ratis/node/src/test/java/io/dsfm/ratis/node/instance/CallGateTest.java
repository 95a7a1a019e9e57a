package io.dsfm.ratis.node.instance;

import static io.dsfm.ratis.network.gateway.FakeGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.ModelLog;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.support.thread.Daemons;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When an instance waits at a call, and which decision lets it go on. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CallGateTest {

    private static final MachineCall CALL = new MachineCall(MachineCall.Kind.INPUT, 1, 3, 5, 4);
    private static final Duration SERVICE_LIMIT = Duration.ofSeconds(5);

    @TempDir
    private Path directory;

    private final Throwable abort = new IllegalStateException("too many steps");
    private final ModelLog log = new ModelLog();
    private final EntryFeed feed = new EntryFeed(2, log);
    private Instance instance;
    private EarlierVotes earlierVotes;
    private LastCalls lastCalls;
    private CallGate gate;

    @BeforeEach
    void startAService() throws Exception {
        start(SERVICE_LIMIT);
    }

    @AfterEach
    void endAnyWait() {
        instance.abort();
    }

    /** Starts a process on the files of the previous one. */
    private void start(Duration callTimeLimit) throws Exception {
        earlierVotes = EarlierVotes.read(directory);
        lastCalls = LastCalls.open(directory, 2);
        Path idle = Files.createDirectories(directory.resolve("idle"));
        instance = new IdleInstance(idle, "plain", callTimeLimit).instance();
        gate = new CallGate(instance, feed, earlierVotes, lastCalls);
    }

    private static void enter(LastCalls.Slot slot) {
        slot.onEnter(CALL.kind(), CALL.term(), CALL.index(), CALL.position(), CALL.sequence());
    }

    private void killInTheCall(Duration callTimeLimit) throws Exception {
        enter(gate.slot);
        start(callTimeLimit);
    }

    private void crashInTheCall(Duration callTimeLimit) throws Exception {
        enter(gate.slot);
        gate.slot.suspect();
        start(callTimeLimit);
    }

    private void skip(SkipKind kind) {
        feed.addSkips(
                Skips.NONE.with(new Skips.Skip(CALL.term(), CALL.index(), CALL.position(), CALL.sequence(), kind)));
    }

    /** Runs a step on a thread of its own, and returns once it waits at the gate. */
    private <T> CompletableFuture<T> waitingIn(CallGate.Reason reason, Supplier<T> step) {
        CompletableFuture<T> outcome = CompletableFuture.supplyAsync(step, task -> Daemons.start("instance", task));
        eventually(() -> gate.waiting() != null || outcome.isDone());
        assertThat(gate.waiting()).isEqualTo(new CallGate.Wait(CALL, reason));
        return outcome;
    }

    private void appendCheckpoint(long sequence) {
        long index = CALL.index() + sequence;
        log.entries.put(
                index, InputBatch.of(CALL.term(), index, 0, List.of(new Input.Checkpoint(sequence, 7)), new byte[0]));
    }

    private CompletableFuture<Boolean> waitingAfterAnAbortInAReplay() {
        return waitingIn(CallGate.Reason.ABORTED_IN_REPLAY, () -> gate.afterAbort(CALL, abort, true));
    }

    @Test
    void isClosedUpToTheLastCallThatIsSkipped() {
        assertThat(gate.isOpenAt(1)).isTrue();
        skip(SkipKind.SKIP);
        assertOpensAfterTheCall();
    }

    @Test
    void isClosedUpToTheLastCallThatHasCrashed() throws Exception {

        crashInTheCall(SERVICE_LIMIT);
        assertOpensAfterTheCall();
    }

    private void assertOpensAfterTheCall() {
        assertThat(gate.isOpenAt(CALL.position())).isFalse();
        assertThat(gate.isOpenAt(CALL.position() + 1)).isTrue();
    }

    @Test
    void aServiceWaitsBeforeACallThatHasCrashedTheNodeOnce() throws Exception {
        crashInTheCall(SERVICE_LIMIT);

        CompletableFuture<Boolean> isFailed = waitingIn(CallGate.Reason.CRASHED, () -> gate.beforeCall(CALL));
        skip(SkipKind.FAIL);

        assertThat(isFailed.join()).isTrue();
        assertThat(gate.waiting()).isNull();
    }

    @Test
    void aServiceRepeatsACallInWhichItWasOnlyKilled() throws Exception {
        killInTheCall(SERVICE_LIMIT);

        assertThat(gate.beforeCall(CALL)).isFalse();
        assertThat(instance.faults().current()).isNull();
    }

    @Test
    void aLowLevelStateMachineWaitsOnlyAfterTheSecondCrash() throws Exception {
        crashInTheCall(Duration.ZERO);
        assertThat(gate.beforeCall(CALL)).isFalse();
        assertThat(instance.faults().current()).isNull();

        crashInTheCall(Duration.ZERO);
        CompletableFuture<Boolean> isFailed = waitingIn(CallGate.Reason.CRASHED, () -> gate.beforeCall(CALL));
        skip(SkipKind.SKIP);

        assertThatThrownBy(isFailed::join).hasCauseInstanceOf(CallGate.GivenUp.class);
    }

    @Test
    void anOutcomeIsGivenUpIfTheGroupHasFailedTheCallMeanwhile() {
        skip(SkipKind.FAIL);

        assertThatThrownBy(() -> gate.afterCall(CALL)).isInstanceOf(CallGate.GivenUp.class);
    }

    @Test
    void aCallThatAnEarlierVersionHasVotedToFailWaitsForTheLog() {
        gate = new CallGate(
                instance,
                feed,
                new EarlierVotes(Skips.NONE, Skips.NONE.with(Skips.Skip.of(CALL, SkipKind.FAIL))),
                lastCalls);
        appendCheckpoint(CALL.sequence() - 1);
        CompletableFuture<Boolean> isFailed = waitingIn(CallGate.Reason.BLOCKED, () -> gate.beforeCall(CALL));

        appendCheckpoint(CALL.sequence());

        assertThat(isFailed.join()).isFalse();
    }

    @Test
    void aWaitingCallIsGivenUpIfItsEntryIsTruncated() {
        CompletableFuture<Boolean> hasPassed = waitingAfterAnAbortInAReplay();

        log.others.put(CALL.index(), CALL.term() + 1);

        assertThatThrownBy(hasPassed::join).hasCauseInstanceOf(CallGate.GivenUp.class);
    }

    @Test
    void aWaitingCallDoesNotBlockAShutdown() {
        CompletableFuture<Boolean> hasPassed = waitingAfterAnAbortInAReplay();

        instance.abort();

        assertThatThrownBy(hasPassed::join).hasCauseInstanceOf(CallGate.GivenUp.class);
    }

    @Test
    void aCallIsNotToBlameIfTheProcessEndsWhileItWaits() throws Exception {
        enter(gate.slot);
        CompletableFuture<Boolean> unused = waitingAfterAnAbortInAReplay();

        assertThat(LastCalls.open(directory, 2).crashes()).isEmpty();
    }

    @Test
    void anAbortedCallFailsIfTheGroupDecidesSo() {
        CompletableFuture<Boolean> isFailed = waitingAfterAnAbortInAReplay();
        assertThat(instance.faults().current()).extracting(Fault::kind).isEqualTo(Fault.Kind.ABORTED);

        skip(SkipKind.FAIL);

        assertThat(isFailed.join()).isTrue();
    }

    @Test
    void anAbortedCallThatIsKeptIsAttemptedAgain() {
        appendCheckpoint(CALL.sequence());

        assertThat(gate.afterAbort(CALL, abort, false)).isFalse();
    }

    @Test
    void aKeptCallThatIsAbortedInAReplayStopsTheInstance() {
        CompletableFuture<Boolean> isFailed = waitingAfterAnAbortInAReplay();

        appendCheckpoint(CALL.sequence());

        assertThatThrownBy(isFailed::join).hasMessageContaining("cannot finish a call that may have a result");
    }
}

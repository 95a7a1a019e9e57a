package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.ClientSession.Verdict;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeBatch;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.Settlement;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.SubmitBatch;
import io.dsfm.ratis.proto.Welcome;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClientSessionTest {

    private static final long CLIENT = 5;
    private static final long CORRELATION = 77;

    private final SubmitQueue queue = new SubmitQueue(4);
    private final ClientSession session = new ClientSession(CLIENT, CORRELATION, 4, queue);
    private long nanos;

    @Test
    void sendsOnlyAsMuchAsAnOverloadedLeaderTakes() {
        session.onOpened(opened(1));
        IntStream.range(0, 4).forEach(i -> submit(Long.MAX_VALUE));
        numbers();

        session.onRefused(overload(2, 1_000), nanos);
        session.onRefused(refusal(3, RefusalReason.PREDECESSOR_REFUSED), nanos);
        session.onRefused(refusal(4, RefusalReason.PREDECESSOR_REFUSED), nanos);
        nanos = session.pausedUntilNanos();

        assertThat(numbers()).isEmpty();
        onOutcome(outcome(1, OutcomeKind.EXECUTED));
        assertThat(numbers()).containsExactly(2L, 3L);
    }

    @Test
    void givesUpWhatAnOverloadedLeaderWouldAnswerTooLate() {
        long lagNanos = 100_000_000;
        session.onOpened(opened(1));
        Request refused = submit(lagNanos);
        numbers();
        session.onRefused(overload(1, lagNanos), nanos);
        Request unsent = submit(lagNanos);
        Request patient = submit(2 * lagNanos);
        nanos = session.pausedUntilNanos();

        assertThat(nextBatch().getRequestsList()).extracting(Submit::getSkip).containsExactly(true);
        nanos += lagNanos / 4;
        onOutcome(outcome(1, OutcomeKind.SKIPPED));

        assertThat(numbers()).containsExactly(2L);
        assertThat(reasonOf(refused)).isEqualTo(RefusedException.Reason.DEADLINE);
        assertThat(failureOf(unsent)).hasMessageContaining("overloaded").hasMessageContaining("executed=no");
        assertThat(patient).isNotDone();
    }

    @Test
    void afterALateResultGivesUpDoubtfulRequestsWhileOthersCanReplaceThem() {
        long latencyNanos = 400_000_000;
        session.onOpened(opened(1));
        submit(latencyNanos - 1);
        Request doubtful = submit(2 * latencyNanos);
        numbers();
        session.onRefused(overload(2, 1_000), nanos);
        submit(10 * latencyNanos);
        Request last = submit(2 * latencyNanos);
        nanos = latencyNanos;

        onOutcome(outcome(1, OutcomeKind.EXECUTED));

        assertThat(nextBatch().getRequestsList()).extracting(Submit::getSkip).containsExactly(true, false);
        assertThat(reasonOf(doubtful)).isEqualTo(RefusedException.Reason.DEADLINE);
        onOutcome(outcome(2, OutcomeKind.SKIPPED));
        assertThat(numbers()).containsExactly(4L);
        assertThat(last).isNotDone();
    }

    @Test
    void aQuickResultOutweighsTheLeadersEstimate() {
        long deadlineNanos = 10_000_000_000L;
        session.onOpened(opened(1));
        submit(deadlineNanos);
        Request refused = submit(deadlineNanos);
        numbers();
        session.onRefused(overload(2, 2 * deadlineNanos), nanos);
        nanos = session.pausedUntilNanos();

        onOutcome(outcome(1, OutcomeKind.EXECUTED));

        assertThat(numbers()).containsExactly(2L);
        assertThat(refused).isNotDone();
    }

    @Test
    void neverHoldsBackOrGivesUpARequestThatMayBeInTheLog() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();
        session.restart();
        numbers();

        session.onRefused(overload(1, 1_000), nanos);
        nanos = session.pausedUntilNanos();

        assertThat(nextBatch().getRequestsList()).singleElement().matches(Submit::getResent);
        assertThat(request).isNotDone();
    }

    @Test
    void sendsNothingBeforeTheSessionIsOpen() {
        submit(100);

        assertThat(nextBatch()).isNull();
        assertThat(session.hasWork()).isTrue();
    }

    @Test
    void ignoresTheOpeningOfAnotherProcess() {
        assertThat(session.onOpened(opened(1).toBuilder().setCorrelationId(78).build()))
                .isFalse();
        assertThat(session.opened()).isNull();
    }

    @Test
    void holdsBackWhatExceedsTheWindowThatWasGranted() {
        submit(100);
        submit(100);
        submit(100);

        session.onOpened(opened(1).toBuilder().setWindow(2).build());

        assertThat(numbers()).containsExactly(1L, 2L);
        onOutcome(outcome(1, OutcomeKind.EXECUTED));
        assertThat(numbers()).containsExactly(3L);
        assertThat(queue.tryReserve()).isFalse();
    }

    @Test
    void failsARequestAsRefusedWhenItWasNeverSent() {
        Request request = submit(100);

        session.expire(100, new ConnectionState("leader=none", FailureCode.NONE));

        assertThatThrownBy(request::join)
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("leader=none, requestNumber=none, executed=no");
        session.onOpened(opened(1));
        assertThat(nextBatch()).isNull();
    }

    @Test
    void failsARequestAsIndeterminateWhenItWasSentAndSkipsItsNumber() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();

        session.expire(100, new ConnectionState("leader=n1", FailureCode.NONE));

        assertThatThrownBy(request::join).hasCauseInstanceOf(IndeterminateException.class);
        session.restart();
        SubmitBatch batch = nextBatch();
        assertThat(batch.getRequestsList()).singleElement().satisfies(submit -> {
            assertThat(submit.getRequestNumber()).isEqualTo(1);
            assertThat(submit.getSkip()).isTrue();
        });
        onOutcome(outcome(1, OutcomeKind.EXECUTED));
        assertThat(session.hasWork()).isFalse();
    }

    @Test
    void isDoneWithASkippedNumberWhenItsProvisionalOutcomeIsConfirmed() {
        session.onOpened(opened(1));
        submit(100);
        numbers();
        session.expire(100, new ConnectionState("leader=n1", FailureCode.NONE));
        session.restart();
        assertThat(numbers()).containsExactly(1L);

        onOutcome(
                outcome(1, OutcomeKind.SKIPPED).toBuilder().setProvisional(true).build());
        assertThat(session.hasWork()).isTrue();
        onOutcome(Outcome.newBuilder()
                .setClientId(CLIENT)
                .setRequestNumber(1)
                .setSettlement(Settlement.CONFIRMED)
                .build());

        assertThat(session.hasWork()).isFalse();
        assertThat(nextBatch()).isNull();
    }

    @Test
    void skipsANumberAgainWhenItsProvisionalOutcomeIsRevoked() {
        session.onOpened(opened(1));
        submit(100);
        numbers();
        session.expire(100, new ConnectionState("leader=n1", FailureCode.NONE));
        session.restart();
        numbers();

        onOutcome(Outcome.newBuilder()
                .setClientId(CLIENT)
                .setRequestNumber(1)
                .setSettlement(Settlement.REVOKED)
                .build());

        assertThat(numbers()).containsExactly(1L);
    }

    @Test
    void aProvisionalResultThatNobodyCanTellOfMayHold() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();

        onOutcome(Outcome.newBuilder()
                .setClientId(CLIENT)
                .setRequestNumber(1)
                .setSettlement(Settlement.ABANDONED)
                .build());
        session.expire(100, new ConnectionState("no leader", FailureCode.NONE));

        assertThatThrownBy(request::join).hasCauseInstanceOf(IndeterminateException.class);
    }

    /** Of five voters, another one may still have the truncated entry, and can be elected. */
    @Test
    void aRevokedInputMayStillBeExecuted() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();

        onOutcome(Outcome.newBuilder()
                .setClientId(CLIENT)
                .setRequestNumber(1)
                .setSettlement(Settlement.REVOKED)
                .build());
        session.expire(100, new ConnectionState("no leader", FailureCode.NONE));

        assertThatThrownBy(request::join).hasCauseInstanceOf(IndeterminateException.class);
    }

    @Test
    void sendsTheKeyAndItsOwner() {
        session.onLeader(leader(Integer.MAX_VALUE, true));
        session.onOpened(opened(1));
        submitWithKey();

        Submit sent = nextBatch().getRequests(0);

        assertThat(sent.getIdempotencyKey()).isEqualTo("k");
        assertThat(sent.getKeyOwner()).isEqualTo("alice");
    }

    @Test
    void neverSendsAKeyToALeaderThatWouldIgnoreIt() {
        session.onLeader(leader(Integer.MAX_VALUE, true));
        session.onOpened(opened(1));
        Request sentBefore = submitWithKey();
        numbers();
        Request unsent = submitWithKey();
        submit(100);

        session.onLeader(leader(Integer.MAX_VALUE, false));
        session.restart();

        assertThat(nextBatch().getRequestsList()).extracting(Submit::getSkip).containsExactly(true, true, false);
        assertThatThrownBy(sentBefore::join).hasCauseInstanceOf(IndeterminateException.class);
        assertThat(reasonOf(unsent)).isEqualTo(RefusedException.Reason.KEYS_UNSUPPORTED);
    }

    @Test
    void aProvisionalRefusalIsNoResult() {
        session.onLeader(leader(Integer.MAX_VALUE, true));
        session.onOpened(opened(1));
        Request request = submitWithKey();
        Submission submission = request.newSubmission();
        numbers();
        Outcome reused = outcome(1, OutcomeKind.KEY_REUSED);

        onOutcome(reused.toBuilder().setProvisional(true).build());
        assertThat(submission.released()).isNotDone();
        onOutcome(reused.toBuilder().setSettlement(Settlement.CONFIRMED).build());

        assertThat(reasonOf(request)).isEqualTo(RefusedException.Reason.KEY_REUSED);
        assertThat(session.hasWork()).isFalse();
    }

    @Test
    void keepsTheSessionWhenAnInputIsRefusedAfterItsDeadline() {
        session.onOpened(opened(1));
        submit(100);
        numbers();
        session.expire(100, new ConnectionState("leader=n1", FailureCode.NONE));

        session.onRefused(refusal(1, RefusalReason.INVALID), 0);

        assertThat(session.loss()).isNull();
        assertThat(nextBatch().getRequests(0).getSkip()).isTrue();
    }

    @Test
    void failsARequestAsRefusedWhenEachSendingWasRefused() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();
        assertThat(session.onRefused(refusal(1, RefusalReason.BUSY), 0)).isEqualTo(Verdict.WAIT);

        session.expire(100, new ConnectionState("leader=n1", FailureCode.NONE));

        assertThatThrownBy(request::join).hasCauseInstanceOf(RefusedException.class);
    }

    @Test
    void skipsTheNumberOfAnInputThatIsNeverAccepted() {
        session.onOpened(opened(1));
        Request request = submit(100);
        submit(100);
        numbers();

        session.onRefused(refusal(1, RefusalReason.TOO_LARGE), 0);
        session.onRefused(refusal(2, RefusalReason.PREDECESSOR_REFUSED), 0);

        assertThatThrownBy(request::join)
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("TOO_LARGE");
        assertThat(nextBatch().getRequestsList()).extracting(Submit::getSkip).containsExactly(true, false);
    }

    @Test
    void refusesAnInputThatIsTooLongWithoutGivingItANumber() {
        session.onLeader(leader(2, false));
        session.onOpened(opened(1));
        queue.tryReserve();
        Request request = new Request(new byte[3], Release.GROUP, 100);

        session.add(request);

        assertThatThrownBy(request::join)
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("sizeBytes=3, accepted: up to 2");
        assertThat(session.hasWork()).isFalse();
    }

    @Test
    void looksForTheLeaderWhenTheNodeIsNot() {
        session.onOpened(opened(1));
        submit(100);
        numbers();

        assertThat(session.onRefused(refusal(1, RefusalReason.NOT_LEADER), 0)).isEqualTo(Verdict.FIND_LEADER);
        assertThat(session.onRefused(refusal(1, RefusalReason.NOT_LEADER), 0)).isEqualTo(Verdict.CONTINUE);
    }

    @Test
    void failsEverythingWhenAnotherProcessTookTheSessionOver() {
        session.onOpened(opened(1));
        Request sent = submit(100);
        numbers();
        Request waiting = submit(100);

        onOutcome(outcome(1, OutcomeKind.SESSION_SUPERSEDED));

        assertThatThrownBy(sent::join)
                .hasCauseInstanceOf(SessionLostException.class)
                .hasMessageContaining("executed=unknown");
        assertThatThrownBy(waiting::join)
                .hasCauseInstanceOf(SessionLostException.class)
                .hasMessageContaining("executed=no");
        Request queued = new Request(new byte[1], Release.GROUP, 100);
        queue.add(queued);
        assertThat(queued.handle((result, thrown) -> thrown).getNow(null)).isInstanceOf(SessionLostException.class);
    }

    @Test
    void keepsItsSessionWhenItsOpeningWasExecutedTwice() {
        session.onOpened(opened(1));

        assertThat(session.onOpened(opened(1))).isFalse();

        assertThat(session.loss()).isNull();
    }

    /** Session 2 has used number 1, so a resend in session 3 would get the other process's cached result. */
    @Test
    void losesItsSessionWhenItsResentOpeningWasExecutedAfterATakeover() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();

        session.onOpened(opened(3).toBuilder().setLastRequestNumber(1).build());

        assertThat(failureOf(request)).isInstanceOf(SessionLostException.class);
    }

    @Test
    void ignoresEveryOutcomeOfAnotherSession() {
        session.onOpened(opened(1));
        Request request = submit(100);
        Submission submission = request.newSubmission();
        numbers();

        for (OutcomeKind kind : EnumSet.complementOf(EnumSet.of(OutcomeKind.UNRECOGNIZED))) {
            Outcome foreign = outcome(1, kind).toBuilder().setSessionId(2).build();
            onOutcome(foreign);
            onOutcome(foreign.toBuilder().setProvisional(true).build());
            onOutcome(foreign.toBuilder().setSettlement(Settlement.CONFIRMED).build());
            onOutcome(foreign.toBuilder().setSettlement(Settlement.REVOKED).build());
        }

        assertThat(submission.released()).isNotDone();
        assertThat(numbers()).isEmpty();
    }

    /** The next leader executed the input again, and its provisional result was lost with another connection. */
    @Test
    void aConfirmationDoesNotApplyToAProvisionalResultFromAnEarlierConnection() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();
        Outcome executed = outcome(1, OutcomeKind.EXECUTED);
        onOutcome(executed.toBuilder().setSequence(7).setProvisional(true).build());
        session.restart();
        numbers();

        onOutcome(executed.toBuilder()
                .setSequence(9)
                .setSettlement(Settlement.CONFIRMED)
                .build());

        assertThat(request).isNotDone();
        assertThat(numbers()).containsExactly(1L);
    }

    /** A new leader releases the outcome of the first transmission again, after it has accepted the second. */
    @Test
    void aRequestThatWasOutOfOrderMayBeExecutedOnceItIsResent() {
        session.onOpened(opened(1));
        submit(200);
        Request request = submit(100);
        numbers();
        onOutcome(outOfOrder(2, 1));
        assertThat(numbers()).containsExactly(1L, 2L);

        onOutcome(outOfOrder(2, 1));
        session.expire(100, new ConnectionState("leader=n2", FailureCode.NONE));

        assertThat(failureOf(request)).isInstanceOf(IndeterminateException.class);
    }

    @Test
    void ignoresTheSettlementOfAnOutOfOrderOutcome() {
        session.onOpened(opened(1));
        submit(100);
        submit(100);
        numbers();
        onOutcome(outOfOrder(2, 1).toBuilder().setProvisional(true).build());
        assertThat(numbers()).containsExactly(1L, 2L);

        onOutcome(
                outOfOrder(2, 0).toBuilder().setSettlement(Settlement.CONFIRMED).build());

        assertThat(numbers()).isEmpty();
    }

    @Test
    void givesUpWhenEvenSkippingIsNotAccepted() {
        session.onOpened(opened(1));
        submit(100);
        numbers();
        session.onRefused(refusal(1, RefusalReason.INVALID), 0);
        numbers();

        session.onRefused(refusal(1, RefusalReason.INVALID), 0);

        assertThat(session.loss().what()).contains("number cannot be skipped");
    }

    @Test
    void aFullHeapFailsANewRequestAtOnce() {
        session.onOpened(opened(1));
        Request request = submit(100);
        numbers();

        session.onRefused(
                refusal(1, RefusalReason.BUSY).toBuilder().setHeapFull(true).build(), 0);

        assertThat(reasonOf(request)).isEqualTo(RefusedException.Reason.HEAP_FULL);
        assertThat(nextBatch().getRequests(0).getSkip()).isTrue();
    }

    @Test
    void aFullHeapWithdrawsRequestsThatMayBeInTheLog() {
        session.onOpened(opened(1));
        Request executed = submit(100);
        Request lost = submit(100);
        numbers();
        session.restart();
        numbers();

        session.onRefused(
                refusal(1, RefusalReason.BUSY).toBuilder().setHeapFull(true).build(), 0);
        session.onRefused(
                refusal(2, RefusalReason.PREDECESSOR_REFUSED).toBuilder()
                        .setHeapFull(true)
                        .build(),
                0);

        assertThat(lost).isNotDone();
        assertThat(nextBatch().getRequestsList()).hasSize(2).allMatch(Submit::getSkip);
        onOutcome(outcome(1, OutcomeKind.EXECUTED));
        onOutcome(outcome(2, OutcomeKind.SKIPPED));
        assertThat(executed).isCompleted();
        assertThat(reasonOf(lost)).isEqualTo(RefusedException.Reason.HEAP_FULL);
    }

    private Request submit(long deadlineNanos) {
        queue.tryReserve();
        Request request = new Request(new byte[1], Release.GROUP, deadlineNanos);
        session.add(request);
        return request;
    }

    private Request submitWithKey() {
        queue.tryReserve();
        Request request = new Request(
                new byte[1], SubmitOptions.DEFAULT.withIdempotencyKey("k").withCaller("alice"), 100);
        session.add(request);
        return request;
    }

    private static RefusedException.Reason reasonOf(Request request) {
        return ((RefusedException) failureOf(request)).reason();
    }

    private static Throwable failureOf(Request request) {
        assertThat(request).isDone();
        return request.handle((result, failure) -> failure).join();
    }

    private void onOutcome(Outcome outcome) {
        session.onOutcomes(
                OutcomeReader.of(OutcomeBatch.newBuilder().addOutcomes(outcome).build()), nanos);
    }

    private @Nullable SubmitBatch nextBatch() {
        SubmitFrame batch = session.nextBatch(nanos);
        return batch == null ? null : Frames.parse(batch);
    }

    private List<Long> numbers() {
        SubmitBatch batch = nextBatch();
        return batch == null
                ? List.of()
                : batch.getRequestsList().stream().map(Submit::getRequestNumber).toList();
    }

    private static SessionOpened opened(long sessionId) {
        return SessionOpened.newBuilder()
                .setCorrelationId(CORRELATION)
                .setClientId(CLIENT)
                .setSessionId(sessionId)
                .setWindow(100)
                .build();
    }

    private static Outcome outcome(long number, OutcomeKind kind) {
        return Outcome.newBuilder()
                .setClientId(CLIENT)
                .setSessionId(1)
                .setRequestNumber(number)
                .setKind(kind)
                .build();
    }

    private static Outcome outOfOrder(long number, long expected) {
        return outcome(number, OutcomeKind.OUT_OF_ORDER).toBuilder()
                .setExpectedRequestNumber(expected)
                .build();
    }

    private static Refusal refusal(long number, RefusalReason reason) {
        return Refusal.newBuilder()
                .setClientId(CLIENT)
                .setRequestNumber(number)
                .setReason(reason)
                .build();
    }

    private static Refusal overload(long number, long lagNanos) {
        return refusal(number, RefusalReason.BUSY).toBuilder()
                .setLagNanos(lagNanos)
                .build();
    }

    private static Welcome leader(int maxInputBytes, boolean supportsKeys) {
        return Welcome.newBuilder()
                .setMaxInputBytes(maxInputBytes)
                .setSupportsKeys(supportsKeys)
                .build();
    }
}

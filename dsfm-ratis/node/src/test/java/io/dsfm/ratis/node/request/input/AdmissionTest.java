package io.dsfm.ratis.node.request.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.network.gateway.RecordingSink;
import io.dsfm.ratis.network.gateway.Submits;
import io.dsfm.ratis.proto.Submit;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader admits, on a clock that the test sets. */
final class AdmissionTest extends InputPathFixture {

    private static final int BURST = 1_000;

    private InputPath path;
    private long sequence;

    @BeforeEach
    void start() {
        path = path();
        mostAdvanced = progress(lastIndex, Versions.ANY);
    }

    @Test
    void slowCallsAreAdmittedUpToTheTargetAndALightSenderBeyondIt() {
        IntStream.range(0, 3).forEach(i -> execute(10, 102));

        assertThat(offer(sink, BURST)).isEqualTo(15);
        assertThat(offer(sink, BURST)).isZero();
        assertThat(offer(new RecordingSink(), 1)).isOne();
    }

    @Test
    void theSenderThatHasWaitedLongestGoesBeforeANewOne() {
        IntStream.range(0, 3).forEach(i -> execute(10, 102));
        offer(sink, BURST);
        OutcomeSink waiting = new RecordingSink();
        offer(new RecordingSink(), 1);
        IntStream.range(0, 10).forEach(i -> offer(new RecordingSink(), 1));
        assertThat(offer(waiting, 1)).isZero();

        nanos += TimeUnit.MILLISECONDS.toNanos(500);

        assertThat(offer(new RecordingSink(), 1)).isZero();
        assertThat(offer(waiting, 1)).isOne();
    }

    @Test
    void aLeaderThatRanOutOfWorkDuringARefusalAdmitsMore() {
        IntStream.range(0, 3).forEach(i -> execute(10, 102));
        assertThat(offer(sink, BURST)).isEqualTo(15);
        path.drain();
        finish(15, 152);

        nanos += TimeUnit.MILLISECONDS.toNanos(100);

        assertThat(offer(sink, BURST)).isGreaterThanOrEqualTo(30);
    }

    @Test
    void statesItsLagOnlyOnceTheLoadHasLasted() {
        Backlog backlog = new Backlog(1);
        Admission admission = new Admission(
                backlog,
                new InputQueue(NodeConfig.Limits.DEFAULT, 0, () -> 0),
                new Pipeline(1, new ByteWindow(() -> 0)),
                1);
        admission.room(sink, 1, 1, 0);

        admission.onDequeued(Admission.TARGET_NANOS, 0);

        assertThat(admission.lagNanos(TimeUnit.MILLISECONDS.toNanos(999))).isZero();
        assertThat(admission.lagNanos(TimeUnit.SECONDS.toNanos(1))).isEqualTo(Admission.TARGET_NANOS);
    }

    @Test
    void skipsAndResendsAreAdmittedBeyondTheTarget() {
        IntStream.range(0, 3).forEach(i -> execute(10, 102));
        offer(sink, BURST);
        Submit call = input(1, 1);

        var requests = Submits.requests(
                call.toBuilder().setSkip(true).build(),
                call.toBuilder().setResent(true).build(),
                call);

        assertThat(path.offer(requests, 3, Owner.NONE, "", sink)).isEqualTo(2);
    }

    @Test
    void pausesDoNotPassForSlowCalls() {
        execute(1, 3_000);
        execute(1, 3_000);

        assertThat(offer(sink, BURST)).isEqualTo(BURST);
    }

    @Test
    void cheapCallsLiftTheLimit() {
        IntStream.range(0, 3).forEach(i -> execute(10, 102));

        IntStream.range(0, 100).forEach(i -> execute(10, 0));

        assertThat(offer(sink, BURST)).isEqualTo(BURST);
    }

    @Test
    void aRunOfCheapCallsAmongCostlyOnesDoesNotLiftTheLimit() {
        IntStream.range(0, 6).forEach(i -> execute(1, 52));

        IntStream.range(0, 10).forEach(i -> execute(1, 0));

        assertThat(offer(sink, BURST)).isLessThan(15);
    }

    @Test
    void anIdleLeaderForgetsWhatCallsHaveCost() {
        IntStream.range(0, 3).forEach(i -> execute(1, 3_000));

        nanos += TimeUnit.SECONDS.toNanos(1);

        assertThat(offer(sink, BURST)).isEqualTo(BURST);
    }

    @Test
    void unexecutedCallsStayOutOfTheLogUntilExecutionIsStuck() {
        offer(sink, Backlog.UNEXECUTED_CALLS_MAX);
        path.drain();
        offer(sink, 1);

        nanos += Backlog.STUCK_NANOS - 1;
        path.drain();
        assertThat(path.waiting()).isOne();

        nanos++;
        path.drain();
        assertThat(path.waiting()).isZero();
    }

    @Test
    void aQueueThatWasAdmittedBeforeItsCostWasKnownIsRefusedExceptForKeepAlives() {
        execute(10, 102);
        execute(10, 102);
        offer(sink, 10);
        path.drain();
        offer(sink, BURST);
        Input keepAlive = new Input.KeepAlive(1, 1, Owner.NONE);
        path.offer(keepAlive, null);

        finish(10, 102);

        assertThat(withoutCheckpoint()).contains(keepAlive).noneMatch(Input.Submit.class::isInstance);
        assertThat(path.waiting()).isZero();
    }

    @Test
    void aSlowLinkLimitsTheBytesOfABulkSenderAndLeavesRoomForASmallOne() {
        Pipeline pipeline = new Pipeline(4, new ByteWindow(() -> 0));
        Admission admission =
                new Admission(new Backlog(4), new InputQueue(NodeConfig.Limits.DEFAULT, 0, () -> 0), pipeline, 4);
        long nowNanos = TimeUnit.SECONDS.toNanos(8);
        assertThat(admission.room(sink, BURST, 4_096, 0)).isEqualTo(BURST);
        pipeline.add(new EntryId(1, 1), 1 << 20, true, 0);
        pipeline.onReleased(1, nowNanos / 2);
        pipeline.add(new EntryId(1, 2), 1 << 20, true, nowNanos / 2);
        pipeline.onReleased(2, nowNanos);

        int admitted = admission.room(sink, BURST, 4_096, nowNanos);
        pipeline.add(new EntryId(1, 3), admitted * 4_096, true, nowNanos);

        assertThat(admitted).isEqualTo(96);
        assertThat(admission.room(sink, BURST, 4_096, nowNanos)).isZero();
        assertThat(admission.room(new RecordingSink(), 1, 100, nowNanos)).isOne();
    }

    private int offer(OutcomeSink sender, int count) {
        Submit[] calls =
                IntStream.rangeClosed(1, count).mapToObj(i -> input(i, 1)).toArray(Submit[]::new);
        return path.offer(Submits.requests(calls), count, Owner.NONE, "", sender);
    }

    private void execute(int calls, long millis) {
        assertThat(offer(sink, calls)).isEqualTo(calls);
        path.drain();
        finish(calls, millis);
    }

    private void finish(int calls, long millis) {
        path.mayAppend(); // the entry is committed immediately
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        sequence += calls;
        mostAdvanced = progress(lastIndex, sequence, Versions.ANY);
        due = new Input.Checkpoint(sequence, 1);
        path.mayAppend();
        path.drain();
    }
}

package io.dsfm.ratis.node.request.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.replica.IdleSessions;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.network.gateway.RecordingSink;
import io.dsfm.ratis.network.gateway.Requests;
import io.dsfm.ratis.network.gateway.Submits;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.Submit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The limits on entries and bytes in flight. */
final class InputPathTest extends InputPathFixture {

    /** More than Ratis keeps for a stalled disk would stop the thread that appends, under the log's lock. */
    @Test
    void theBytesUnderWayAreBoundedWhereAnswersDoNotWaitForTheDisk() {
        InputPath path = path();
        long number = 0;
        for (boolean goesOn = true; goesOn; goesOn = path.doWork()) {
            for (int i = 0; i < 16; i++) {
                offer(path, input(++number));
            }
        }

        assertThat(underWayBytes).isBetween(15L << 20, 18L << 20);
        underWay.remove().complete(new Appended(Fate.COMMITTED, 2));
        underWay.remove().complete(new Appended(Fate.COMMITTED, 3));
        assertThat(path.doWork()).as("there is room again").isTrue();
    }

    @Test
    void whatClientsWaitForIsBoundedAndWhatTheyDoNotWaitForMayBeUnderWay() {
        InputPath path = path();
        releasableIndex = lastIndex;
        long number = 0;
        int entries = 0;
        do {
            offer(path, input(++number));
        } while (path.doWork() && ++entries < 100);
        assertThat(entries).isEqualTo(NodeConfig.Limits.DEFAULT.entriesInFlight());
        assertThat(ended).isEqualTo(entries);

        assertThat(path.mayAppend()).as("a wake-up would find no room").isFalse();

        releasableIndex++;

        assertThat(path.mayAppend()).isTrue();
        assertThat(path.doWork()).as("one is answered").isTrue();
        offer(path, input(++number));
        assertThat(path.doWork()).isFalse();
        assertThat(underWay).as("none is committed").hasSize(entries + 1);
    }

    @Test
    void aSingleInputDoesNotWaitForTheEntryInFlight() {
        InputPath path = path();
        releasableIndex = lastIndex;
        offer(path, input(1, 1));
        assertThat(path.doWork()).isTrue();

        offer(path, input(2, 1));

        assertThat(path.doWork()).isTrue();
    }

    @Test
    void duringCongestionInputsShareAnEntryOnceNoneIsInFlight() {
        InputPath path = congestedPathWithOneEntryInFlight();
        offer(path, input(101, 1));
        assertThat(path.doWork()).isFalse();
        offer(path, input(102, 1));
        assertThat(path.doWork()).isFalse();
        assertThat(path.mayAppend()).isFalse();

        releasableIndex = lastIndex;

        assertThat(path.mayAppend()).isTrue();
        assertThat(path.doWork()).isTrue();
        assertThat(withoutCheckpoint()).hasSize(2);
    }

    @Test
    void aHoldEndsWithoutARelease() {
        InputPath path = congestedPathWithOneEntryInFlight();
        offer(path, input(101, 1));
        assertThat(path.doWork()).isFalse();
        assertThat(path.sleepNanos()).isEqualTo(Pipeline.HOLD_NANOS);

        nanos += Pipeline.HOLD_NANOS;

        assertThat(path.doWork()).isTrue();
        assertThat(path.sleepNanos()).isGreaterThan(Pipeline.HOLD_NANOS);
    }

    @Test
    void inputsAndCheckpointsShareOneEntryOnceTheLeaderHasExecutedThePreviousOne() {
        InputPath path = pathThatIsExecuting();
        offer(path, input(2, 1));
        due = new Input.Checkpoint(1, 1);
        offer(path, input(3, 1));
        assertThat(path.mayAppend()).isFalse();
        assertThat(path.doWork()).isFalse();

        mostAdvanced = progress(lastIndex, Versions.ANY);
        due = new Input.Checkpoint(2, 2);

        assertThat(path.mayAppend()).isTrue();
        assertThat(path.doWork()).isTrue();
        assertThat(withoutCheckpoint()).hasSize(2);
        assertThat(InputBatchCodec.checkpoint(lastEntry)).isEqualTo(due);
    }

    @Test
    void aResultDoesNotWaitLongForASlowCallInItsEntry() {
        InputPath path = pathThatIsExecuting();
        nanos += Pipeline.HOLD_NANOS / 2;
        due = new Input.Checkpoint(1, 1);
        assertThat(path.doWork()).isFalse();
        assertThat(path.sleepNanos()).isEqualTo(Pipeline.HOLD_NANOS / 2);

        nanos += Pipeline.HOLD_NANOS / 2;

        assertThat(path.doWork()).isTrue();
        assertThat(InputBatchCodec.checkpoint(lastEntry)).isEqualTo(due);
    }

    @Test
    void aResultThatIsAgreedLateDoesNotWaitForASlowCallInTheNextEntry() {
        InputPath path = pathThatIsExecuting();
        mostAdvanced = progress(lastIndex, 1, Versions.ANY);
        offer(path, input(2, 1));
        assertThat(path.doWork()).isTrue();

        due = new Input.Checkpoint(1, 1);

        assertThat(path.mayAppend()).isTrue();
        assertThat(path.doWork()).isTrue();
        assertThat(InputBatchCodec.checkpoint(lastEntry)).isEqualTo(due);
        due = new Input.Checkpoint(2, 2);
        assertThat(path.doWork()).as("a part of the entry in progress").isFalse();
    }

    @Test
    void theBackgroundThreadSleepsEvenIfARecheckIsOverdue() {
        InputPath path = pathThatIsExecuting();
        offer(path, input(2, 1));
        assertThat(path.doWork()).isFalse();

        nanos += 2 * Pipeline.HOLD_NANOS;

        assertThat(path.sleepNanos()).isEqualTo(InputPath.RECHECK_SLEEP_NANOS_MIN);
    }

    @Test
    void anInputDoesNotWaitForTheExecutionOfACheckpoint() {
        InputPath path = pathThatIsExecuting();
        mostAdvanced = progress(lastIndex, Versions.ANY);
        due = new Input.Checkpoint(1, 1);
        assertThat(path.doWork()).isTrue();

        offer(path, input(2, 1));

        assertThat(path.doWork()).isTrue();
    }

    private InputPath pathThatIsExecuting() {
        InputPath path = path();
        mostAdvanced = progress(lastIndex, Versions.ANY);
        offer(path, input(1, 1));
        assertThat(path.doWork()).isTrue();
        return path;
    }

    @Test
    void aDueTimerEndsAHold() {
        InputPath path = congestedPathWithOneEntryInFlight();
        offer(path, input(101, 1));
        assertThat(path.doWork()).isFalse();

        mostAdvanced = new Progress(
                1,
                1,
                0,
                0,
                0,
                0,
                logTime,
                0,
                Settings.INITIAL,
                0,
                0,
                false,
                false,
                false,
                KeyUsage.NONE,
                0,
                Versions.ANY,
                false,
                ExpiredIds.UNLOGGED,
                IdleSessions.NONE);

        assertThat(path.doWork()).isTrue();
    }

    @Test
    void theNextTimersWaitForExecutionButNotForTheCommit() {
        InputPath path = path();
        mostAdvanced = withDueTimer(lastIndex);
        assertThat(path.doWork()).isTrue();
        assertThat(path.doWork()).as("not executed yet").isFalse();

        mostAdvanced = withDueTimer(lastIndex);
        assertThat(path.doWork()).isTrue();

        underWay.remove().complete(new Appended(Fate.COMMITTED, lastIndex - 1));
        assertThat(path.doWork()).as("only the first is executed").isFalse();
        underWay.remove().complete(new Appended(Fate.UNKNOWN, 0));
        assertThat(path.doWork()).as("the second may be truncated").isTrue();
    }

    private Progress withDueTimer(long index) {
        return new Progress(
                index,
                1,
                0,
                0,
                0,
                0,
                logTime,
                0,
                Settings.INITIAL,
                0,
                0,
                false,
                false,
                false,
                KeyUsage.NONE,
                0,
                Versions.ANY,
                false,
                ExpiredIds.UNLOGGED,
                IdleSessions.NONE);
    }

    private InputPath congestedPathWithOneEntryInFlight() {
        InputPath path = path();
        releasableIndex = lastIndex;
        for (int number = 1; number <= 20; number++) {
            offer(path, input(number, 1));
            assertThat(path.doWork()).isTrue();
            nanos += number * 1_000L;
            releasableIndex = lastIndex;
        }
        offer(path, input(21, 1));
        assertThat(path.doWork()).isTrue();
        return path;
    }

    /** The disk may stall for a second. */
    @Test
    void resultsThatDoNotWaitForTheDiskAreNotHeldUpByIt() {
        InputPath path = path();
        for (int number = 1; number <= 5_000; number++) {
            path.offer(new Input.Checkpoint(number, 0), null);
            assertThat(path.doWork()).as("entry %s", number).isTrue();
            releasableIndex = lastIndex;
        }

        assertThat(underWay).as("none is committed").hasSize(5_000);
    }

    /** What was truncated is never answered. */
    @Test
    void whatAnEarlierLeadershipLeftOpenIsNotWaitedFor() {
        InputPath path = path();
        releasableIndex = lastIndex;
        long number = 0;
        do {
            offer(path, input(++number));
        } while (path.doWork());
        underWay.forEach(appended -> appended.complete(new Appended(Fate.UNKNOWN, 0)));

        term = 3;
        lastIndex = 8;

        assertThat(path.doWork()).isTrue();
    }

    @Test
    void aRequestReachesTheEntryWithAllItsFields() {
        InputPath path = path();
        Owner owner = new Owner(5, 6);
        Submit keyed = input(7, 0).toBuilder()
                .setSessionId(2)
                .setAcknowledgedThrough(4)
                .setInput(ByteString.copyFrom(new byte[] {8, 9}))
                .setRelease(io.dsfm.ratis.proto.ReleaseLevel.COVERED)
                .setIdempotencyKey("key")
                .setKeyOwner("caller")
                .build();
        Submit skipped =
                keyed.toBuilder().clearInput().setSkip(true).setReleaseValue(77).build();

        path.offer(Submits.requests(keyed, skipped), 2, owner, "", sink);
        path.doWork();

        List<Input> expected = List.of(
                Input.Checkpoint.NONE,
                new Input.Submit(
                        1, 2, 7, 4, false, 0, 2, ReleaseLevel.COVERED, owner, RequestKey.of("caller", "key"), ""),
                new Input.Submit(1, 2, 7, 4, true, 0, 0, ReleaseLevel.LOCAL, owner, null, ""));
        assertThat(lastEntry)
                .isEqualTo(InputBatch.of(1, 1, logTime, expected, new byte[] {8, 9})
                        .bytes());
        assertThat(wasUrgent).isTrue();
        offer(path, input(8, 1));
        path.doWork();
        assertThat(wasUrgent).as("the next entry starts afresh").isFalse();
    }

    @Test
    void oneReadIsSplitAtTheEntryLimitsAndCutAtTheQueueLimit() {
        limits = new NodeConfig.Limits(1_000, 1_000, 2_048, 5, 4, 16, 1_024, 1, 1 << 16);
        InputPath path = path();
        Submit[] read = LongStream.rangeClosed(1, 20)
                .mapToObj(number -> input(number, number <= 7 ? 1 : 600))
                .toArray(Submit[]::new);

        assertThat(path.offer(Submits.requests(read), read.length, Owner.NONE, "", sink))
                .isEqualTo(16);
        assertThat(path.offer(new Input.CloseSession(1, 1, Owner.NONE), null)).isFalse();
        assertThat(path.waiting()).isEqualTo(16);

        List<Integer> sizes = new ArrayList<>();
        List<Long> numbers = new ArrayList<>();
        while (path.doWork()) {
            assertThat(lastEntry.length).isLessThanOrEqualTo(2_048);
            List<Input> inputs = withoutCheckpoint();
            sizes.add(inputs.size());
            inputs.forEach(input -> numbers.add(((Input.Submit) input).requestNumber()));
        }
        assertThat(sizes).containsExactly(5, 4, 3, 3, 1);
        assertThat(numbers).isSorted().doesNotHaveDuplicates().endsWith(16L);
        assertThat(path.waiting()).isZero();
    }

    @Test
    void theLeadersOwnInputsFitIntoAFullEntry() {
        List<Input> own = List.of(
                new Input.Running(1),
                new Input.ChangeSettings(Settings.INITIAL),
                new Input.FireTimers(1),
                new Input.Checkpoint(1, 1),
                new Input.ChangeKeyLimits(KeyLimits.INITIAL));

        assertThat(InputBatch.of(1, 1, 1, own, new byte[0]).bytes().length)
                .isLessThanOrEqualTo(InputQueue.LEADER_BYTES);
    }

    @Test
    void theWaitingBytesAreBounded() {
        InputPath path = path();
        Submit[] read = new Submit[16];
        Arrays.fill(read, input(1));
        Requests requests = Submits.requests(read);
        while (path.offer(requests, read.length, Owner.NONE, "", sink) > 0) {
            assertThat((long) path.waiting() * INPUT_BYTES).isLessThanOrEqualTo(64L << 20);
        }

        path.doWork();

        assertThat(path.offer(requests, 1, Owner.NONE, "", sink)).isEqualTo(1);
    }

    @Test
    void theWaitingBytesAreASmallShareOfTheHeapButFitAnyInput() {
        NodeConfig.Limits limits = NodeConfig.Limits.DEFAULT;
        Submit[] read = new Submit[16];
        Arrays.fill(read, input(1));
        Requests requests = Submits.requests(read);
        Map<Long, Long> bytesByHeap = Map.of(64L << 20, 2L << 20, 1L, (long) limits.inputBytes());

        bytesByHeap.forEach((heapBytes, bytes) -> {
            InputQueue queue = new InputQueue(limits, heapBytes, () -> 0);
            while (queue.offer(requests, read.length, Integer.MAX_VALUE, Owner.NONE, "", sink) > 0) {
                assertThat(queue.payloadBytes()).isLessThanOrEqualTo(bytes);
            }
            assertThat(queue.payloadBytes()).isGreaterThan(bytes - INPUT_BYTES);
        });
    }

    @Test
    void eachSenderHearsOfItsOwnRefusedInputsInOrder() {
        InputPath path = path();
        RecordingSink other = new RecordingSink();
        level = progress(lastIndex, 1); // puts one of the leader's inputs first
        path.offer(Submits.requests(input(1, 1), input(2, 1)), 2, Owner.NONE, "", sink);
        path.offer(new Input.KeepAlive(3, 1, Owner.NONE), null);
        path.offer(new Input.OpenSession(2, 9), other);
        offer(path, input(3, 1));
        path.doWork();
        path.offer(Submits.requests(input(8, 1)), 1, Owner.NONE, "", other);
        offer(path, input(4, 1));

        underWay.remove().complete(new Appended(Fate.REFUSED, 0));
        isLeader = false;
        path.doWork();

        assertThat(sink.refusals).extracting(Refusal::getRequestNumber).containsExactly(1L, 2L, 3L, 4L);
        assertThat(other.refusals)
                .extracting(Refusal::getClientId, Refusal::getCorrelationId, Refusal::getRequestNumber)
                .containsExactly(tuple(2L, 9L, 0L), tuple(1L, 0L, 8L));
        assertThat(path.waiting()).isZero();
    }
}

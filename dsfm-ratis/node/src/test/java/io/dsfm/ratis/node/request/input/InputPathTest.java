package io.dsfm.ratis.node.request.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.CheckpointAt;
import io.dsfm.ratis.core.DecisionKind;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.core.KeyFormat;
import io.dsfm.ratis.core.KeyLimits;
import io.dsfm.ratis.core.KeyUsage;
import io.dsfm.ratis.core.Owner;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.RequestKey;
import io.dsfm.ratis.core.Settings;
import io.dsfm.ratis.core.Versions;
import io.dsfm.ratis.network.gateway.RecordingSink;
import io.dsfm.ratis.network.gateway.Requests;
import io.dsfm.ratis.network.gateway.Submits;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.raft.LogWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The limits on entries and bytes in flight. */
final class InputPathTest implements LogWriter {

    private static final int INPUT_BYTES = 64 << 10;

    private final ArrayDeque<CompletableFuture<Appended>> underWay = new ArrayDeque<>();
    private final RecordingSink sink = new RecordingSink();
    private NodeConfig.Limits limits = NodeConfig.Limits.DEFAULT;
    private boolean isLeader = true;
    private boolean wasUrgent;
    private Runnable afterProgress = () -> {};
    private long underWayBytes;
    private long lastIndex = 10;
    private long releasableIndex = Long.MAX_VALUE;
    private long term = 1;
    private int ended;
    private long logTime = 1;
    private long nanos;
    private KeyLimits keyLimits = KeyLimits.INITIAL;
    private Input.Checkpoint due = Input.Checkpoint.NONE;
    /** What the instances decide while an append waits for them. */
    private Input.Checkpoint dueAfterWait = Input.Checkpoint.NONE;

    private InputPath created;
    private byte[] lastEntry = {};
    private Progress mostAdvanced = progress(1, Versions.ANY);
    private @Nullable Progress level = progress(0, Versions.ANY);

    @Override
    public boolean isLeader() {
        return isLeader;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public boolean isLeaderReady() {
        return isLeader;
    }

    @Override
    public CompletableFuture<Appended> append(byte[] entry, boolean isUrgent) {
        CompletableFuture<Appended> appended = new CompletableFuture<>();
        underWay.add(appended);
        underWayBytes += entry.length;
        if (created.isIncomplete(entry)) {
            created.complete(new EntryId(term, lastIndex + 1), entry);
        }
        lastEntry = entry;
        wasUrgent = isUrgent;
        lastIndex++;
        return appended;
    }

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
    void aDueTimerEndsAHold() {
        InputPath path = congestedPathWithOneEntryInFlight();
        offer(path, input(101, 1));
        assertThat(path.doWork()).isFalse();

        mostAdvanced = new Progress(
                1, 1, 0, 0, 0, 0, logTime, 0, Settings.INITIAL, false, false, KeyUsage.NONE, 0, Versions.ANY);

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
                index, 1, 0, 0, 0, 0, logTime, 0, Settings.INITIAL, false, false, KeyUsage.NONE, 0, Versions.ANY);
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
    void aQuickCallsCheckpointIsInItsOwnEntry() {
        InputPath path = path();
        dueAfterWait = new Input.Checkpoint(1, 77);
        offer(path, input(1));

        path.drain();

        assertThat(underWay).hasSize(1);
        assertThat(InputBatchCodec.checkpoint(lastEntry)).isEqualTo(dueAfterWait);
    }

    @Test
    void aSlowCallsCheckpointGetsAnEntryWithoutAnotherInput() {
        InputPath path = path();
        offer(path, input(1));
        path.drain();
        assertThat(InputBatchCodec.checkpoint(lastEntry)).isEqualTo(Input.Checkpoint.NONE);

        due = new Input.Checkpoint(1, 77);
        assertThat(path.mayAppend()).isTrue();
        path.drain();

        assertThat(underWay).hasSize(2);
        assertThat(InputBatchCodec.decode(1, 1, lastEntry).inputs()).containsExactly(due);
    }

    @Test
    void aDecisionThatAnotherHasOvertakenIsRefused() {
        InputPath path = path();
        Input.Decision first = new Input.Decision(DecisionKind.UPHOLD, 5, 0);
        path.decide(first, 0);
        CompletableFuture<Appended> second = path.decide(new Input.Decision(DecisionKind.HALT, 5, 0), 0);

        path.drain();

        assertThat(InputBatchCodec.decision(lastEntry)).isEqualTo(first);
        assertThat(second).isCompletedWithValue(new Appended(Fate.REFUSED, 0));
    }

    /** One that has yet to undo what was cut off the log may be of a version that the group has never had. */
    @Test
    void onlyWhoHasExecutedTheWholeLogSaysWhichVersionRuns() {
        InputPath path = path();
        mostAdvanced = progress(lastIndex, 2);
        level = null;
        offer(path, input(1));
        assertThat(path.doWork()).as("no input comes before it").isFalse();

        path.activate(3, 0);
        assertThat(path.doWork()).as("the change waits").isFalse();

        level = progress(lastIndex, 1);
        assertThat(path.doWork()).isTrue();
        assertThat(versions()).containsExactly(new Input.Activate(1, 3));
    }

    /** Nor does anything come between the change and what has become of it, which does not wait for an input. */
    @Test
    void whatHasBecomeOfAChangeIsSaidNext() {
        InputPath path = path();
        level = progress(lastIndex, 1);
        offer(path, input(1));
        assertThat(path.doWork()).isTrue();
        path.activate(3, 0);
        assertThat(path.doWork()).isTrue();
        level = null;
        offer(path, input(2));
        assertThat(path.doWork()).isFalse();

        level = progress(lastIndex, 3);

        assertThat(path.doWork()).isTrue();
        assertThat(versions()).containsExactly(new Input.Running(3));
        offer(path, input(3));
        assertThat(path.doWork()).isTrue();
        assertThat(versions()).as("once is enough").isEmpty();
    }

    /** A timer executes by the rules of a version too. */
    @Test
    void noTimerFiresBeforeTheLogSaysWhichVersionRuns() {
        InputPath path = path();
        mostAdvanced =
                new Progress(lastIndex, 1, 0, 0, 0, 0, logTime, 0, Settings.INITIAL, false, false, KeyUsage.NONE, 0, 2);
        level = null;
        assertThat(path.doWork()).isFalse();

        level = mostAdvanced;

        assertThat(path.doWork()).isTrue();
        assertThat(InputBatchCodec.decode(1, 1, lastEntry).inputs())
                .startsWith(new Input.Running(2))
                .hasAtLeastOneElementOfType(Input.FireTimers.class);
    }

    @Test
    void theLimitsForKeysEnterTheLogJustAheadOfTheFirstKey() {
        keyLimits = new KeyLimits(1, 2, 3);
        InputPath path = path();
        offer(path, input(1, 0));
        assertThat(path.doWork()).isTrue();
        assertThat(InputBatchCodec.decode(1, 1, lastEntry).inputs())
                .doesNotHaveAnyElementsOfTypes(Input.ChangeKeyLimits.class);

        offer(path, input(2, 0).toBuilder().setIdempotencyKey("key").build());

        assertThat(path.doWork()).isTrue();
        assertThat(withoutCheckpoint()).hasSize(2).startsWith(new Input.ChangeKeyLimits(keyLimits));
    }

    @Test
    void theLimitsAtTheAppendDecideWhetherKeysKeepTheirText() {
        KeyLimits plain = new KeyLimits(1, 2, 3, 3, KeyFormat.COMPACT);
        List<String> keys = List.of("a", "", "b".repeat(255), "c", "d", "e", "f", "g", "h", "i", "");
        for (boolean recordsText : new boolean[] {false, true}) {
            keyLimits = recordsText ? plain : plain.recordingText();
            InputPath path = path();
            keys.forEach(key ->
                    offer(path, input(1, 3).toBuilder().setIdempotencyKey(key).build()));
            keyLimits = recordsText ? plain.recordingText() : plain;

            assertThat(path.doWork()).isTrue();

            List<Input.Submit> logged = InputBatchCodec.decode(1, 1, lastEntry).inputs().stream()
                    .filter(Input.Submit.class::isInstance)
                    .map(Input.Submit.class::cast)
                    .toList();
            assertThat(logged).zipSatisfy(keys, (submit, key) -> {
                assertThat(submit.keyText()).isEqualTo(recordsText ? key : "");
                assertThat(submit.key()).isEqualTo(key.isEmpty() ? null : RequestKey.of("", key));
                assertThat(submit.length()).isEqualTo(3);
            });
        }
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

        path.offer(Submits.requests(keyed, skipped), 2, owner, sink);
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

        assertThat(path.offer(Submits.requests(read), read.length, Owner.NONE, sink))
                .isEqualTo(16);
        assertThat(path.offer(new Input.KeepAlive(1, 1, Owner.NONE), null)).isFalse();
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
        while (path.offer(requests, read.length, Owner.NONE, sink) > 0) {
            assertThat((long) path.waiting() * INPUT_BYTES).isLessThanOrEqualTo(64L << 20);
        }

        path.doWork();

        assertThat(path.offer(requests, 1, Owner.NONE, sink)).isEqualTo(1);
    }

    @Test
    void theWaitingBytesAreASmallShareOfTheHeapButFitAnyInput() {
        NodeConfig.Limits limits = NodeConfig.Limits.DEFAULT;
        Submit[] read = new Submit[16];
        Arrays.fill(read, input(1));
        Requests requests = Submits.requests(read);
        Map<Long, Long> bytesByHeap = Map.of(64L << 20, 2L << 20, 1L, (long) limits.inputBytes());

        bytesByHeap.forEach((heapBytes, bytes) -> {
            InputQueue queue = new InputQueue(limits, heapBytes);
            while (queue.offer(requests, read.length, Owner.NONE, sink) > 0) {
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
        path.offer(Submits.requests(input(1, 1), input(2, 1)), 2, Owner.NONE, sink);
        path.offer(new Input.KeepAlive(3, 1, Owner.NONE), null);
        path.offer(new Input.OpenSession(2, 9), other);
        offer(path, input(3, 1));
        path.doWork();
        path.offer(Submits.requests(input(8, 1)), 1, Owner.NONE, other);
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

    @Test
    void anInputThatArrivesDuringAStepDoesNotPrecedeTheVersionMarker() {
        InputPath path = path();
        level = progress(lastIndex, 1);
        afterProgress = () -> {
            afterProgress = () -> {};
            offer(path, input(1, 1));
        };

        path.drain();
        path.drain();

        assertThat(underWay).hasSize(1);
        assertThat(versions()).containsExactly(new Input.Running(1));
    }

    private List<Input> withoutCheckpoint() {
        return InputBatchCodec.decode(1, 1, lastEntry).inputs().stream()
                .filter(input -> !(input instanceof Input.Checkpoint))
                .toList();
    }

    /** What the last entry says of versions. */
    private List<Input> versions() {
        return InputBatchCodec.decode(1, 1, lastEntry).inputs().stream()
                .filter(input -> input instanceof Input.Running || input instanceof Input.Activate)
                .toList();
    }

    private static Progress progress(long index, int version) {
        return new Progress(
                index, 1, 0, 0, 0, 0, Long.MAX_VALUE, 0, Settings.INITIAL, false, false, KeyUsage.NONE, 0, version);
    }

    private InputPath path() {
        ExecutionView view = new ExecutionView() {
            @Override
            public void onAppendEnded() {
                ended++;
            }

            @Override
            public Progress progress() {
                afterProgress.run();
                return mostAdvanced;
            }

            @Override
            public Input.Checkpoint dueCheckpoint(long term, long decisionIndex) {
                return due;
            }

            @Override
            public void onCheckpointAppended(CheckpointAt checkpoint) {}

            @Override
            public long decisionIndex() {
                return 0;
            }

            @Override
            public boolean canAwaitDecided() {
                return true;
            }

            @Override
            public boolean awaitDecided(long index, long timeoutNanos) {
                due = dueAfterWait;
                return true;
            }

            @Override
            public long lastIndex() {
                return lastIndex;
            }

            @Override
            public @Nullable Progress executedAll() {
                return level;
            }

            @Override
            public long releasableIndex() {
                return releasableIndex;
            }
        };
        created = new InputPath(
                limits,
                new LeaderInputs(Settings.INITIAL, () -> keyLimits, view, () -> logTime),
                this,
                view,
                () -> nanos,
                Refusal::getDefaultInstance,
                new MetricRegistry(),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                });
        return created;
    }

    private void offer(InputPath path, Submit request) {
        path.offer(Submits.requests(request), 1, Owner.NONE, sink);
    }

    private static Submit input(long number) {
        return input(number, INPUT_BYTES);
    }

    private static Submit input(long number, int bytes) {
        return Submit.newBuilder()
                .setClientId(1)
                .setSessionId(1)
                .setRequestNumber(number)
                .setInput(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}

package io.dsfm.ratis.node.request.input;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.replica.IdleSessions;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.network.gateway.RecordingSink;
import io.dsfm.ratis.network.gateway.Submits;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.raft.LogWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An input path whose log and instances the test plays. */
abstract class InputPathFixture implements LogWriter {

    static final int INPUT_BYTES = 64 << 10;

    final ArrayDeque<CompletableFuture<Appended>> underWay = new ArrayDeque<>();
    final RecordingSink sink = new RecordingSink();
    NodeConfig.Limits limits = NodeConfig.Limits.DEFAULT;
    boolean isLeader = true;
    boolean wasUrgent;
    Runnable afterProgress = () -> {};
    long underWayBytes;
    long lastIndex = 10;
    long releasableIndex = Long.MAX_VALUE;
    long term = 1;
    int ended;
    long logTime = 1;
    long nanos;
    KeyLimits keyLimits = KeyLimits.INITIAL;
    Input.Checkpoint due = Input.Checkpoint.NONE;
    /** What the instances decide while an append waits for them. */
    Input.Checkpoint dueAfterWait = Input.Checkpoint.NONE;

    InputPath created;
    byte[] lastEntry = {};
    Progress mostAdvanced = progress(Long.MAX_VALUE, Versions.ANY);

    @Nullable
    Progress level = progress(0, Versions.ANY);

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

    List<Input> withoutCheckpoint() {
        return InputBatchCodec.decode(1, 1, lastEntry).inputs().stream()
                .filter(input -> !(input instanceof Input.Checkpoint))
                .toList();
    }

    /** What the last entry says of versions. */
    List<Input> versions() {
        return InputBatchCodec.decode(1, 1, lastEntry).inputs().stream()
                .filter(input -> input instanceof Input.Running || input instanceof Input.Activate)
                .toList();
    }

    static Progress progress(long index, int version) {
        return progress(index, 0, version);
    }

    static Progress progress(long index, long sequence, int version) {
        return new Progress(
                index,
                1,
                sequence,
                0,
                0,
                0,
                Long.MAX_VALUE,
                0,
                Settings.INITIAL,
                0,
                0,
                false,
                false,
                false,
                KeyUsage.NONE,
                0,
                version,
                false,
                ExpiredIds.UNLOGGED,
                IdleSessions.NONE);
    }

    InputPath path() {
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

    void offer(InputPath path, Submit request) {
        path.offer(Submits.requests(request), 1, Owner.NONE, "", sink);
    }

    static Submit input(long number) {
        return input(number, INPUT_BYTES);
    }

    static Submit input(long number, int bytes) {
        return Submit.newBuilder()
                .setClientId(1)
                .setSessionId(1)
                .setRequestNumber(number)
                .setInput(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}

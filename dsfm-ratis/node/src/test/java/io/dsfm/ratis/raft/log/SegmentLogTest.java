package io.dsfm.ratis.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.raft.rpc.Stub;
import io.dsfm.ratis.raft.segment.RecordReader;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class SegmentLogTest {

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    private static final int PLENTY = 1 << 20;

    @TempDir
    private Path dataDirectory;

    @TempDir
    private Path root;

    private final Random random = new Random(SEED);
    private final RaftGroupMemberId member =
            RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.randomId());
    private final RaftProperties properties = new RaftProperties();
    private final Disk disk = new Disk();
    private RaftStorage storage;
    private Path directory;
    private SegmentLog log;

    @BeforeEach
    void format() throws IOException {
        storage = RaftStorage.newBuilder()
                .setDirectory(root.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        directory = storage.getStorageDir().getCurrentDir().toPath();
        open(-1);
    }

    @AfterEach
    void close() throws IOException {
        disk.permits.release(PLENTY);
        log.close();
        storage.close();
    }

    @Test
    void takesTurnsWithRatisThroughAppendsTruncationsPurgesSnapshotsAndRestarts() throws Exception {
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(4_096));
        restart(-1);
        TreeMap<Long, LogEntryProto> model = new TreeMap<>();
        long term = 1;
        long snapshot = -1;
        for (int step = 0; step < 300; step++) {
            long next = model.isEmpty() ? snapshot + 1 : model.lastKey() + 1;
            List<LogEntryProto> added = List.of();
            switch (random.nextInt(12)) {
                case 0, 1 -> added = entries(++term, random.nextLong(snapshot + 1, next + 1), 3, 100);
                case 2 -> {
                    snapshot = random.nextLong(snapshot, next);
                    log.updateSnapshotIndex(snapshot);
                    log.purge(snapshot);
                }
                case 3 -> {
                    snapshot = random.nextLong(snapshot, next + 10);
                    log.onSnapshotInstalled(snapshot);
                }
                case 4 -> log.closeSegment();
                case 5 -> {
                    model.put(next, entry(term, next, 1));
                    log.appendEntry(model.get(next)).get();
                    assertThat(log.getFlushIndex()).as("-Ddsfm.seed=%d", SEED).isEqualTo(next);
                    log.close();
                    try (RaftLog ratis = openWithRatis(snapshot)) {
                        assertHolds(ratis, List.copyOf(model.values()));
                        model.put(next + 1, entry(term + random.nextInt(2), next + 1, 100));
                        ratis.appendEntry(model.get(next + 1)).get();
                        term = ratis.getLastEntryTermIndex().getTerm();
                        stop(ratis);
                    }
                    restart(snapshot);
                }
                default -> added = entries(term, next, 1 + random.nextInt(20), random.nextInt(600));
            }
            if (!added.isEmpty()) {
                model.tailMap(added.get(0).getIndex()).clear();
                added.forEach(entry -> model.put(entry.getIndex(), entry));
                log.append(List.copyOf(model.tailMap(snapshot + 1).values())); // with duplicates
            }
            model.headMap(snapshot + 1).keySet().removeIf(index -> log.getTermIndex(index) == null);
            assertHolds(log, List.copyOf(model.values()));
        }
    }

    @Test
    void ratisReadsEntriesThatExceedTheWriteBuffer() throws Exception {
        List<LogEntryProto> all = new ArrayList<>(entries(1, 0, 3, 700_000));
        append(all);
        all.set(2, entry(2, 2, 0));
        append(all);
        log.close();

        try (RaftLog ratis = openWithRatis(-1)) {
            assertHolds(ratis, all);
            all.add(entry(2, 3, 5_000));
            ratis.appendEntry(all.get(3)).get();
            stop(ratis);
        }

        open(-1);
        assertHolds(log, all);
    }

    @Test
    void aReplacementIsNotDurableBecauseTheEntryThatItReplacedIs() throws Exception {
        append(entries(1, 0, 3, 10));
        disk.stall();
        log.append(entries(1, 3, 1, 10));
        assertThat(disk.flushes.take()).isEqualTo(3);

        log.append(entries(2, 1, 1, 10));
        assertThat(log.getFlushIndex()).isZero();
        disk.permits.release();

        assertThat(disk.flushes.take()).isEqualTo(1);
        assertThat(log.getFlushIndex()).isZero();
    }

    @Test
    void aBacklogStaysReadableAndIsFsyncedInLimitedBatches() throws Exception {
        List<LogEntryProto> all = new ArrayList<>(entries(1, 0, 2 * Segments.CACHED_ENTRIES_MAX, 100));
        disk.stall();
        CompletableFuture<Long> durable = log.append(all).get(0);
        assertHolds(log, all);
        assertThat(log.updateCommitIndex(all.size(), 1, false)).isFalse();

        disk.permits.release(PLENTY);
        assertThat(log.updateCommitIndex(durable.get(), 2, true)).isFalse();
        assertThat(log.updateCommitIndex(durable.get(), 1, true)).isTrue();
        assertThat(disk.flushes).hasSizeGreaterThanOrEqualTo(all.size() / SegmentFile.UNSYNCED_ENTRIES_MAX);
        all.add(entry(1, all.size(), 100));
        append(all);

        assertThat(log.get(0)).isNotSameAs(all.get(0));
        assertHolds(log, all);
    }

    @Test
    void entriesOnDiskLeaveTheHeapWithoutACommit() throws Exception {
        List<LogEntryProto> all = new ArrayList<>(entries(1, 0, 2 * Segments.CACHED_ENTRIES_MAX, 100));
        append(all);
        all.add(entry(1, all.size(), 100));
        append(all);

        assertThat(log.get(0)).isNotSameAs(all.get(0));

        List<LogEntryProto> replaced = new ArrayList<>(all.subList(0, 10));
        replaced.addAll(entries(2, 10, 2 * Segments.CACHED_ENTRIES_MAX, 90));
        append(replaced);
        replaced.add(entry(2, replaced.size(), 90));
        append(replaced);
        assertHolds(log, replaced);
    }

    @Test
    void aFullQueueBlocksAppendsButNotReads() throws Exception {
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(128 << 20));
        restart(-1);
        LogEntryProto large = entry(1, 0, 1 << 20);
        disk.stall();
        for (int index = 0; index < 64; index++) {
            log.appendInputs(large.toBuilder().setIndex(index).build());
        }
        FutureTask<Long> durable =
                new FutureTask<>(() -> log.append(entries(1, 64, 1, 10)).get(0).get());
        Thread appender = new Thread(durable);
        appender.start();
        Set<Thread.State> settled = Set.of(Thread.State.TIMED_WAITING, Thread.State.WAITING, Thread.State.TERMINATED);
        while (!settled.contains(appender.getState())) {
            Thread.onSpinWait();
        }

        assertThat(log.getNextIndex()).isEqualTo(64);
        assertThat(log.get(0)).isEqualTo(large);
        disk.permits.release(PLENTY);
        assertThat(durable.get()).isEqualTo(64);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotSupersedesQueuedWritesAndTruncations(boolean isRelaxed) throws Exception {
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, isRelaxed);
        restart(-1);
        disk.stall();
        CompletableFuture<Long> replaced = log.append(entries(1, 0, 5, 10)).get(0);
        CompletableFuture<Long> superseded = log.append(entries(2, 3, 5, 10)).get(0);
        log.onSnapshotInstalled(20);
        List<LogEntryProto> later = entries(3, 21, 2, 10);
        CompletableFuture<Long> durable = log.append(later).get(0);
        assertThat(log.getFlushIndex()).isEqualTo(20);

        disk.permits.release(PLENTY);
        CompletableFuture.allOf(replaced, superseded, durable).get();

        assertThat(log.getFlushIndex()).isEqualTo(22);
        restart(20);
        assertThat(log.getStartIndex()).isEqualTo(21);
        assertHolds(log, later);
    }

    /** A truncation leaves a renamed file untrimmed, and a roll leaves the next file without entries. */
    @ParameterizedTest
    @CsvSource({"2, -1", "4, -1", "2, 0", "4, 0", "4, 3", "4, 8", "4, 4096"})
    void bothLogsContinueAfterACrashDuringATruncationOrRoll(int keptIndex, int nextFileBytes) throws Exception {
        List<LogEntryProto> written = entries(1, 0, 5, 10);
        append(written);
        SegmentName first = SegmentName.open(directory, 0);
        byte[] untrimmed = Files.readAllBytes(first.path());
        byte[] header = Arrays.copyOf(untrimmed, RecordReader.HEADER.length());
        List<LogEntryProto> kept = new ArrayList<>(written.subList(0, keptIndex + 1));
        kept.add(entry(2, keptIndex + 1, 10));

        for (boolean isRatis : List.of(false, true)) {
            log.close();
            for (SegmentName name : SegmentName.in(directory)) {
                Files.delete(name.path());
            }
            Files.write(first.endingAt(keptIndex).path(), untrimmed);
            if (nextFileBytes >= 0) {
                Files.write(SegmentName.open(directory, keptIndex + 1).path(), Arrays.copyOf(header, nextFileBytes));
            }
            assertThat(SegmentSurvey.of(directory, -1)).isEqualTo(new SegmentSurvey(List.of(), null, keptIndex, 1));

            if (isRatis) {
                try (RaftLog ratis = openWithRatis(-1)) {
                    ratis.appendEntry(kept.get(keptIndex + 1)).get();
                    stop(ratis);
                }
            } else {
                open(-1);
                log.appendEntry(kept.get(keptIndex + 1)).get();
            }
            restart(-1);
            assertHolds(log, kept);
        }
    }

    @Test
    void aReadFollowsARenamedFile() throws Exception {
        SegmentPath file = new SegmentPath(SegmentName.open(root, 0));
        Files.write(file.path(), new byte[] {7});
        FutureTask<Void> renames = new FutureTask<>(() -> {
            for (int lastIndex = 0; lastIndex < 2_000; lastIndex++) {
                file.endAt(lastIndex);
            }
            return null;
        });
        new Thread(renames).start();

        while (!renames.isDone()) {
            assertThat(file.read(0, 1)).containsExactly(7);
        }
        renames.get();
    }

    @Test
    void onlySmallFlushesPreallocate() throws Exception {
        Path file = SegmentName.open(directory, 0).path();
        long bytes = 8;
        for (int i = 0; i < 60; i++) {
            LogEntryProto entry = entry(1, i, i < 30 ? 2 * SegmentWriter.LARGE_FLUSH_BYTES : 10);
            log.appendEntry(entry).get();
            bytes += SegmentWriter.recordBytes(entry);
            if (i == 29) {
                assertThat(file).hasSize(bytes);
            }
        }
        assertThat(Files.size(file)).isGreaterThan(bytes);
        log.close();
        assertThat(file).hasSize(bytes);
    }

    @Test
    void nothingBecomesDurableAfterAFailure() throws Exception {
        append(entries(1, 0, 1, 10));
        Files.createDirectory(SegmentName.open(directory, 1).path());

        assertThatThrownBy(() -> append(entries(2, 1, 1, 10))).hasMessageContaining("cannot write the log");
        assertThatThrownBy(() -> append(entries(3, 2, 1, 10))).hasMessageContaining("cannot write the log");

        assertThat(disk.failure).isDone();
        assertThat(log.getFlushIndex()).isZero();
    }

    @Test
    void anInterruptDoesNotFailARead() throws Exception {
        append(entries(1, 0, 1, 100));
        restart(-1);

        Thread.currentThread().interrupt();

        assertThat(log.get(0)).isNotNull();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void damageAfterTheStartFailsTheRead() throws Exception {
        append(entries(1, 0, 1, 100));
        restart(-1);
        Path file = SegmentName.open(directory, 0).path();
        byte[] bytes = Files.readAllBytes(file);
        bytes[50] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(() -> log.get(0)).hasMessageContaining(file.toString());
    }

    private static void assertHolds(RaftLog log, List<LogEntryProto> entries) throws IOException {
        TermIndex last = null;
        for (LogEntryProto entry : entries) {
            last = TermIndex.valueOf(entry);
            assertThat(log.get(entry.getIndex())).as("-Ddsfm.seed=%d", SEED).isEqualTo(entry);
            assertThat(log.getTermIndex(entry.getIndex())).isEqualTo(last).hasSameHashCodeAs(last);
        }
        assertThat(log.getLastEntryTermIndex()).as("-Ddsfm.seed=%d", SEED).isEqualTo(last);
    }

    private void append(List<LogEntryProto> entries) throws Exception {
        log.append(entries).get(0).get();
    }

    private List<LogEntryProto> entries(long term, long firstIndex, int count, int sizeBytes) {
        return LongStream.range(firstIndex, firstIndex + count)
                .mapToObj(index -> entry(term, index, sizeBytes))
                .toList();
    }

    private LogEntryProto entry(long term, long index, int sizeBytes) {
        byte[] data = new byte[sizeBytes];
        random.nextBytes(data);
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
    }

    private RaftLog openWithRatis(long snapshotIndex) throws IOException {
        RaftLog ratis = SegmentedRaftLog.newBuilder()
                .setMemberId(member)
                .setStorage(storage)
                .setProperties(properties)
                .build();
        ratis.open(snapshotIndex, entry -> {});
        return ratis;
    }

    /**
     * Stops the threads of Ratis's log before it is closed. Its {@code close} joins the eviction thread under a lock that this
     * thread may need, and the idle worker would take a second to notice.
     */
    private static void stop(RaftLog ratis) {
        assertThat(ratis).extracting("cacheEviction").isInstanceOfSatisfying(AwaitToRun.class, AwaitToRun::close);
        assertThat(ratis)
                .extracting("fileLogWorker.workerThreadExecutor")
                .isInstanceOfSatisfying(ExecutorService.class, ExecutorService::shutdownNow);
    }

    private void restart(long snapshotIndex) throws IOException {
        log.close();
        assertThat(SegmentSurvey.of(directory, snapshotIndex).damage()).isEmpty();
        open(snapshotIndex);
    }

    private void open(long snapshotIndex) throws IOException {
        DivisionInfo info = Stub.of(DivisionInfo.class, Map.of("getCurrentRole", args -> RaftPeerRole.FOLLOWER));
        RaftServer.Division division = Stub.of(
                RaftServer.Division.class,
                Map.of(
                        "getId", args -> member.getPeerId(),
                        "getMemberId", args -> member,
                        "getInfo", args -> info,
                        "getStateMachine", args -> disk));
        log = new SegmentLog(division, directory, LogFiles.in(dataDirectory), properties);
        log.updateSnapshotIndex(snapshotIndex);
        log.open(snapshotIndex, entry -> {});
    }

    /** Lets the worker make one flush per permit. */
    private static final class Disk extends BaseStateMachine {
        final Semaphore permits = new Semaphore(PLENTY);
        final BlockingQueue<Long> flushes = new LinkedBlockingQueue<>();
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();

        void stall() {
            permits.drainPermits();
            flushes.clear();
        }

        @Override
        public CompletableFuture<Void> flush(long lastIndex) {
            flushes.add(lastIndex);
            permits.acquireUninterruptibly();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
            failure.complete(cause);
        }
    }
}

package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.AppendGate;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.PeerListener;
import io.dsfm.ratis.raft.ReplicationDelay;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test's thread is that of the network; while a node campaigns, appends wait for the election to end. */
@Timeout(60)
final class RequestAdapterTest {

    private static final RaftGroupIdProto GROUP = RaftGroupIdProto.newBuilder()
            .setId(RaftGroupId.randomId().toByteString())
            .build();

    private final List<Long> appended = new CopyOnWriteArrayList<>();
    private final List<Thread> appending = new CopyOnWriteArrayList<>();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch electionEnded = new CountDownLatch(1);
    private final AtomicInteger divisionsAsked = new AtomicInteger();
    /** What is answered to appends. */
    private volatile CompletableFuture<AppendEntriesReplyProto> written =
            CompletableFuture.completedFuture(AppendEntriesReplyProto.getDefaultInstance());

    /** The newest entry on the disk. */
    private volatile long flushIndex;

    private volatile AppendEntriesRequestProto lastRequest = AppendEntriesRequestProto.getDefaultInstance();
    private volatile long logEnd;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile RaftPeerRole role = RaftPeerRole.CANDIDATE;
    private volatile LifeCycle.State lifeCycle = LifeCycle.State.RUNNING;
    private final RequestAdapter adapter = new RequestAdapter(
            server(),
            TestWiring.of(
                    Stub.of(PeerNetwork.class, Map.of()),
                    Stub.of(ElectionGuard.class, Map.of()),
                    new LeaderLease(1),
                    Stub.of(PeerListener.class, Map.of("onEntriesFrom", args -> null)),
                    ReplicationDelay.NONE,
                    new AppendGate().open()),
            timer,
            node -> {});

    @AfterEach
    void close() {
        electionEnded.countDown();
        adapter.close();
        timer.shutdownNow();
    }

    /** Ratis replies immediately that it has them: they came before the link was lost, say. */
    @Test
    void entriesThatAreInTheLogAlreadyAreConfirmedOnceTheDiskHasThem() throws Exception {
        follow();
        flushIndex = 4;
        logEnd = 10;
        written = CompletableFuture.completedFuture(confirmed(4));
        assertThat(append(1, 1)).isDone();
        written = CompletableFuture.completedFuture(confirmed(5));
        CompletableFuture<byte[]> fifth = append(2, 1);
        written = CompletableFuture.completedFuture(confirmed(6));
        CompletableFuture<byte[]> sixth = append(3, 1);
        assertThat(fifth).isNotDone();

        flushIndex = 5;

        assertThat(AppendEntriesReplyProto.parseFrom(fifth.get(30, TimeUnit.SECONDS)))
                .isEqualTo(confirmed(5));
        assertThat(sixth).isNotDone();
        flushIndex = 7;
        sixth.get(30, TimeUnit.SECONDS);
    }

    /** The leader is another one by then, or asks what the log has. */
    @Test
    void entriesThatAreCutOffBeforeTheDiskHasThemAreNotConfirmed() {
        follow();
        flushIndex = 4;
        logEnd = 21;
        written = CompletableFuture.completedFuture(confirmed(20));
        CompletableFuture<byte[]> answer = append(1, 1);

        logEnd = 17;

        assertThat(answer).failsWithin(30, TimeUnit.SECONDS);
    }

    /** No election is in progress. */
    private void follow() {
        electionEnded.countDown();
        role = RaftPeerRole.FOLLOWER;
    }

    private static AppendEntriesReplyProto confirmed(long matchIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(AppendResult.SUCCESS)
                .setMatchIndex(matchIndex)
                .build();
    }

    @Test
    void theNetworkDoesNotWaitForTheEndOfAnElection() throws Exception {
        CompletableFuture<byte[]> answer = append(1);
        assertThat(answer).isNotDone();

        electionEnded.countDown(); // by a vote that the network's thread brings
        answer.get(30, TimeUnit.SECONDS);
        assertThat(appended).containsExactly(1L);
    }

    @Test
    void whatComesWhileAnAppendWaitsStaysBehindIt() throws Exception {
        append(1);
        role = RaftPeerRole.FOLLOWER; // Ratis sets it before it waits
        CompletableFuture<byte[]> second = append(2);
        assertThat(appended).isEmpty();

        electionEnded.countDown();
        second.get(30, TimeUnit.SECONDS);
        assertThat(append(3)).isDone();

        assertThat(appended).containsExactly(1L, 2L, 3L);
        assertThat(appending.get(2)).isSameAs(Thread.currentThread());
    }

    @Test
    void aLeaderIsHandedOverAsACandidateIs() throws Exception {
        role = RaftPeerRole.LEADER;
        CompletableFuture<byte[]> answer = append(1);
        assertThat(answer).isNotDone();

        electionEnded.countDown();
        answer.get(30, TimeUnit.SECONDS);
        assertThat(appending).doesNotContain(Thread.currentThread());
    }

    @Test
    void aFollowerAppendsInTheNetworksThreadAndAsksForItsDivisionOnce() {
        follow();

        assertThat(append(1)).isDone();
        assertThat(append(2)).isDone();
        assertThat(appending).containsOnly(Thread.currentThread());
        assertThat(divisionsAsked).hasValue(1);
    }

    /** Ratis has the thread wait that appends when too many entries wait for the disk. */
    @Test
    void theNetworkDoesNotWaitForADiskThatDoesNotKeepUp() throws Exception {
        follow();
        written = new CompletableFuture<>();
        for (int i = 0; i < 2; i++) {
            append(i, 6_000);
        }
        assertThat(appending).containsOnly(Thread.currentThread()).hasSize(2);

        append(2, 6_000);
        while (appending.size() < 3) {
            Thread.onSpinWait();
        }
        assertThat(appending.get(2)).isNotSameAs(Thread.currentThread());

        written.complete(AppendEntriesReplyProto.getDefaultInstance());
        while (appending.get(appending.size() - 1) != Thread.currentThread()) {
            append(3, 6_000); // the thread that appended may not be done
        }
        assertThat(appended).startsWith(0L, 1L, 2L, 3L);
    }

    @Test
    void theNetworkDoesNotWaitUntilASnapshotIsLoaded() throws Exception {
        role = RaftPeerRole.FOLLOWER;
        InstallSnapshotRequestProto chunk = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRaftGroupId(GROUP))
                .build();
        CompletableFuture<byte[]> installed =
                adapter.onAsk("leader", PeerMessage.INSTALL_SNAPSHOT, chunk.toByteArray()); // waits as an election does
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(append(1)).isNotDone();

        electionEnded.countDown();

        installed.get(30, TimeUnit.SECONDS);
        while (appending.isEmpty()) {
            Thread.onSpinWait();
        }
        assertThat(appending.get(0)).isNotSameAs(Thread.currentThread());
    }

    @Test
    void noMoreIsKeptThanMayWaitAndWhatIsRefusedDoesNotCount() throws Exception {
        CompletableFuture<byte[]> last = append(1);
        for (int waiting = 2; waiting <= 8_192; waiting++) {
            last = append(waiting);
        }
        assertThat(append(8_193))
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .withMessageContaining("appends=8192");

        electionEnded.countDown();
        last.get(30, TimeUnit.SECONDS);
        role = RaftPeerRole.FOLLOWER;
        assertThat(append(8_194)).isDone();
        assertThat(appending.get(8_192)).isSameAs(Thread.currentThread());
    }

    @Test
    void whatWaitsWhenItIsClosedIsRefusedAndNoThreadIsLeft() throws Exception {
        append(1);
        CompletableFuture<byte[]> second = append(2);
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
        lifeCycle = LifeCycle.State.CLOSING;
        adapter.close();
        assertThat(append(3)).isCompletedExceptionally();

        electionEnded.countDown(); // Ratis ends it when it is closed
        assertThat(second)
                .failsWithin(30, TimeUnit.SECONDS)
                .withThrowableThat()
                .withMessageContaining("is shutting down");
        assertThat(appended).containsExactly(1L);
        appending.get(0).join(30_000);
        assertThat(appending.get(0).isAlive()).isFalse();
    }

    @Test
    void aQuestionForAReadIndexIsNotAnswered() {
        assertThat(adapter.onAsk("other", PeerMessage.READ_INDEX, new byte[0]))
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .withMessageContaining("unsupported request: READ_INDEX");
    }

    @Test
    void entriesOutliveTheNetworksBuffer() throws Exception {
        follow();
        AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRaftGroupId(GROUP))
                .addEntries(LogEntryProto.newBuilder()
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("inputs"))))
                .build();
        int sizeBytes = request.getSerializedSize();
        for (ByteBuffer frame : List.of(ByteBuffer.allocateDirect(sizeBytes), ByteBuffer.allocate(sizeBytes))) {
            new ProtobufBody(request).writeTo(frame.duplicate());

            assertThat(adapter.onAsk("leader", PeerMessage.APPEND_ENTRIES, frame))
                    .isCompleted();
            frame.clear().put(new byte[sizeBytes]);

            assertThat(lastRequest).isEqualTo(request);
        }
    }

    private CompletableFuture<byte[]> append(long callId) {
        return append(callId, 0);
    }

    private CompletableFuture<byte[]> append(long callId, int entries) {

        AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder()
                .addAllEntries(Collections.nCopies(entries, LogEntryProto.getDefaultInstance()))
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder().setRaftGroupId(GROUP).setCallId(callId))
                .build();
        return adapter.onAsk("leader", PeerMessage.APPEND_ENTRIES, request.toByteArray());
    }

    private RaftServer server() {
        DivisionInfo info = Stub.of(DivisionInfo.class, Map.of("getCurrentRole", args -> role));
        RaftLog log = Stub.of(
                RaftLog.class,
                Map.of(
                        "getLastCommittedIndex",
                        args -> RaftLog.INVALID_LOG_INDEX,
                        "getFlushIndex",
                        args -> flushIndex,
                        "getNextIndex",
                        args -> logEnd,
                        "getTermIndex",
                        args -> TermIndex.valueOf(0, (long) args[0])));
        RaftConfiguration members = Stub.of(RaftConfiguration.class, Map.of("getLogEntryIndex", args -> -1L));
        RaftServer.Division division = Stub.of(
                RaftServer.Division.class,
                Map.of("getInfo", args -> info, "getRaftLog", args -> log, "getRaftConf", args -> members));
        return Stub.of(
                RaftServer.class,
                Map.of(
                        "getLifeCycleState",
                        args -> lifeCycle,
                        "getGroupIds",
                        args -> List.of(),
                        "getDivision",
                        args -> {
                            divisionsAsked.incrementAndGet();
                            return division;
                        },
                        "installSnapshot",
                        args -> {
                            begun.countDown();
                            electionEnded.await();
                            return InstallSnapshotReplyProto.getDefaultInstance();
                        },
                        "appendEntries",
                        args -> stepDown(),
                        "appendEntriesAsync",
                        args -> onAppend((AppendEntriesRequestProto) args[0])));
    }

    private AppendEntriesReplyProto stepDown() throws InterruptedException {
        begun.countDown();
        electionEnded.await();
        role = RaftPeerRole.FOLLOWER;
        return AppendEntriesReplyProto.getDefaultInstance();
    }

    private CompletableFuture<AppendEntriesReplyProto> onAppend(AppendEntriesRequestProto request)
            throws InterruptedException {
        begun.countDown();
        if (!electionEnded.await(30, TimeUnit.SECONDS)) {
            throw new AssertionError("the thread that would end the election waits for its end");
        }
        appended.add(request.getServerRequest().getCallId());
        appending.add(Thread.currentThread());
        lastRequest = request;
        return written;
    }
}

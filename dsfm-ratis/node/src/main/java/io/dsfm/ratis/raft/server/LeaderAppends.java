package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.raft.LogWriter.Appended;
import io.dsfm.ratis.raft.LogWriter.Fate;
import io.dsfm.ratis.raft.log.SegmentLog;
import io.dsfm.ratis.raft.rpc.RatisState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends a leader's entries to the log, with the same checks and under the same monitor as a client's request. Such a
 * request would also pass through Ratis's retry cache and its table of pending requests. DSFM needs neither, because it has its
 * own sessions and limits.
 *
 * <p>Threading: any thread. Outcomes complete outside this object's lock.
 */
final class LeaderAppends {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderAppends.class);
    private static final Appended REFUSED = new Appended(Fate.REFUSED, 0);
    private static final Appended UNKNOWN = new Appended(Fate.UNKNOWN, 0);

    private record Pending(long term, long index, CompletableFuture<Appended> outcome) {}

    /** In log order. Guarded by this. */
    private final Queue<Pending> pending = new ArrayDeque<>();

    // Reused under the division's monitor.
    private final StateMachineLogEntryProto.Builder body = StateMachineLogEntryProto.newBuilder();
    private final LogEntryProto.Builder next = LogEntryProto.newBuilder();

    /** Each entry carries {@code clientId}, and the group id is derived from that of the first. */
    LeaderAppends(ClientId clientId) {
        body.setClientId(clientId.toByteString());
    }

    /** Appends an entry, and starts its replication. */
    CompletableFuture<Appended> append(RaftServer.Division division, byte[] inputs) {
        try {
            Appended early = refusal(division); // without the monitor, which a follower may hold for long
            if (early != null) {
                return CompletableFuture.completedFuture(early);
            }

            CompletableFuture<Appended> outcome = appendIfLeader(division, inputs);
            RatisState.notifyAppenders(division);
            return outcome;
        } catch (IOException | RuntimeException e) {
            if (division.getInfo().isAlive()) {
                LOG.warn("failed to append an entry: {}", e.toString());
            }
            return CompletableFuture.completedFuture(UNKNOWN);
        }
    }

    /** A leader commits and steps down under the monitor, so neither can precede the entry's registration. */
    private CompletableFuture<Appended> appendIfLeader(RaftServer.Division division, byte[] inputs) throws IOException {
        synchronized (division) {
            Appended refusal = refusal(division);
            if (refusal != null) {
                return CompletableFuture.completedFuture(refusal);
            }
            long term = division.getInfo().getCurrentTerm();
            SegmentLog log = (SegmentLog) division.getRaftLog();
            long index = log.getNextIndex();
            // Earlier versions keep a retry cache, for which each entry needs a call id of its own.
            body.setCallId(body.getCallId() + 1).setLogData(UnsafeByteOperations.unsafeWrap(inputs));
            log.appendInputs(next.setTerm(term)
                    .setIndex(index)
                    .setStateMachineLogEntry(body)
                    .build());
            return register(division, term, index);
        }
    }

    /** The outcome if this node may not append now, otherwise null. */
    private static @Nullable Appended refusal(RaftServer.Division division) throws IOException {
        DivisionInfo info = division.getInfo();
        if (info.getLifeCycleState() != LifeCycle.State.RUNNING || !info.isLeader()) {
            return UNKNOWN;
        }
        return info.isLeaderReady() && !RatisState.isTransferring(division) ? null : REFUSED;
    }

    private synchronized CompletableFuture<Appended> register(RaftServer.Division division, long term, long index) {
        if (!division.getInfo().isAlive()) { // a shutdown ends the leadership without the monitor
            return CompletableFuture.completedFuture(UNKNOWN);
        }
        Pending entry = new Pending(term, index, new CompletableFuture<>());
        pending.add(entry);
        return entry.outcome();
    }

    /** An entry with inputs has been applied. Called in log order. */
    void onApplied(long term, long index) {
        Pending entry = poll(index);
        if (entry != null) {
            boolean isSame = entry.term() == term && entry.index() == index;
            entry.outcome().complete(isSame ? new Appended(Fate.COMMITTED, index) : UNKNOWN);
        }
    }

    void onSteppedDown() {
        for (Pending entry = poll(Long.MAX_VALUE); entry != null; entry = poll(Long.MAX_VALUE)) {
            entry.outcome().complete(UNKNOWN);
        }
    }

    private synchronized @Nullable Pending poll(long throughIndex) {
        Pending first = pending.peek();
        return first != null && first.index() <= throughIndex ? pending.poll() : null;
    }
}

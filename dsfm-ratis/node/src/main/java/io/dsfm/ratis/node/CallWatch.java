package io.dsfm.ratis.node;

import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.node.group.coordination.LimitProtocol;
import io.dsfm.ratis.node.group.coordination.PoisonProtocol;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.instance.StallWatch;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.LimitAgent;
import io.dsfm.ratis.node.release.ResultTraces;
import io.dsfm.ratis.node.release.SkipAgent;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Assembles and drives the components that keep a call from stopping the group. They watch each instance's calls, vote on
 * those that exceed a limit, and tell the other nodes which calls they must not execute.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread.
 */
final class CallWatch {

    private final SkipAgent skips;
    private final PoisonProtocol poison;
    private final LimitProtocol votes;
    private final Execution execution;
    private final LastCalls lastCalls;
    private final List<StallWatch> stallWatches;
    private final LimitAgent limits;
    private final BooleanSupplier isCaughtUp;
    private final Supplier<List<String>> others;

    CallWatch(StoredState stored, PeerNetwork network, SnapshotStore store, Execution execution, PeerParts peers) {
        this.execution = execution;
        lastCalls = stored.lastCalls();
        isCaughtUp = peers.catchUp::isCaughtUp;
        others = peers.changes::othersAndNewcomer;
        stallWatches = execution.instances().stream()
                .map(instance ->
                        new StallWatch(instance, stored.config().arbiter().stall()))
                .toList();
        ResultTraces traces = new ResultTraces(execution, lastCalls, store::latestIndex, stored.recovery()::watermark);
        skips = new SkipAgent(execution, stored.raft().path(), stored.skips(), traces, stored.slowCalls());
        poison = new PoisonProtocol(
                network,
                execution,
                skips,
                stored.join()::isParticipating,
                () -> stored.members().list().isObserver(stored.config().node()));
        votes = new LimitProtocol(
                peers.sender, stored.members(), network, execution.feed(), stored.join()::isParticipating);
        limits = new LimitAgent(stallWatches, stored.slowCalls(), traces, skips, votes);
        banFatalQueries();
    }

    private void banFatalQueries() {
        for (LastCalls.Crash crash : lastCalls.crashes()) {
            boolean isToBlame = crash.isSuspect() || crash.isRepeated();
            if (crash.call().kind() == MachineCall.Kind.QUERY && isToBlame) {
                execution.release().queryBans().onCrashed(crash.call().position());
            }
        }
    }

    void tick() {
        if (!execution.isRestoring()) { // until then, the snapshot is unverified and no instance is trusted
            stallWatches.forEach(watch -> watch.tick(System.nanoTime()));
        }
        poison.tick(others.get());
        if (execution.feed().isOpen() && isCaughtUp.getAsBoolean()) {
            lastCalls.onCaughtUp(execution.feed().lastIndex());
        }
        votes.tick();
        limits.tick();
    }

    /** Whether this node runs a service, and is working towards the entry at this index. */
    boolean mayYetFail(long index) {
        boolean isService = !execution.mostAdvanced().provider().callTimeLimit().isZero();
        return isService
                && execution.isFit()
                && execution.executedOfLog() < Math.min(index, execution.feed().lastIndex());
    }

    SkipAgent skips() {
        return skips;
    }

    /** Answers another node's question about a slow call. */
    CompletableFuture<byte[]> onQuestion(byte[] body) {
        return LimitProtocol.onRequest(body, limits);
    }

    /** Takes another node's notice of the calls that must not be executed. */
    CompletableFuture<byte[]> onNotice(String from, byte[] body) {
        return poison.onRequest(from, body);
    }

    /** Stores the group's skips. Call it before the first entry is accepted. */
    void onJoined() {
        poison.onJoined();
    }

    void onLinkUp(String node) {
        votes.onLinkUp(node);
        poison.send(node);
    }

    void onLinkDown(String node) {
        poison.onLinkDown(node);
    }

    /** Call before the leadership is transferred, so that a query which has caused the shutdown does not follow it. */
    void onShutdown() {
        stallWatches.forEach(StallWatch::onShutdown);
        poison.tick(others.get());
    }

    void close() throws InterruptedException {
        limits.close();
        skips.close();
    }
}

package io.dsfm.ratis.node;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.node.group.coordination.CallProtocol;
import io.dsfm.ratis.node.group.coordination.DisputeProtocol;
import io.dsfm.ratis.node.group.coordination.PoisonProtocol;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.instance.StallWatch;
import io.dsfm.ratis.node.release.CallStandings;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FinalEntries;
import io.dsfm.ratis.node.release.SkipStore;
import io.dsfm.ratis.node.request.SkipRequests;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.LogReader;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles and drives the components that keep a call from stopping the group. They watch each instance's calls, ask the
 * leader to fail those that exceed a limit, and tell the other nodes which calls they must not execute.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread.
 */
final class CallWatch {

    private final SkipStore skips;
    private final PoisonProtocol poison;
    private final CallProtocol decisions;
    private final SkipRequests requests;
    private final Execution execution;
    private final LastCalls lastCalls;
    private final List<StallWatch> stallWatches;
    private final LongSupplier leaderTerm;
    private final Supplier<List<String>> others;
    private volatile Supplier<@Nullable String> whyNoDecisions = () -> null;
    private volatile BooleanSupplier mayLiftLimit = () -> false;

    CallWatch(
            StoredState stored,
            PeerNetwork network,
            LogReader log,
            Leadership leadership,
            PeerParts peers,
            DisputeProtocol.DecisionLog decisionLog) {
        execution = leadership.execution();
        lastCalls = stored.lastCalls();
        leaderTerm = peers.sender::leaderTerm;
        others = peers.changes::othersAndNewcomer;
        stallWatches = execution.instances().stream()
                .map(instance ->
                        new StallWatch(instance, stored.config().arbiter().stall()))
                .toList();
        skips = new SkipStore(execution.feed(), log, stored.raft().path(), stored.skips());
        poison = new PoisonProtocol(
                network,
                execution,
                skips,
                stored.join()::isParticipating,
                () -> stored.members().list().isObserver(stored.config().node()));
        CallStandings standings = new CallStandings(
                execution,
                stallWatches,
                stored.earlierVotes(),
                lastCalls.earlierFinished(),
                stored.recovery()::watermark,
                stored.config().limits().outputBytes(),
                () -> mayLiftLimit.getAsBoolean());
        decisions = new CallProtocol(leadership, network, standings, decisionLog);
        requests = new SkipRequests(standings, decisions::propose, () -> whyNoDecisions.get());
        banFatalQueries();
    }

    private void banFatalQueries() {
        for (LastCalls.Crash crash : lastCalls.crashes()) {
            boolean isToBlame = crash.isSuspect() || crash.isRepeated();
            if (crash.call().kind() == MachineCall.Kind.QUERY && isToBlame) {
                execution.queries().bans().onCrashed(crash.call().position());
            }
        }
    }

    void tick() {
        if (!execution.isRestoring()) { // until then, the snapshot is unverified and no instance is trusted
            stallWatches.forEach(watch -> watch.tick(System.nanoTime()));
        }
        poison.tick(others.get());
        if (execution.feed().isOpen()) {
            requests.tick();
            decisions.tick(leaderTerm.getAsLong());
        }
    }

    /** Sets what tells whether all members can read a decision, and one that lifts the output limit. Call it before the first tick. */
    void connect(Supplier<@Nullable String> unsupported, BooleanSupplier supportsLifting) {
        mayLiftLimit = supportsLifting;
        whyNoDecisions = unsupported;
    }

    /** Returns why the group cannot decide about the call in which this node is stuck, or null. */
    @Nullable
    String whyUndecided() {
        String unsupported = execution.stuckCall() == null ? null : whyNoDecisions.get();
        return unsupported == null ? null : "the call waits for the end of the upgrade, because " + unsupported;
    }

    SkipRequests skipRequests() {
        return requests;
    }

    /** Whether this node runs a service, and expects the final results up to this index. Only a leader writes a checkpoint. */
    boolean mayYetFail(long index, boolean hasLeader) {
        long executedIndex = execution.executedOfLog();
        long reachedIndex = hasLeader ? new FinalEntries(execution).archivableThrough(executedIndex) : executedIndex;
        boolean isService = !execution.mostAdvanced().provider().callTimeLimit().isZero();
        return isService
                && execution.isFit()
                && reachedIndex < Math.min(index, execution.feed().lastIndex());
    }

    SkipStore skips() {
        return skips;
    }

    CallProtocol decisions() {
        return decisions;
    }

    PoisonProtocol poison() {
        return poison;
    }

    /** Stores the group's skips. Call it before the first entry is accepted. */
    void onJoined() {
        poison.onJoined();
    }

    void onLinkUp(String node) {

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

    void close() {
        skips.close();
    }
}

package io.dsfm.ratis.node;

import io.dsfm.ratis.config.Idempotency;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.request.ClientNames;
import io.dsfm.ratis.node.request.DecisionRequests;
import io.dsfm.ratis.node.request.GroupFeatures;
import io.dsfm.ratis.node.request.LogCompatibility;
import io.dsfm.ratis.node.request.UsedFeatures;
import io.dsfm.ratis.node.request.input.ExecutionView;
import io.dsfm.ratis.node.request.input.InputPath;
import io.dsfm.ratis.node.request.input.LeaderInputs;
import io.dsfm.ratis.node.request.input.LogClock;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.LogWriter;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.thread.Fatal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The leader's way from a request to a log entry, and the checks of what the other members can read.
 *
 * <p>Threading: any thread.
 */
final class RequestParts {

    private final NodeConfig config;
    private final LogClock clock;
    private final GroupFeatures features;
    private final InputPath inputPath;
    private final LogCompatibility compatibility;
    private final ClientNames names;

    RequestParts(
            StoredState stored,
            Surroundings surroundings,
            StorageParts storage,
            Execution execution,
            GroupParts group,
            InstalledBuilds builds,
            CallerPolicy callers,
            NodeMetrics metrics,
            Fatal fatal) {
        config = stored.config();
        RatisReplica log = storage.log();
        JoinCoordinator join = group.join();
        PeerNetwork network = surroundings.network();
        ExecutionView view = ExecutionView.of(
                execution,
                ReleaseRules.level(config),
                ReleasePolicy.parse(config.arbiter().policy()));
        clock = new LogClock(
                surroundings.epochNanos(),
                System::nanoTime,
                () -> view.progress().timestampNanos());
        UsedFeatures usedFeatures = new UsedFeatures(
                log::term,
                group.calls().skips()::stored,
                () -> view.progress().keys(),
                () -> builds.jars().lastIndex() > 0 || view.progress().hasSeenCaller(),
                join::excludesLegacyNodes,
                () -> view.progress().hasOwners(),
                new AtomicBoolean(),
                () -> execution.feed().decisions().lastIndex() > 0,
                () -> view.progress().hasAudiences(),
                () -> view.progress().hasDowntime(),
                () -> view.progress().outputBytes() > 0
                        || execution.feed().skips().hasLifted(),
                () -> view.progress().expiredIds() != ExpiredIds.UNLOGGED);
        features = new GroupFeatures(
                stored.directory(),
                group.peers().fileWriter,
                network,
                group.changes()::othersAndNewcomer,
                usedFeatures);
        LeaderInputs leaderInputs = new LeaderInputs(
                ExecutionParts.settings(config), () -> keyLimits(view.progress().keys()), view, clock::now);
        leaderInputs.logOutputLimit(
                config.limits().outputBytes(), features::supportsLoggedLimits, features::usesLoggedLimits);
        leaderInputs.logExpiredIds(config.sessions().forgetsExpiredIds(), features::supportsExpiredIds);
        names = new ClientNames(callers, log, view, stored.inheritedCallers()::areAnonymous, features::mayImplyCallers);
        leaderInputs.markCallers(names::mark);
        inputPath = new InputPath(
                config.limits(),
                leaderInputs,
                log,
                view,
                System::nanoTime,
                group.leadership()::refusal,
                metrics,
                fatal);
        inputPath.pauseTimersWhile(() -> group.peers().roomNotices.mustTimersWait()
                || execution.release().problem() != null);
        inputPath.inlineCheckpointsWhile(features::supportsInlineCheckpoints);
        inputPath.allowForSyncs(() ->
                Math.max(storage.disk().syncMillis(), group.peers().followers.slowestSyncMillis()));
        inputPath.recordDowntime(
                features::supportsDowntime,
                () -> group.leadership().acceptsRequests()
                        && group.peers().roomNotices.shortage() == null
                        && !storage.disk().isBlocked());
        group.disputes().connect(this::decide);
        group.calls().connect(features::whyNoDecisions, features::supportsLoggedLimits);
        compatibility = new LogCompatibility(
                join::excludesLegacyNodes,
                () -> group.members().others(config.node()),
                network::featureLevel,
                () -> view.progress().hasOwners(),
                // A node that has a snapshot never applies the first entry.
                () -> join.identity() == JoinState.NO_IDENTITY
                        && storage.store().latest() == null);
    }

    /**
     * Writes a decision to the log, unless another follows the one at {@code afterIndex}.
     *
     * @return its index once it is committed, or a {@link RefusedException}
     */
    CompletableFuture<Long> decide(Input.Decision decision, long afterIndex) {
        return decide(decision, afterIndex, Long.MAX_VALUE);
    }

    /** See {@link DecisionRequests.Log}. */
    CompletableFuture<Long> decide(Input.Decision decision, long afterIndex, long throughSequence) {
        String unsupported = features.whyNoDecisions();
        if (unsupported != null) {
            return CompletableFuture.failedFuture(new RefusedException(RefusalReason.FAILED, unsupported));
        }
        return inputPath
                .decide(decision, afterIndex, throughSequence)
                .thenCompose(appended -> appended.fate() == LogWriter.Fate.COMMITTED
                        ? CompletableFuture.completedFuture(appended.index())
                        : CompletableFuture.failedFuture(new RefusedException(
                                RefusalReason.FAILED,
                                "the leader or the dispute has changed; check with 'dsfm dispute'")));
    }

    LogClock clock() {
        return clock;
    }

    InputPath inputPath() {
        return inputPath;
    }

    GroupFeatures features() {
        return features;
    }

    ClientNames names() {
        return names;
    }

    LogCompatibility compatibility() {
        return compatibility;
    }

    /** The feature level that this node's data requires of its peers. Takes no lock. */
    FeatureRequirement requirement() {
        return features.requirement(compatibility.others());
    }

    /** A key may be repeated until its retention ends, and that response must then last as long as a session. */
    void expireReplies() {
        Duration age =
                config.sessions().timeout().plus(config.sessions().idempotency().retention());
        Input input = features.supportsReplyExpiry() ? new Input.ExpireReplies(age.toNanos()) : Input.KeepAlive.NO_OP;
        inputPath.offer(input, null);
        inputPath.signal();
    }

    private KeyLimits keyLimits(KeyUsage usage) {
        Idempotency keys = config.sessions().idempotency();
        KeyLimits limits = new KeyLimits(
                keys.minRetention().toNanos(),
                keys.retention().toNanos(),
                keys.maxBytes(),
                keys.softMaxBytes(),
                KeyFormat.COMPACT);
        if (usage.limits().recordsText()) {
            return limits.recordingText();
        }
        KeyLimits older = limits.forOlderMembers();
        // An upgraded group keeps the older format while it suffices, so that the upgrade can be rolled back.
        if (usage.hasRoomUnder(older) || !features.supportsCompactKeys()) {
            return older;
        }
        // For the same reason, the text of keys starts only with the first key, or with a change of the settings.
        boolean isUnchanged = usage.isUsed()
                && (usage.limits().equals(limits) || usage.limits().equals(older));
        return isUnchanged || !features.supportsKeyText() ? limits : limits.recordingText();
    }
}

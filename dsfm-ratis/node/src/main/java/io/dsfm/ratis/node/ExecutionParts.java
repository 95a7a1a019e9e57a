package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.instance.DigestSchedule;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.LeadLimit;
import io.dsfm.ratis.node.instance.SlowDigestWarning;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.FlushDelay;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.node.query.QueryRunner;
import io.dsfm.ratis.node.release.DivergenceAlarm;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.node.release.ReleaseRules;
import io.dsfm.ratis.node.release.ResultPublisher;
import io.dsfm.ratis.node.release.StateRecheck;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionArchive;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.support.thread.Fatal;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The instances, the release of their results, and the result stream.
 *
 * @param lease the leader lease, on which the release rules depend
 */
record ExecutionParts(
        Execution execution, ReleaseRules rules, LeaderLease lease, DigestSchedule digests, StateRecheck recheck) {

    /** Creates the components without starting them. */
    static ExecutionParts create(
            StoredState stored,
            StorageParts storage,
            InstalledBuilds builds,
            VersionArchive archive,
            NodeMetrics metrics,
            Fatal fatal)
            throws ConfigException {
        NodeConfig config = stored.config();
        LeaderLease lease = new LeaderLease(config.members().size() - 1);
        ReleaseRules rules = releaseRules(config, stored.members(), lease);
        DigestSchedule digests =
                new DigestSchedule(builds.instances(), System::nanoTime, new SlowDigestWarning(config));
        EntryFeed feed = new EntryFeed(builds.instances() + 1, storage.log().reader()); // + 1: the release agent
        List<Instance> instances = InstanceFactory.create(
                config, builds, storage.store(), feed, stored.earlierVotes(), stored.lastCalls(), digests, fatal);
        DivergenceAlarm alarm = new DivergenceAlarm(
                config.node(),
                instances.size(),
                ordinal -> instances.get(ordinal).profile().label());
        alarm.suspect(archive::changedJar);
        StreamAgent stream = new StreamAgent(
                config.stream(),
                StoredState.resultsDirectory(stored.directory()),
                stored.resultFormat(),
                System::nanoTime);
        stream.setAsideWith(stored.raft().damagedFiles()::keepCopy);
        stream.doubtHistoryWhile(() -> Eras.followsLostHistory(storage.log().term()));
        ResultPublisher publisher = new ResultPublisher(stream, settings(config));
        publisher.register(metrics);
        // At committed, no result relies on an acknowledgement, so the release thread need not wait for the disk.
        Consumer<EntryId> acknowledge =
                ReleaseRules.level(config) == ReleaseLevel.COMMITTED ? entry -> {} : stored.recovery()::acknowledge;
        ReleaseAgent release =
                new ReleaseAgent(instances, feed, rules, alarm, publisher, System::nanoTime, acknowledge, fatal);
        digests.leadsWhile(release::isLeader);
        long snapshotIndex = RaftStarter.newestSnapshot(config, stored.directory());
        StateRecheck recheck = new StateRecheck(stored.directory(), snapshotIndex, feed, instances, digests);
        release.states().recheckWith(recheck);
        QueryRunner queries = new QueryRunner(instances, feed, release.cycle(), rules.arbiter(), System::nanoTime);
        LeadLimit leadLimit = new LeadLimit(
                instances,
                config.limits().queuedInputs(),
                ReleasePolicy.instancesNeeded(
                        ReleasePolicy.parse(config.arbiter().policy())),
                release::decidedPosition,
                release::onFarBehind);
        boolean isCommitted = rules.level() == ReleaseLevel.COMMITTED;
        FlushDelay flushes =
                isCommitted ? FlushDelay.NONE : new FlushDelay(config.timeouts().flushPause());
        Execution execution =
                new Execution(instances, feed, release, queries, alarm, stream, leadLimit, flushes, isCommitted);
        return new ExecutionParts(execution, rules, lease, digests, recheck);
    }

    /**
     * Lets the instances take slow digests in turns, while one of them can be spared and {@code hasOtherVoters} holds. An instance that
     * fell behind by {@code limits.queued-inputs} would be quarantined, and lose its vote.
     */
    void allowDigestTurns(NodeConfig config, BooleanSupplier hasOtherVoters) {
        List<Instance> instances = execution.instances();
        int needed = ReleasePolicy.instancesNeeded(
                ReleasePolicy.parse(config.arbiter().policy()));
        digests.limitTurns(() -> {
            boolean hasSpare = instances.size() > needed && instances.stream().allMatch(Instance::isTrusted);
            return hasSpare && hasOtherVoters.getAsBoolean() ? config.limits().queuedInputs() / 2 : 0;
        });
    }

    private static ReleaseRules releaseRules(NodeConfig config, Members members, LeaderLease lease) {
        // An instance's lead over another consists of queued inputs, the entries being executed, and queued outcomes.
        // An entry may come from any leader, so assume the largest that a configuration allows.
        int entryOutcomes = NodeConfig.Limits.ENTRY_INPUTS_MAX + 3 + Instance.TIMERS_FIRED_MAX;
        int leadMax = config.limits().queuedInputs() + 2 * entryOutcomes + Instance.OUTCOMES_WAITING_MAX;
        long leaseNanos = config.timeouts().electionMin().toNanos();
        List<String> voters = members.list().voterIds();
        return new ReleaseRules(
                ReleaseRules.level(config),
                voters,
                voters.indexOf(config.node()),
                leadMax,
                config.arbiter(),
                () -> lease.isHeld(System.nanoTime(), leaseNanos));
    }

    /** The settings that this node writes to the log as the leader. */
    static Settings settings(NodeConfig config) {
        NodeConfig.SessionLimits sessions = config.sessions();
        return new Settings(
                sessions.timeout().toNanos(),
                sessions.sessions(),
                sessions.answersKept(),
                sessions.answerBytesKept(),
                config.arbiter().digestInterval());
    }
}

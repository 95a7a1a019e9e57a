package io.dsfm.ratis.node;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.node.group.election.VoteFileRepair;
import io.dsfm.ratis.node.group.join.Damage;
import io.dsfm.ratis.node.group.join.JoinStateLoader;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.log.LogFiles;
import io.dsfm.ratis.raft.storage.ConfigurationFile;
import io.dsfm.ratis.raft.storage.LogDamage;
import io.dsfm.ratis.raft.storage.LogRecovery;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A starting node's join state, vote and log, after the repairs that need no other node.
 *
 * @param joinState {@link JoinStatus#JOINING} if there is damage, whatever the file says
 * @param damage what the node must rejoin for, or null
 */
record CheckedData(
        JoinState joinState,
        LogRecovery.Outcome log,
        LogFiles logFiles,
        @Nullable Damage damage) {

    /** {@code config} lists the stored voters and this node. */
    static CheckedData of(NodeConfig config, Path directory, MemberList members)
            throws IOException, DamagedDataException, NodeStartException {
        RaftDirectory raft = RaftDirectory.of(directory, config.group());
        List<String> nodes = config.members().stream().map(Member::node).toList();
        boolean isAlone = nodes.size() == 1;

        Path joinFile = directory.resolve(JoinStateFile.NAME);
        String joinDamage = JoinStateLoader.findDamage(directory, raft.storage());
        if (joinDamage != null && isAlone) {
            throw new DamagedDataException(
                    joinFile, joinDamage, "it records how this node joined its group: restore a good copy");
        }

        SyncedEntryFile synced = new SyncedEntryFile(directory);
        if (joinDamage == null && !JoinStateFile.isIntact(directory)) {
            synced.discard(); // an earlier version has run since, which writes neither a checksum nor this record
        }

        JoinState stored = joinDamage == null
                ? JoinStateLoader.open(directory, raft.storage(), isAlone)
                : JoinState.empty(JoinStateFile.newDirectoryId()).withStatus(JoinStatus.JOINING);
        boolean isVoter = !members.isObserver(config.node());
        stored = VoteFileRepair.restore(directory, raft.segments(), nodes, isVoter, stored);

        if (!isAlone) {
            SkipFile.setAsideIfDamaged(raft);
            EarlierVotes.setAsideIfDamaged(raft);
        }

        long skimmedThrough = RaftStarter.skimmableThrough(raft);
        LogRecovery.Outcome log = RaftStarter.prepare(config, directory, synced, skimmedThrough);
        SmallFile.UNREADABLE_LOG.delete(raft.path());
        LogDamage logDamage = log.damage();
        new ConfigurationFile(raft, members.index(), members.voters(), members.observers()).repair(logDamage != null);

        long cutIndex = logDamage == null ? LogDamage.NO_CUT : logDamage.cutIndex();
        boolean isWhole = stored.status() == JoinStatus.FULL && logDamage == null;
        long committedIndex = isWhole ? StoredCommit.find(raft, StoredState.resultsDirectory(directory)) : -1;
        LogFiles logFiles = new LogFiles(synced, raft.damagedFiles(), cutIndex, committedIndex, skimmedThrough);
        if (joinDamage == null && logDamage == null) {
            return new CheckedData(stored, log, logFiles, null);
        }

        List<String> found = new ArrayList<>();
        if (joinDamage != null) {
            found.add(joinFile + " (" + joinDamage + ")");
            raft.damagedFiles().keepCopy(joinFile);
        }
        if (logDamage != null) {
            found.add(logDamage.found());
        }

        Damage damage = new Damage(String.join(", ", found), () -> {
            if (logDamage != null) {
                synced.discard(); // it describes the log that is being cut
                logDamage.setAside(raft);
            }
        });
        return new CheckedData(stored.withStatus(JoinStatus.JOINING), log, logFiles, damage);
    }
}

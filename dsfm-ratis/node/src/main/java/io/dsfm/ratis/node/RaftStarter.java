package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.node.NodeStartException.Kind;
import io.dsfm.ratis.node.instance.StorageFaults;
import io.dsfm.ratis.node.release.MachineCreationException;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.RaftListener;
import io.dsfm.ratis.raft.segment.SegmentOutline;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.raft.storage.DamagedLogException;
import io.dsfm.ratis.raft.storage.LogRecovery;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stored.results.StoredResults;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Starts a node's Raft replica, and translates failures into actionable messages. */
final class RaftStarter {

    private RaftStarter() {}

    static void start(StoredState stored, RatisReplica log, RaftListener listener, PeerWiring wiring, int entryBytesMax)
            throws ConfigException, NodeStartException {
        NodeConfig config = stored.config();
        try {
            log.build(stored.members().list(), stored.isNonVoter(), entryBytesMax, listener, wiring);
            if (stored.join().isAlone() && !stored.join().isParticipating()) {
                log.elections().deferFirstElection();
            }
            log.elections().setEnabled(!stored.join().isRejoining());
            log.start();
        } catch (IOException | RuntimeException e) {
            if (find(e, BindException.class) != null) {
                throw NodePorts.cannotListen(
                        "raft-address of " + config.node(),
                        config.listening().raftAddress() + ", but cannot listen there: "
                                + DiskFault.rootCause(e).getMessage());
            }
            throw explain(stored.raft(), config, e);
        }
    }

    /** Checks the log, and repairs what needs no other node. */
    static LogRecovery.Outcome prepare(NodeConfig config, Path directory, SyncedEntryFile synced, long skimmedThrough)
            throws NodeStartException {
        RaftDirectory group = RaftDirectory.of(directory, config.group());
        LogRecovery.Snapshots snapshots = snapshot -> SnapshotFile.isIntact(snapshot.file());
        boolean hasCleanShutdown = CleanShutdownFile.exists(directory);
        try {
            if (!hasCleanShutdown) {
                StoredResults.rewriteNewest(StoredState.resultsDirectory(directory));
            }
            NewestResult newest =
                    NewestResult.in(StoredState.resultsDirectory(directory)).orElse(new NewestResult(0, -1));
            Watermark released = new Watermark(0, newest.index(), newest.sequence());
            boolean isAlone = config.members().size() == 1;
            return new LogRecovery(group, synced, snapshots, released, isAlone, hasCleanShutdown, skimmedThrough).run();
        } catch (DamagedLogException e) {
            throw damaged(config, group, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new NodeStartException(
                    Kind.FAILED, DiskFault.explain("cannot read the stored log: directory=" + group.path(), e), e);
        }
    }

    /**
     * The index through which the start need not verify the log, or -1. Only a checkpoint makes the rest of a start so quick that
     * this matters.
     */
    static long skimmableThrough(RaftDirectory group) {
        if (SmallFile.UNREADABLE_LOG.exists(group.path())) {
            return -1;
        }
        try {
            return SegmentOutline.skimmableThrough(group.segments(), LocalSnapshotDirectory.checkpointIndex(group));
        } catch (IOException e) {
            return -1; // there is no log yet, or prepare() reports it
        }
    }

    /** The index in the name of a data directory's newest snapshot, or -1. */
    static long newestSnapshot(NodeConfig config, Path directory) {
        try {
            return RaftDirectory.of(directory, config.group()).newestSnapshot().index();
        } catch (IOException e) {
            return -1; // prepare() reports it
        }
    }

    /** Translates a failure to start the replica or to restore the stored state. */
    static NodeStartException explain(RaftDirectory group, NodeConfig config, Throwable e) {
        if (SmallFile.UNREADABLE_LOG.exists(group.path())) {
            String remedy = "; restart the node, which then verifies its whole log, and repairs it if it can";
            return new NodeStartException(
                    Kind.FAILED, "cannot read an old log segment: directory=" + group.segments() + remedy, e);
        }
        // Such an error may pass, and a supervisor does not restart a node whose data is damaged.
        boolean isDiskError = DiskFault.isDeviceError(e) || DiskFault.causes(e).anyMatch(StorageFaults::isOne);
        if (DiskFault.isEnvironmental(e) || (isDiskError && findDamage(group, e).isEmpty())) {
            return new NodeStartException(
                    Kind.FAILED,
                    DiskFault.explain("the Raft server failed to start: directory=" + group.storage(), e),
                    e);
        }
        MachineLostException lost = find(e, MachineLostException.class);
        if (lost != null) {
            return new NodeStartException(
                    Kind.FAILED, "no instance could restore the stored state: " + lost.getMessage(), e);
        }
        MachineCreationException uncreated = find(e, MachineCreationException.class);
        if (uncreated != null) {
            return new NodeStartException(Kind.FAILED, String.valueOf(uncreated.getMessage()), e);
        }
        if (find(e, RefusedSnapshotException.class) != null) {
            return new NodeStartException(Kind.DAMAGED, describe(e), e);
        }
        List<String> damaged = findDamage(group, e);
        if (damaged.isEmpty() && find(e, IOException.class) == null) {
            return new NodeStartException(Kind.FAILED, "the Raft server failed to start: " + describe(e), e);
        }
        return damaged(config, group, describe(e) + (damaged.isEmpty() ? "" : ", " + String.join(", ", damaged)), e);
    }

    private static List<String> findDamage(RaftDirectory group, Throwable failure) {
        try {
            return group.findDamage(group.newestSnapshot().index());
        } catch (IOException another) {
            failure.addSuppressed(another);
            return List.of();
        }
    }

    private static NodeStartException damaged(
            NodeConfig config, RaftDirectory directory, String found, Throwable cause) {
        List<Path> setAside = SnapshotStore.findSetAside(directory); // explains why they are missing
        String others = config.members().size() == 1
                ? "; no other node has the data"
                : "; " + DamagedDataException.FROM_THE_OTHERS;
        return new NodeStartException(
                Kind.DAMAGED,
                "the stored log or snapshots cannot be used: directory=" + directory.path() + ", damaged files: "
                        + found
                        + (setAside.isEmpty() ? "" : "; snapshots previously found damaged: " + setAside)
                        + ". Replace each damaged file with a good copy" + others,
                cause);
    }

    /** The distinct messages of the failure and its causes. */
    private static String describe(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (text.indexOf(message) < 0) {
                text.append(text.isEmpty() ? "" : ": ").append(message);
            }
        }
        return text.toString();
    }

    private static <T extends Throwable> @Nullable T find(Throwable failure, Class<T> type) {
        return DiskFault.causes(failure)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElse(null);
    }
}

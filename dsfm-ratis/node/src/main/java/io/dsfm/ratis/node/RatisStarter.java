package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.MachineLostException;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.NodeStartException.Kind;
import io.dsfm.ratis.node.log.DamagedLogException;
import io.dsfm.ratis.node.log.DiskFault;
import io.dsfm.ratis.node.log.Durability;
import io.dsfm.ratis.node.log.LogRecovery;
import io.dsfm.ratis.node.log.RatisLog;
import io.dsfm.ratis.node.log.RatisSettings;
import io.dsfm.ratis.node.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.peer.PeerRpcType;
import io.dsfm.ratis.peer.PeerWiring;
import io.dsfm.ratis.peer.RatisState;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node's Ratis server and translates Ratis's exceptions into actionable messages. */
final class RatisStarter {

    private static final Logger LOG = LoggerFactory.getLogger(RatisStarter.class);

    static {
        RatisTimers.install();
    }

    private RatisStarter() {}

    /** Builds the Ratis server from the stored state, and starts {@code log} on it. */
    static void start(StoredState stored, RatisLog log, StateMachine machine, PeerWiring wiring, int entryBytesMax)
            throws ConfigException, NodeStartException {
        NodeConfig config = stored.config();
        Path storage = StoredState.raftDirectory(stored.directory());
        Durability durability = Durability.ofProcess();
        if (durability == Durability.RELAXED) {
            LOG.warn(
                    "the log is not fsynced before results are released, so a power failure can lose committed results;"
                            + " use this for benchmarks only: node={}, property={}",
                    config.node(),
                    Durability.PROPERTY);
        }
        try {
            RaftProperties properties = RatisSettings.properties(config, storage, durability);
            RatisSettings.setEntryBytesMax(properties, entryBytesMax);
            if (stored.join().isAlone() && !stored.join().isParticipating()) {
                RatisSettings.deferFirstElection(properties);
            }
            RaftServer server = RaftServer.newBuilder()
                    .setServerId(RaftPeerId.valueOf(config.node()))
                    .setGroup(RatisSettings.group(config, stored.members().list(), stored.isNonVoter()))
                    .setProperties(properties)
                    .setParameters(PeerRpcType.parameters(wiring))
                    .setStateMachineRegistry(group -> {
                        RatisSettings.shortenStepDownWait(properties, config.timeouts());
                        return machine;
                    })
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .build();
            RaftServer.Division division = server.getDivision(RatisSettings.groupId(config.group()));
            RatisState.setElectionsPaused(division, stored.join().isRejoining());
            log.start(server, division);
        } catch (IOException | RuntimeException e) {
            if (find(e, BindException.class) != null) {
                throw new ConfigException(new Problem(
                        "configuration",
                        "raft-address of " + config.node(),
                        "found " + config.listening().raftAddress() + ", but cannot listen there: "
                                + DiskFault.rootCause(e).getMessage(),
                        "an address of this machine with a port that is free"));
            }
            throw explain(storage, config, e);
        }
    }

    /**
     * Checks the log and truncates a torn write at its end.
     *
     * @param storage Ratis's storage directory
     * @param results the result store's directory
     * @return the last released result, if it is missing from the log
     */
    static Watermark prepare(NodeConfig config, Path storage, Path results) throws NodeStartException {
        Path group = group(config, storage);
        try {
            return new LogRecovery(group, results, config.members().size() == 1).run(SnapshotStore.newestNamed(group));
        } catch (DamagedLogException e) {
            throw damaged(config, group, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new NodeStartException(
                    Kind.FAILED, DiskFault.explain("cannot read the stored log: directory=" + group, e), e);
        }
    }

    /** Ratis's directory for the group. */
    static Path group(NodeConfig config, Path storage) {
        return RatisSettings.directory(storage, config.group());
    }

    /** The index in the name of a data directory's newest snapshot, or -1. */
    static long newestSnapshot(NodeConfig config, Path directory) {
        try {
            return SnapshotStore.newestNamed(group(config, StoredState.raftDirectory(directory)));
        } catch (IOException e) {
            return -1; // prepare() reports it
        }
    }

    /** The subdirectory that holds the log, term and vote. */
    static Path segments(NodeConfig config, Path storage) {
        return group(config, storage).resolve("current");
    }

    /** Translates a failure to start Ratis or to restore the stored state. */
    static NodeStartException explain(Path storage, NodeConfig config, Throwable e) {
        if (DiskFault.isEnvironmental(e)) {
            return new NodeStartException(
                    Kind.FAILED, DiskFault.explain("the Raft server failed to start: directory=" + storage, e), e);
        }
        MachineLostException lost = find(e, MachineLostException.class);
        if (lost != null) {
            return new NodeStartException(
                    Kind.FAILED, "no instance could restore the stored state: " + lost.getMessage(), e);
        }
        if (find(e, RefusedSnapshotException.class) != null) {
            return new NodeStartException(Kind.CONFIGURATION, describe(e), e);
        }
        Path group = group(config, storage);
        List<String> damaged = List.of();
        try {
            damaged = LogRecovery.findDamage(segments(config, storage), SnapshotStore.newestNamed(group));
        } catch (IOException another) {
            e.addSuppressed(another);
        }
        if (damaged.isEmpty() && find(e, IOException.class) == null) {
            return new NodeStartException(Kind.FAILED, "the Raft server failed to start: " + describe(e), e);
        }
        return damaged(config, group, describe(e) + (damaged.isEmpty() ? "" : ", " + String.join(", ", damaged)), e);
    }

    private static NodeStartException damaged(NodeConfig config, Path directory, String found, Throwable cause) {
        String others = config.members().size() == 1
                ? "; no other node has the data"
                : "; " + DamagedDataException.FROM_THE_OTHERS;
        return new NodeStartException(
                Kind.DAMAGED,
                "the stored log or snapshots cannot be used: directory=" + directory + ", damaged files: " + found
                        + setAside(directory)
                        + ". Replace each damaged file with a good copy" + others,
                cause);
    }

    /** Lists the snapshots that an earlier start found damaged and moved aside, to explain why they are missing. */
    private static String setAside(Path group) {
        List<Path> damaged = SnapshotStore.findSetAside(group);
        return damaged.isEmpty() ? "" : "; snapshots previously found damaged: " + damaged;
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

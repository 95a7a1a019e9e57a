package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.version.CallTimer;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.application.version.StateTransfer;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.stored.directory.RestoredDirectory;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stored.results.StoreLimits;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Moves the state of a stopped single-node group to another build. The old build replays its own log, and the new data
 * directory gets only a snapshot and the results, so the new build cannot execute an old input.
 *
 * @param from the old data directory, which remains usable
 * @param to the configuration with the new data directory
 */
public record CarryOver(Path from, StateMachineProvider old, NodeConfig to, StateMachineProvider next) {

    /** Fills the new directory. An input on which the old build throws has no result, and is dropped with its successors. */
    public void run() throws IOException, ConfigException, DamagedDataException {
        run(Long.MAX_VALUE);
    }

    private void run(long throughSequence) throws IOException, ConfigException, DamagedDataException {
        ResultStore results = new ResultStore(new StoreLimits(
                16, 1 << 16, to.stream().diskResults(), to.stream().diskBytes()));
        // The results may lag behind the log. Records suit a directory of any format.
        results.open(from.resolve("stream"), ResultFormat.RECORDS);
        try (History history = History.open(from.toString(), RestorePoint.END, RestorePoint.END);
                Replica replica = new ProviderVersions(List.of(old))
                        .replica(old.specificationVersion(), ReplayEngine.OUTPUT_BYTES_MAX, new KeyFile());
                CallTimer timer = new CallTimer()) {
            timer.start(replica::sequence);
            try {
                history.readSnapshot(replica::restoreSnapshot);
                // A single node commits all that it logs, and the state is kept even if a checkpoint differs.
                new ReplayEngine(history, RestorePoint.at(throughSequence), ReplayEngine.Extent.ALL)
                        .add(replica, new ResultKeeper(old, replica, results, timer))
                        .run();
            } catch (ExecutionException e) {
                LoggerFactory.getLogger(CarryOver.class).warn("dropping the log from here on: {}", e.getMessage());
                results.close();
                run(replica.sequence() - 1); // lower each time
                return;
            }
            write(replica);
        } finally {
            results.close();
        }
        FileTree.copy(from.resolve("stream"), to.dataDirectory().resolve("stream"));
    }

    /** Stores the results that the node had not stored yet, and limits the time of their calls. */
    private record ResultKeeper(StateMachineProvider build, Replica replica, ResultStore results, CallTimer timer)
            implements EntryListener {

        @Override
        public void beforeEntry(InputBatch entry) {
            if (replica.sequence() >= results.last()) { // the node may have stopped in a call that never ends
                timer.watch(build, replica.machine());
            }
        }

        @Override
        public void onOutcome(Outcome outcome) {
            if (outcome.isNewResult()) {
                results.append(OutcomeCodec.encode(outcome));
            }
        }
    }

    private void write(Replica replica) throws IOException, ConfigException, DamagedDataException {
        int version = next.specificationVersion();
        StateMachine before = replica.machine();
        replica.replaceMachine(next.create(), version);
        if (replica.sequence() > 0) {
            Builds.requireContinues(next, old.specificationVersion(), version);
            StateTransfer.run(before, old.specificationVersion(), next, replica.machine(), version);
            replica.machine().onActiveVersion(version); // the rules may have changed under the same number
        }
        try (RestoredDirectory directory = RestoredDirectory.begin(to)) {
            Restore.write(to, replica, JoinStateFile.find(from).orElseThrow().identity());
            directory.finish(version);
        }
    }
}

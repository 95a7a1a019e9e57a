package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.StateDigests;
import io.dsfm.ratis.node.snapshot.SnapshotFile;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.node.upgrade.version.ProviderVersions;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Creates the replicas of one variant and restores them from the node's snapshots.
 *
 * <p>Threading: the instance's thread.
 *
 * @param machines creates the provider's state machines in their initial state
 * @param outputBytesMax the maximum output size for one input
 */
public record StoredReplicas(
        StateMachineProvider provider, Supplier<StateMachine> machines, int outputBytesMax, SnapshotStore store)
        implements MachineStore {

    @Override
    public Replica create() {
        Replica replica = new ProviderVersions(List.of(provider), build -> machine())
                .replica(provider.specificationVersion(), outputBytesMax, store.newKeyFile());
        replica.digests(StateDigests.NONE); // until an instance attaches it
        return replica;
    }

    @Override
    public StateMachine machine() {
        return machines.get();
    }

    @Override
    public Replica restore(long index) throws IOException {
        Replica replica = create();
        try {
            SnapshotName newest = store.newestThrough(index);
            if (newest != null) {
                SnapshotFile.read(newest.file(), store.identity(), replica::restoreSnapshot);
            }
            return replica;
        } catch (IOException | RuntimeException e) {
            replica.close();
            throw e;
        }
    }
}

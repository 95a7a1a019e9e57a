package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FinalEntries;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.Deployment;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.JarKeeper;
import io.dsfm.ratis.node.upgrade.JarProtocol;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.util.concurrent.CompletableFuture;

/**
 * The application's versions: the installed builds, the deployment of jars, shadows and activation.
 *
 * <p>Threading: one thread starts and stops the components; any thread may call the other methods.
 */
final class UpgradeParts {

    private final NodeConfig config;
    private final SnapshotStore store;
    private final Execution execution;
    private final NodeVersions versions;
    private final JarProtocol jarPeers;
    private final Deployment deployment;

    /** Set by {@link #start}. */
    private volatile Shadows shadows = Shadows.NONE;

    UpgradeParts(
            NodeConfig config,
            PeerNetwork network,
            StorageParts storage,
            Execution execution,
            Snapshots snapshots,
            GroupParts group,
            NodeVersions versions) {
        this.config = config;
        this.execution = execution;
        this.versions = versions;
        store = storage.store();
        InstalledBuilds builds = versions.builds();
        jarPeers = new JarProtocol(builds.stored(), network, group.changes()::othersAndNewcomer);
        JarKeeper keeper = new JarKeeper(
                builds,
                execution,
                store,
                versions.archive(),
                jarPeers,
                storage.log().reader());
        deployment =
                new Deployment(config, keeper, snapshots, group.catchUp()::isCaughtUp, group.catchUp()::isReturning);
    }

    NodeVersions versions() {
        return versions;
    }

    Deployment deployment() {
        return deployment;
    }

    Shadows shadows() {
        return shadows;
    }

    CompletableFuture<DeployRequest> onJarRequest(Peer.JarRead request) {
        return jarPeers.onRequest(request);
    }

    void start() {
        InstalledBuilds builds = versions.builds();
        shadows = Shadows.start(
                config, builds.shadows(), builds.of(0), execution.feed(), new FinalEntries(execution)::index, store);
        deployment.start(shadows);
    }
}

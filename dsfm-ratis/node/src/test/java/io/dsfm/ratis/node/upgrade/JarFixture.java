package io.dsfm.ratis.node.upgrade;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.StateDigests;
import io.dsfm.ratis.node.TestGroup;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.node.release.TestExecution;
import io.dsfm.ratis.peer.MemoryNetwork;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A {@link JarKeeper} without peers, whose instance runs a configured jar. A test says which jars the log names. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class JarFixture {

    static final int CONFIGURED_VERSION = 2;

    @TempDir
    Path directory;

    volatile DeployedJars jars = DeployedJars.NONE;
    Path configuredJar;
    NodeConfig config;
    JarStore store;
    TestExecution running;
    JarKeeper keeper;

    @BeforeEach
    final void startTheInstance() throws Exception {
        configuredJar = Files.write(directory.resolve("ledger.jar"), jar(CONFIGURED_VERSION, ""));
        config = new TestGroup(directory, "plain")
                .config("n1")
                .withInstances(List.of(InstanceProfile.of("plain").from(configuredJar)))
                .with(Network.DEFAULT.withDeploy(true));
        Files.createDirectories(config.dataDirectory());
        start(config);
    }

    @AfterEach
    final void stopTheInstance() throws InterruptedException {
        running.close();
    }

    /** Starts the instance, or restarts it with an empty log. */
    final void start(NodeConfig used) throws Exception {
        if (running != null) {
            running.close();
        }
        Path data = used.dataDirectory();
        InstalledBuilds builds =
                new InstalledBuilds(used, VariantCheck.choose(used, "test", List.of()), CONFIGURED_VERSION);
        builds.stored().open();
        builds.follow(() -> jars);
        SnapshotFile.Identity identity =
                new SnapshotFile.Identity(used.group(), used.application(), CONFIGURED_VERSION);
        SnapshotStore snapshots = new SnapshotStore(new RaftDirectory(data.resolve("raft")), identity);
        snapshots.open();
        VersionedReplicas replicas =
                new VersionedReplicas(builds.of(0), CONFIGURED_VERSION, used, snapshots, StateDigests.NONE);
        running = new TestExecution(data, builds.of(0).get(0).provider(), replicas);
        PeerNetwork network = new MemoryNetwork.Hub().network("n1", List.of("n1"));
        JarProtocol peers = new JarProtocol(builds.stored(), network, List::of);
        store = builds.stored();
        keeper = new JarKeeper(
                builds, running.execution, snapshots, new VersionArchive(data, builds, 0), peers, running.log);
    }

    /** Returns a jar of {@link NumberedBuild}. Those of one version differ if their {@code change} does. */
    static byte[] jar(int version, String change) throws IOException {
        String classFile = NumberedBuild.class.getName().replace('.', '/') + ".class";
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream out = new JarOutputStream(bytes);
                InputStream code = NumberedBuild.class.getResourceAsStream("/" + classFile)) {
            out.putNextEntry(new JarEntry(classFile));
            code.transferTo(out);
            out.putNextEntry(new JarEntry("META-INF/services/" + StateMachineProvider.class.getName()));
            out.write(NumberedBuild.class.getName().getBytes(StandardCharsets.UTF_8));
            out.putNextEntry(new JarEntry(NumberedBuild.VERSION_ENTRY));
            out.write(version);
            out.write(change.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    /** Returns the upload of a whole jar in one chunk. */
    final DeployRequest upload(byte[] jar) throws IOException {
        return DeployRequest.newBuilder()
                .setAction(DeployAction.DEPLOY_UPLOAD)
                .setSha256(StoredJar.sha256(Files.write(directory.resolve("upload.jar"), jar)))
                .setSizeBytes(jar.length)
                .setData(ByteString.copyFrom(jar))
                .build();
    }

    /** Lets the log name a jar in an activation at this index, which has taken effect. */
    final void activate(int version, long jar, long index) {
        int from = jars.versions().isEmpty() ? CONFIGURED_VERSION : jars.active();
        jars = jars.after(new Input.Activate(from, version, jar), index).running(version);
    }
}

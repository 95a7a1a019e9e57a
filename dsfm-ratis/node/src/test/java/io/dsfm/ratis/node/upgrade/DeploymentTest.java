package io.dsfm.ratis.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.node.NoLog;
import io.dsfm.ratis.node.snapshot.DataVersion;
import io.dsfm.ratis.node.snapshot.LocalSnapshots;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which jars a node stages, and for how long. {@code DeployTest} covers the shadows, and a whole group. */
final class DeploymentTest extends JarFixture {

    private static final int NEXT_VERSION = CONFIGURED_VERSION + 1;
    private static final int NOTHING_STAGED = 0;

    private volatile boolean isCaughtUp = true;
    private volatile boolean isReturning;
    private Snapshots snapshots;
    private Deployment deployment;

    /** It does not tick, because it is not started. */
    @BeforeEach
    void createTheDeployment() {
        DataVersion version = new DataVersion(keeper.snapshots, config.dataDirectory(), CONFIGURED_VERSION);
        snapshots = new Snapshots(
                config.snapshots(),
                keeper.snapshots,
                new LocalSnapshots(
                        running.execution, keeper.snapshots, anyVersion -> 0, LocalSnapshots.Conditions.DEFAULT),
                running.execution,
                version,
                new NoLog(),
                new SnapshotProblems(),
                () -> {});
        deployment = new Deployment(config, keeper, snapshots, () -> isCaughtUp, () -> isReturning);
    }

    @AfterEach
    void stopTheDeployment() throws InterruptedException {
        deployment.stop();
    }

    private DeployReply send(DeployRequest.Builder request) {
        return deployment.onRequest(request.build(), "caller=test").join();
    }

    private DeployReply send(DeployAction action) {
        return send(DeployRequest.newBuilder().setAction(action));
    }

    private DeployReply deploy(byte[] jar, boolean hasShadow) throws IOException {
        DeployRequest upload = upload(jar);
        assertThat(send(upload.toBuilder()).getOffset()).isEqualTo(jar.length);
        return send(upload.toBuilder().setAction(DeployAction.DEPLOY_STAGE).setWithoutShadow(!hasShadow));
    }

    private DeployReply deploy(byte[] jar) throws IOException {
        return deploy(jar, false);
    }

    /** Replaces the deployment with one that has only its files, and returns after that one's first tick. */
    private void resumeAndTick() throws InterruptedException {
        deployment.stop();
        deployment = new Deployment(config, keeper, snapshots, () -> isCaughtUp, () -> isReturning);
        deployment.start(Shadows.start(config, List.of(), List.of(), running.feed, () -> 0, keeper.snapshots));
        send(DeployAction.DEPLOY_STATUS); // queues behind the tick
    }

    private int abandonedVersion() {
        return send(DeployAction.DEPLOY_ABANDON).getVersion();
    }

    /** Stages the next version, and lets the log activate it in an entry that is not committed yet. */
    private EntryId stageAndActivate() throws IOException {
        long jar = deploy(jar(NEXT_VERSION, "")).getJar();
        EntryId activation = running.append(new Input.ChangeSettings(Settings.INITIAL));
        activate(NEXT_VERSION, jar, activation.index());
        return activation;
    }

    @Test
    void wouldActivateTheJarThatWasStagedLast() throws IOException {
        DeployReply first = deploy(jar(NEXT_VERSION, "first attempt"));
        DeployReply second = deploy(jar(NEXT_VERSION, "second attempt"));

        assertThat(second.getVersion()).isEqualTo(NEXT_VERSION);
        assertThat(second.getActiveVersion()).isEqualTo(CONFIGURED_VERSION);
        assertThat(deployment.jarFor(NEXT_VERSION, false))
                .isEqualTo(second.getJar())
                .isNotEqualTo(first.getJar());
    }

    @Test
    void anAbandonedJarIsForgottenAndDeleted() throws Exception {
        deploy(jar(NEXT_VERSION, ""));

        assertThat(abandonedVersion()).isEqualTo(NEXT_VERSION);
        resumeAndTick();

        assertThat(deployment.jarFor(NEXT_VERSION, false)).isEqualTo(DeployedJars.CONFIGURED);
        assertThat(store.hasDeployed(NEXT_VERSION)).isFalse();
    }

    @Test
    void aJarThatIsAboutToBeActivatedOutlastsItsStaging() throws Exception {
        deploy(jar(NEXT_VERSION, ""));
        deployment.jarFor(NEXT_VERSION, true);

        abandonedVersion();
        resumeAndTick();

        assertThat(store.hasDeployed(NEXT_VERSION)).isTrue();
    }

    @Test
    void aStagedJarAndItsPendingShadowSurviveARestart() throws Exception {
        isCaughtUp = false; // so that the shadow does not start
        long jar = deploy(jar(NEXT_VERSION, ""), true).getJar();

        resumeAndTick();

        assertThat(deployment.jarFor(NEXT_VERSION, false)).isEqualTo(jar);
        assertThat(deployment.isShadowPending(NEXT_VERSION)).isTrue();
    }

    @Test
    void aDamagedRecordOfAStagedJarDoesNotWaiveItsShadow() throws Exception {
        isCaughtUp = false; // so that the shadow does not start
        deploy(jar(NEXT_VERSION, ""), true);
        Path record = config.dataDirectory().resolve("staged-jar");
        Files.writeString(record, Files.readString(record).replace("true", "trud"));

        resumeAndTick();

        assertThat(deployment.isShadowPending(NEXT_VERSION)).isTrue();
    }

    @Test
    void aDeployWaitsForTheShadowOfANodeThatHasJustStartedButNotOfOneThatStaysBehind() throws IOException {
        isCaughtUp = false;
        isReturning = true;
        assertThat(deploy(jar(NEXT_VERSION, ""), true).getComparing()).isTrue();

        isReturning = false;
        assertThat(send(DeployAction.DEPLOY_STATUS).getComparing()).isFalse();
    }

    @Test
    void aCommittedActivationEndsTheStaging() throws Exception {
        running.execution.onCommitted(stageAndActivate());

        resumeAndTick();

        assertThat(abandonedVersion()).isEqualTo(NOTHING_STAGED);
        assertThat(store.hasDeployed(NEXT_VERSION)).isTrue();
    }

    @Test
    void anActivationThatMayBeTruncatedDoesNotEndTheStaging() throws Exception {
        stageAndActivate();

        resumeAndTick();

        assertThat(abandonedVersion()).isEqualTo(NEXT_VERSION);
    }

    @Test
    void aNodeThatIsBehindDeletesNoJar() throws Exception {
        deploy(jar(NEXT_VERSION, ""));
        abandonedVersion();
        isCaughtUp = false;

        resumeAndTick();

        assertThat(store.hasDeployed(NEXT_VERSION)).isTrue();
    }

    @Test
    void theRunningJarIsAcceptedButNotStaged() throws IOException {
        assertThat(deploy(Files.readAllBytes(configuredJar)).getVersion()).isEqualTo(CONFIGURED_VERSION);
        assertThat(abandonedVersion()).isEqualTo(NOTHING_STAGED);
    }

    @Test
    void refusesAnotherJarOfAKnownVersionAndAnyLowerVersion() {
        assertThatThrownBy(() -> deploy(jar(CONFIGURED_VERSION, "changed")))
                .hasMessageContaining("already knows version 2 with a different jar; raise 'version' to 3");
        assertThatThrownBy(() -> deploy(jar(CONFIGURED_VERSION - 1, "")))
                .hasMessageContaining("version 1 is below the active version; raise 'version' to 3");

        assertThat(abandonedVersion()).isEqualTo(NOTHING_STAGED);
    }

    @Test
    void refusesEveryStepIfDeploymentIsOff() throws Exception {
        deployment.stop();
        config = config.with(Network.DEFAULT);
        start(config);
        createTheDeployment();

        assertThatThrownBy(() -> deploy(jar(NEXT_VERSION, ""))).hasMessageContaining(Deployment.DISABLED);
        assertThatThrownBy(() -> send(DeployAction.DEPLOY_STATUS)).hasMessageContaining(Deployment.DISABLED);
    }
}

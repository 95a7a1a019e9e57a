package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.Network;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.config.Tokens;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.verify.BackupCheck;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes receive, keep and fetch jars, and never execute two of them as one version. */
@Tag("slow")
final class DeployTest extends VersionedGroup {

    @TempDir
    private static Path jars;

    private static Path jar(int version, String rules) {
        Path jar = jars.resolve(version + rules + ".jar");
        return Files.exists(jar) ? jar : LedgerRelease.make(jar, version, "any " + rules);
    }

    private TestGroup group(String name, String... variants) {
        return new TestGroup(directory.resolve(name), variants)
                .configure(config -> config.withInstances(List.of(PRESENT.from(jar(1, ""))))
                        .with(config.network().withDeploy(true)));
    }

    static DeployReply stage(TestGroup group, String node, Path jar) throws Exception {
        return stage(group, node, Files.readAllBytes(jar), StoredJar.sha256(jar));
    }

    private static DeployReply stage(TestGroup group, String node, byte[] bytes, String sha256) throws Exception {
        DeployRequest.Builder request = DeployRequest.newBuilder()
                .setSha256(sha256)
                .setSizeBytes(bytes.length)
                .setData(ByteString.copyFrom(bytes))
                .setWithoutShadow(true);
        ask(
                group,
                node,
                client -> client.deploy(
                        request.setAction(DeployAction.DEPLOY_UPLOAD).build()));
        return ask(
                group,
                node,
                client -> client.deploy(
                        request.setAction(DeployAction.DEPLOY_STAGE).build()));
    }

    /** Sends the jar to the leader alone, so that the others must fetch it. */
    static void deploy(TestGroup group, Path jar) throws Exception {
        String leader = group.awaitLeader();
        DeployReply staged = stage(group, leader, jar);
        assertThat(ask(group, leader, client -> client.activate(staged.getVersion(), staged.getJar()))
                        .getVersion())
                .isEqualTo(staged.getVersion());
    }

    private static List<String> stored(TestGroup group, String node) {
        try {
            return StoredJar.in(group.config(node).dataDirectory()).stream()
                    .map(StoredJar::sha256)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A jar with the rule "wrong" counts this input twice. */
    private static void requireAgreement(TestGroup group, GroupClient client) throws Exception {
        Result result = client.submit(input("odd")).get(60, TimeUnit.SECONDS);
        assertThat(count(result)).isEqualTo(result.sequence());
        assertThat(Set.copyOf(group.digestsAt(result.sequence()))).hasSize(1);
    }

    @Test
    void everyNodeFindsTheActivatedJarWhateverItHadStaged() throws Exception {
        try (TestGroup group = group("a", "plain", "plain", "plain").start();
                GroupClient client = group.client()) {
            requireAgreement(group, client);
            group.awaitCaughtUp();
            List<String> followers = group.othersThan(group.awaitLeader());
            String absent = followers.get(0);
            for (String node : followers) {
                stage(group, node, jar(2, "wrong"));
                assertThat(ask(group, node, admin -> admin.tryVersion(2, true)).getProblem())
                        .isEmpty();
            }
            group.stop(absent);
            deploy(group, jar(2, ""));
            requireAgreement(group, client);
            group.start(absent);
            requireAgreement(group, client);
            String wrong = StoredJar.sha256(jar(2, "wrong"));
            eventually(
                    "the replaced jar is deleted", () -> !stored(group, absent).contains(wrong));

            deploy(group, jar(3, ""));
            requireAgreement(group, client);
            group.node(group.awaitLeader()).snapshot().get();
            group.stop(absent);
            FileTree.delete(group.config(absent).dataDirectory());
            group.start(absent);
            requireAgreement(group, client);

            activate(group, 2);
            requireAgreement(group, client);
            group.node(absent).snapshot().get();
            group.stop(absent);
            for (StoredJar jar : StoredJar.in(group.config(absent).dataDirectory())) {
                Files.delete(jar.file());
                Files.writeString(jar.file(), "damaged");
            }
            assertThat(DirectoryCheck.of(group.config(absent).dataDirectory()).isIntact())
                    .isFalse();
            group.start(absent);
            requireAgreement(group, client);
            for (int version = 1; version <= 3; version++) {
                Path changed = jar(version, "wrong");
                assertThatThrownBy(() -> stage(group, absent, changed))
                        .hasMessageContaining("with a different jar; raise 'version' to 4");
            }
        }
    }

    @Test
    void aTruncatedActivationDoesNotBindItsJar() throws Exception {
        try (TestGroup group =
                group("a", "plain", "plain", "plain").withLongLease().start()) {
            String old = group.awaitLeader();
            group.awaitCaughtUp();
            long wrong = stage(group, old, jar(2, "wrong")).getJar();
            for (String node : group.othersThan(old)) {
                stage(group, node, jar(2, ""));
            }
            group.isolate(old);
            NodeParts deposed = group.node(old).parts();
            CompletableFuture<?> unused = deposed.upgrade()
                    .versions()
                    .change()
                    .activate(2, wrong, deposed.requests().inputPath());
            eventually(
                    "the isolated leader switches",
                    () -> deposed.upgrade().versions().change().version() == 2);
            String next = group.awaitLeaderOtherThan(old);
            ask(group, next, admin -> admin.activate(2, Fingerprint.ofContent(jar(2, ""))));
            group.heal();
            try (GroupClient client = group.clientOf(next)) {
                requireAgreement(group, client);
            }
        }
    }

    @Test
    void aNodeWithDeploymentOffRunsOnlyItsConfiguredCopyOfTheJar() throws Exception {
        try (TestGroup group = group("a", "plain", "plain", "plain").start();
                GroupClient client = group.client()) {
            group.awaitCaughtUp();
            String leader = group.awaitLeader();
            String node = group.othersThan(leader).get(0);
            NodeConfig off =
                    group.config(node).with(group.config(node).network().withDeploy(false));
            stage(group, node, jar(2, ""));
            group.stop(node);
            deploy(group, jar(2, ""));
            group.start(
                    node,
                    off.withInstances(List.of(
                            PRESENT.from(jar(1, "")),
                            PRESENT.from(jar(2, "wrong")).asShadow())));
            eventually(
                    "it says what it lacks",
                    () -> group.node(node)
                            .parts()
                            .upgrade()
                            .versions()
                            .change()
                            .missing()
                            .contains("'deploy: on'"));
            assertThatThrownBy(() -> stage(group, node, jar(3, ""))).hasMessageContaining("deployment is off");
            assertThatThrownBy(() -> stage(group, leader, jar(3, "")))
                    .hasMessageContaining(node + " does not exchange jars");

            group.stop(node);
            group.start(
                    node,
                    off.withInstances(List.of(
                            PRESENT.from(jar(1, "")), PRESENT.from(jar(2, "")).asShadow())));
            requireAgreement(group, client);
        }
    }

    @Test
    void refusesBadJarsAndRestoresGoodOnesFromABackup() throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (TestGroup group = group("a", "plain").start();
                GroupClient client = group.client()) {
            String node = group.awaitLeader();
            requireAgreement(group, client);
            Path text = Files.writeString(directory.resolve("text.jar"), "text");
            assertThatThrownBy(() -> stage(group, node, text)).hasMessageContaining("not a jar");
            assertThatThrownBy(() -> stage(group, node, new byte[1], "0".repeat(64)))
                    .hasMessageContaining("announced SHA-256");
            assertThatThrownBy(() -> stage(group, node, new byte[1], "text")).hasMessageContaining("invalid SHA-256");
            assertThatThrownBy(() -> stage(group, node, jar(2, "stillborn")))
                    .hasMessageContainingAll("cannot be created", "injected");
            Path folder = group.config(node).dataDirectory().resolve(StoredJar.FOLDER);
            Files.createDirectory(folder.resolve(StoredJar.sha256(jar(2, "")) + ".part"));
            assertThatThrownBy(() -> stage(group, node, jar(2, ""))).hasMessageContaining("cannot store the jar");

            deploy(group, jar(2, ""));
            Path rebuilt = Files.copy(jar(2, ""), directory.resolve("rebuilt.jar"));
            try (java.nio.file.FileSystem zip = java.nio.file.FileSystems.newFileSystem(rebuilt)) {
                Files.writeString(zip.getPath("META-INF/MANIFEST.MF"), "Built-By: ann\n");
            }
            assertThat(stage(group, node, rebuilt).getJar()).isEqualTo(Fingerprint.ofContent(jar(2, "")));
            group.node(node).snapshot().get();
            deploy(group, jar(3, ""));
            requireAgreement(group, client);
            BackupPiece piece =
                    ask(group, node, admin -> admin.backup(group.status(node).getLastLogIndex(), false));
            piece.getData().writeTo(backup);
            while (!piece.getLast()) {
                BackupPiece before = piece;
                piece = ask(group, node, admin -> admin.backup(before));
                piece.getData().writeTo(backup);
            }
        }
        assertThat(BackupCheck.of(directory, new ByteArrayInputStream(backup.toByteArray()))
                        .isIntact())
                .isTrue();
        try (TestGroup group = group("b", "plain").named("restored")) {
            new Restore(
                            group.config("n1"),
                            "test",
                            VariantJar.open(jar(1, ""), "ledger", ""),
                            List.of(),
                            RestorePoint.END)
                    .run(new ByteArrayInputStream(backup.toByteArray()), directory);
            try (GroupClient client = group.start().client(77)) {
                assertThat(hasFee(pay(client, 1).get(0))).isTrue();
                assertThat(group.status("n1").getSpecificationVersion()).isEqualTo(3);
            }
        }
    }

    @Test
    void deletesAJarOnceNeitherTheLogNorARollbackNeedsIt() throws Exception {
        try (TestGroup group = group("a", "plain")
                        .with(new NodeConfig.Snapshots(200_000, 64L << 20, 1, 64 << 10))
                        .start();
                GroupClient client = group.client()) {
            requireAgreement(group, client);
            deploy(group, jar(2, ""));
            deploy(group, jar(3, ""));
            assertThat(stored(group, "n1")).hasSize(3);

            List<String> needed = List.of(StoredJar.sha256(jar(2, "")), StoredJar.sha256(jar(3, "")));
            eventually("compaction frees the first jar", () -> {
                client.submit(new byte[40_000]).join();
                group.node("n1").snapshot().join();
                return stored(group, "n1").equals(needed);
            });
            group.stop("n1");
            group.start("n1");
            activate(group, 2);
            requireAgreement(group, client);
        }
    }

    @Test
    void aDeployedShadowHasMetricsUntilItIsAbandoned() throws Exception {
        try (TestGroup group = group("a", "plain").withHttp().start();
                GroupClient client = group.client()) {
            stage(group, "n1", jar(2, ""));
            DeployRequest.Builder request = DeployRequest.newBuilder().setSha256(StoredJar.sha256(jar(2, "")));
            ask(
                    group,
                    "n1",
                    admin -> admin.deploy(
                            request.setAction(DeployAction.DEPLOY_STAGE).build()));

            pay(client, 3);

            String labels = "{group=\"test\",node=\"n1\",variant=\"plain@deployed\"} ";
            eventually(
                    "all is compared", () -> scrape(group).contains("dsfm_candidate_compared_total" + labels + "3.0"));
            assertThat(scrape(group))
                    .contains(
                            "dsfm_candidate_intended_differences_total" + labels + "3.0",
                            "dsfm_candidate_differences_total" + labels + "0.0",
                            "dsfm_candidate_left_out_total" + labels + "0.0",
                            "dsfm_candidate_behind_inputs" + labels);

            ask(
                    group,
                    "n1",
                    admin -> admin.deploy(
                            request.setAction(DeployAction.DEPLOY_ABANDON).build()));
            assertThat(scrape(group)).doesNotContain("dsfm_candidate_");
        }
    }

    private static String scrape(TestGroup group) {
        URI metrics = group.http("n1").resolve("/metrics");
        try (InputStream in = metrics.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shadowsAFixWhileAnInstanceIsQuarantined() throws Exception {
        var instances = List.of(PRESENT.from(jar(1, "")), PRESENT.from(jar(1, "throws-unable")));
        try (TestGroup group = new TestGroup(directory, "plain")
                        .configure(config -> config.withInstances(instances)
                                .with(config.network().withDeploy(true)))
                        .start();
                GroupClient client = group.client()) {
            NodeParts parts = group.node("n1").parts();
            client.submit(input("throw")).join();
            eventually(
                    "the instance is quarantined",
                    () -> !parts.execution().instances().get(1).isTrusted());

            stage(group, "n1", jar(2, ""));
            DeployRequest.Builder withShadow = DeployRequest.newBuilder().setSha256(StoredJar.sha256(jar(2, "")));
            parts.upgrade()
                    .deployment()
                    .onRequest(withShadow.setAction(DeployAction.DEPLOY_STAGE).build(), "test")
                    .get();
            eventually("the shadow compares", () -> {
                client.submit(input("one")).join();
                return parts.upgrade().shadows().agents().stream()
                        .anyMatch(agent -> agent.status().getCompared() > 0);
            });

            parts.upgrade()
                    .deployment()
                    .onRequest(withShadow.setAction(DeployAction.DEPLOY_ABANDON).build(), "test")
                    .get();
            assertThat(parts.upgrade().shadows().agents()).isEmpty();
            assertThat(FileTree.list(group.config("n1").dataDirectory(), "candidate-*"))
                    .isEmpty();
        }
    }

    /** Only the jars with the rule "schema" have the method P. */
    private static NodeConfig naming(NodeConfig config, String... methods) {
        var permission = new Permission("token:ann", Set.of(Right.QUERY), List.of(methods));
        var tokens = new Tokens("issuer", "audience", "keys", Duration.ofHours(1), false, List.of(permission));
        return config.with(config.network().withCallers(true, tokens));
    }

    @Test
    void aPermissionMayNameAMethodOnceItIsStagedAndEvenAfterItsJarIsGone() throws Exception {
        try (TestGroup group = group("a", "plain").start()) {
            NodeConfig config = group.config("n1");
            group.stop("n1");
            assertThatThrownBy(() -> group.start("n1", naming(config, "P"))).hasMessageContaining("unknown method 'P'");

            group.start("n1", config);
            group.awaitLeader();
            stage(group, "n1", jar(2, "schema"));
            group.stop("n1");
            assertThatThrownBy(() -> group.start("n1", naming(config, "P", "Q")))
                    .hasMessageContaining("unknown method 'Q' (did you mean 'P'?)");

            group.start("n1", naming(config, "P"));
            DeployRequest abandon = DeployRequest.newBuilder()
                    .setAction(DeployAction.DEPLOY_ABANDON)
                    .build();
            ask(group, "n1", admin -> admin.deploy(abandon));
            String staged = StoredJar.sha256(jar(2, "schema"));
            eventually("the jar is deleted", () -> !stored(group, "n1").contains(staged));
            group.stop("n1");

            DsfmNode node = group.start("n1", naming(config, "P"));
            eventually("it is ready", node::isReady);
            assertThat(group.status("n1").getWarningsList().toString()).contains("version 1 lacks: method=P");
        }
    }

    @Test
    void aNodeThatMayFetchJarsJudgesItsPermissionsOnceItHasCaughtUp() throws Exception {
        try (TestGroup group = group("a", "plain", "plain", "plain").start()) {
            group.awaitCaughtUp();
            String absent = group.othersThan(group.awaitLeader()).get(0);
            NodeConfig config = group.config(absent);
            group.stop(absent);
            deploy(group, jar(2, "schema"));

            group.isolate(absent);
            DsfmNode node = group.start(absent, naming(config, "P"));
            try (NodeClient client = NodeClient.connect(config.self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                byte[] envelope = {0x0a, 1, 'X'};
                assertThatThrownBy(client.query(envelope)::join).hasMessageContaining("methods=[P]");
            }
            group.heal(absent);
            eventually("it has fetched the jar with the method", node::isReady);
            group.stop(absent);

            DsfmNode misspelled = group.start(absent, naming(config, "Q"));
            assertThatThrownBy(misspelled::awaitTermination).hasMessageContaining("unknown method 'Q'");
            group.forget(absent).close();
        }
    }

    @Test
    void aNodeOnTheNetworkNeedsPermissions() {
        try (TestGroup group = group("a", "plain")) {
            HostPort any = new HostPort("0.0.0.0", 1);
            for (Network open : List.of(
                    new Network(any, null, null, true, Map.of()), new Network(null, any, null, true, Map.of()))) {
                assertThatThrownBy(() -> ExposureCheck.requireSafeDeploy(
                                group.config("n1").with(open.withDeploy(true))))
                        .hasMessageContaining("permissions");
            }
        }
    }
}

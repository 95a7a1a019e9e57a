package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What commands say to somebody who may not do what they are asked for, and their exit code. */
@Timeout(300)
@Tag("extended")
final class PermissionCommandsIT {

    private static final String PERMISSIONS = """
            permissions:
              - {name: '*.feeders.example.org', may: [submit]}
              - {name: ops, may: [submit, query, follow, administer]}
            """;

    @TempDir
    private Path folder;

    private Certificates certificates;
    private EchoGroup group;

    private CommandRun run(String name, String... command) {
        return CommandRun.of(arguments(name, command));
    }

    private String[] arguments(String name, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--config", group.config("n1").toString(), "--deadline", "60s"));
        all.addAll(List.of("--tls-trust", certificates.trust().toString()));
        all.addAll(List.of("--tls-certificate", certificates.certificate(name).toString()));
        all.addAll(List.of("--tls-key", certificates.key(name).toString()));
        return all.toArray(String[]::new);
    }

    private void assertRefused(String right, String... command) {
        assertRefused(right, run("a.feeders.example.org", command));
    }

    private static void assertRefused(String right, CommandRun refused) {
        assertThat(refused.exitCode()).as(refused.err()).isEqualTo(ExitCode.NOT_PERMITTED.code());
        assertThat(refused.err()).contains("the right '" + right + "' is missing: name=a.feeders.example.org");
    }

    @Test
    void theyNameTheRightThatIsMissingAndEndWithACodeOfItsOwn() throws Exception {
        certificates = Certificates.in(folder.resolve("tls"));
        for (String node : EchoGroup.NODES) {
            certificates.node("echo", node, NodeConfig.ClientCertificates.REQUIRED);
        }
        certificates.client("a.feeders.example.org");
        certificates.client("ops");
        try (DsfmProcesses processes = new DsfmProcesses(folder)) {
            group = new EchoGroup(
                    folder, processes, node -> "127.0.0.1", node -> """
                            tls: {certificate: tls/%s.pem, key: tls/%s.key, trust: tls/ca.pem, client-certificates: required}
                            """.formatted(node, node) + PERMISSIONS);
            group.start("n1");
            group.start("n2");
            // The group's first client id gets its owner although n3 is absent.
            CommandRun submitted = run("a.feeders.example.org", "submit", "--hex", "--client-id", "7", "6869");
            assertThat(submitted.exitCode()).as(submitted.err()).isZero();

            group.start("n3");
            group.awaitExecuted(
                    "n3",
                    1,
                    "--tls-trust=" + certificates.trust(),
                    "--tls-certificate=" + certificates.certificate("ops"),
                    "--tls-key=" + certificates.key("ops"));

            assertRefused("query", "query", "--hex", "00");
            assertRefused("follow", "tail", "--hex", "--from", "first", "--count", "1");
            assertRefused("inspect", "tail", "--hex", "--requests");
            assertRefused("administer", "snapshot");
            // A transfer to the leader asks for nothing, so the first other node decides.
            CommandRun transfer = EchoGroup.NODES.stream()
                    .map(node -> run("a.feeders.example.org", "transfer", node))
                    .filter(run -> !run.out().contains("is already the leader"))
                    .findFirst()
                    .orElseThrow();
            assertRefused("administer", transfer);
            assertThat(run("ops", "transfer", "n1").exitCode()).isNotEqualTo(ExitCode.NOT_PERMITTED.code());
            assertRefused("administer", "backup", folder.resolve("backup").toString());
            assertThat(folder.resolve("backup")).doesNotExist();
            assertRefused("administer", "differences");
            assertRefused("administer", "activate", "2");

            CommandRun foreign = run("ops", "submit", "--hex", "--client-id", "7", "6869");
            assertThat(foreign.exitCode()).isEqualTo(ExitCode.FAILED.code());
            assertThat(foreign.err()).contains("the client id is owned by another client name: clientId=7");
            assertThat(run("ops", "snapshot").exitCode()).isZero();
            assertThat(run("ops", "status").out()).contains("for lack of permission, the last: the ");

            Process poison = processes.start(arguments("ops", "submit", "throw"));
            while (poison.isAlive() && !run("ops", "status").out().contains("threw in an input")) {
                poison.waitFor(100, TimeUnit.MILLISECONDS);
            }
            assertRefused("administer", "skip", "--sequence", "2");
        }
    }
}

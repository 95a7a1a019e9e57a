package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.Member;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands from outside the group's network, with TLS and permissions. The nodes share one file. They advertise
 * {@code localhost}, which is 127.0.0.2 for them, so this process finds nothing at their advertised addresses.
 */
@Timeout(300)
final class OutsideCommandsIT {

    private static final String INSIDE = "127.0.0.2";

    @TempDir
    private Path folder;

    private final List<Integer> ports = FreePorts.find(8);
    private Certificates certificates;

    @Test
    void everyCommandWorksThroughOneNodeWithTheCallersOwnRights() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "this machine has only one address of its own");
        certificates = Certificates.in(folder.resolve("tls"));
        for (String node : List.of("n1", "n2", "n3")) {
            certificates.node("echo", node, NodeConfig.ClientCertificates.REQUIRED);
        }
        certificates.client("ops");
        certificates.client("reader");
        Path hosts = Files.writeString(folder.resolve("hosts"), INSIDE + " localhost\n");
        try (DsfmProcesses processes = new DsfmProcesses(folder, "-Djdk.net.hosts.file=" + hosts)) {
            Path shared = config("shared.yaml", member(1, 1, "") + member(2, 2, ""));
            start(processes, shared, "n1");
            start(processes, shared, "n2");

            succeed("submit", "--hex", "01");
            succeed("transfer", "n2");
            assertThat(succeed("submit", "--hex", "02")).startsWith("2\t");
            succeed("query", "--hex", "00");
            assertThat(succeed("tail", "--hex", "--from", "first", "--count", "2", "--source", "leader"))
                    .hasLineCount(2);
            assertThat(succeed("snapshot")).contains("n1 took", "n2 took");
            succeed("backup", "--from", "n2", folder.resolve("backup").toString());
            assertThat(succeed("member", "list")).doesNotContain("unreachable");
            CommandRun denied = run("reader", "snapshot", "n2");
            assertThat(denied.exitCode()).isEqualTo(ExitCode.NOT_PERMITTED.code());
            assertThat(denied.err()).contains("n2", "name=reader");

            // Only the new member's own file has its external address.
            String external = INSIDE + ":" + clientPort(3);
            Path own = config(
                    "own.yaml",
                    member(1, 1, "") + member(2, 2, "") + member(3, 3, ", external-address: '" + external + "'"));
            Process third = start(processes, own, "n3", "--join");
            assertThat(third.inputReader().readLine()).contains("serves clients");
            succeed(
                    "member",
                    "add",
                    "n3",
                    "--raft-address",
                    "localhost:" + raftPort(3),
                    "--client-address",
                    "localhost:" + clientPort(3));
            assertThat(awaitMembers(member -> !member.getExternalAddress().isEmpty()))
                    .extracting(Member::getExternalAddress)
                    .containsExactly("", "", external);

            // Its new client address is known to nobody else yet.
            third.destroy();
            DsfmProcesses.exitCode(third);
            Process moved = start(
                    processes, config("moved.yaml", member(1, 1, "") + member(2, 2, "") + member(3, 4, "")), "n3");
            assertThat(moved.inputReader().readLine()).contains("serves clients at localhost:" + clientPort(4));
            succeed("member", "set", "n3", "--client-address", "localhost:" + clientPort(4));
            awaitMembers(member -> member.getClientAddress().equals("localhost:" + clientPort(4)));
            assertThat(succeed("status")).contains("n1", "n2", "n3").doesNotContain("cannot connect");
            CommandRun self = CommandRun.of(
                    Map.of("DSFM_NODE", "n2"),
                    "",
                    "status",
                    "--self",
                    "--config",
                    shared.toString(),
                    "--set",
                    "listen=" + INSIDE,
                    "--deadline",
                    "60s");
            assertThat(self.out()).as(self.err()).contains("n2");
        }
    }

    private int raftPort(int place) {
        return ports.get(2 * place - 2);
    }

    private int clientPort(int place) {
        return ports.get(2 * place - 1);
    }

    private String member(int node, int clientPlace, String more) {
        return "  - {node: n%d, raft-address: 'localhost:%d', client-address: 'localhost:%d'%s}%n"
                .formatted(node, raftPort(node), clientPort(clientPlace), more);
    }

    private Path config(String name, String members) throws IOException {
        return Files.writeString(folder.resolve(name), """
                group: echo
                data-directory: data/${node}
                application: echo
                variants: [plain]
                timeouts: {election-min: 1s, election-max: 2s}
                tls: {certificate: 'tls/${node}.pem', key: 'tls/${node}.key', trust: tls/ca.pem, client-certificates: required}
                permissions: [{name: ops, may: [submit, query, follow, administer]}, {name: reader, may: [query]}]
                members:
                """ + members);
    }

    private static Process start(DsfmProcesses processes, Path config, String node, String... more) throws IOException {
        return processes.start(Stream.concat(
                        Stream.of("node", "--no-warm-up", "--config", config.toString(), "--node", node),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    /** Returns n1's members once one of them matches. As a follower, n1 may hear of a change after its command has ended. */
    private List<Member> awaitMembers(Predicate<Member> condition) throws ConfigException, InterruptedException {
        List<Member> members = welcome().getMembersList();
        while (members.stream().noneMatch(condition)) {
            Thread.sleep(50);
            members = welcome().getMembersList();
        }
        return members;
    }

    private Welcome welcome() throws ConfigException {
        ClientTls tls = ClientTls.builder(certificates.trust())
                .certificate(certificates.certificate("ops"))
                .key(certificates.key("ops"))
                .serverName("localhost")
                .build();
        try (NodeClient client =
                NodeClient.connect(new HostPort(INSIDE, clientPort(1)), "echo", tls, Duration.ofSeconds(60))) {
            return client.welcome();
        }
    }

    private String succeed(String... command) {
        CommandRun run = run("ops", command);
        assertThat(run.exitCode()).as("%s: %s", List.of(command), run.err()).isZero();
        return run.out();
    }

    private CommandRun run(String name, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of(
                "--nodes", INSIDE + ":" + clientPort(1), "--tls-server-name", "localhost", "--deadline", "60s"));
        all.addAll(List.of("--tls-trust", certificates.trust().toString()));
        all.addAll(List.of("--tls-certificate", certificates.certificate(name).toString()));
        all.addAll(List.of("--tls-key", certificates.key(name).toString()));
        return CommandRun.of(all.toArray(String[]::new));
    }
}

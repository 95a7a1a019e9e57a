package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.system.LedgerCaller.OverGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real clients call the API ports of a new ledger project, whose three nodes run in processes of their own. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(900)
final class ApiPortIT {

    private static final Path GUIDE = Path.of("../../../docs/guides/other-languages.md");
    /** The interpreter that sees Debian's packages. */
    private static final String PYTHON = "/usr/bin/python3";

    private static final int TRANSFERS = 4_000;
    private static final int ROUNDS = 4;

    private static LedgerProject project;

    @BeforeAll
    static void startGroup(@TempDir Path directory) throws Exception {
        project = new LedgerProject(directory);
        for (int node : LedgerProject.NODES) {
            project.start(node);
        }
        project.awaitServing();
    }

    @AfterAll
    static void stopGroup() throws IOException {
        if (project != null) {
            project.close();
        }
    }

    @Test
    void curl() throws Exception {
        assumeInstalled("curl", "curl --version");
        run("curl");
    }

    @Test
    void grpcurl() throws Exception {
        assumeInstalled("grpcurl", "grpcurl -version");
        run("grpcurl");
    }

    /** The first connection breaks, so the script succeeds only if its retry loop works. */
    @Test
    void python() throws Exception {
        assumeInstalled("python3-grpcio or python3-grpc-tools", PYTHON + " -c 'import grpc, grpc_tools.protoc'");
        int port = project.apiPort(1);
        try (RoundRobinProxy proxy = new RoundRobinProxy(List.of(port))) {
            CompletableFuture<Void> broken = proxy.dropReplies(port).thenRun(() -> proxy.reset(port));

            GuideSection.of(
                            GUIDE,
                            "Python",
                            text -> project.withFreePorts(text.replace(":6101", ":" + proxy.port()))
                                    .replace("$ python3", "$ " + PYTHON))
                    .run(project.workspace());

            assertThat(broken).isCompleted();
            assertThat(attemptsOfATooLargeRequest()).isEqualTo("1 RESOURCE_EXHAUSTED");
        }
    }

    private static String attemptsOfATooLargeRequest() throws IOException, InterruptedException {
        String script = """
                exec(open("pay.py").read().split("\\nexecute(")[0])
                attempts = 0
                class Counted:
                    def with_call(request, **options):
                        global attempts
                        attempts += 1
                        return ledger.Open.with_call(request, **{**options, "timeout": 60})
                try:
                    execute(Counted, OpenRequest.FromString(b"\\x7a\\x80\\x80\\x08" + bytes(1 << 17)))
                except grpc.RpcError as error:
                    print(attempts, error.code().name)
                """;
        return project.workspace()
                .start(Map.of(), PYTHON, "-c", script)
                .finish()
                .strip();
    }

    @Test
    void node() throws Exception {
        assumeInstalled(
                "node, or @grpc/grpc-js and @grpc/proto-loader in NODE_PATH,",
                "node -e 'require.resolve(\"@grpc/grpc-js\"); require.resolve(\"@grpc/proto-loader\")'");
        run("Node.js");
    }

    @Test
    @Order(Integer.MAX_VALUE) // a failure may leave a node down
    void executesEachTransferOnceWhileNodesAreKilled() throws Exception {
        TransferBook book = new TransferBook(project);
        int victim = 0;
        for (int round = 0; round < ROUNDS; round++) {
            if (round == ROUNDS / 2) {
                for (int node : LedgerProject.NODES) {
                    project.snapshot(node);
                }
            }
            int leader = project.awaitLeader();
            victim = round % 2 == 0 ? leader : leader % LedgerProject.NODES.size() + 1;
            long first = (long) round * TRANSFERS / ROUNDS + 1;
            try (KillRound kill = new KillRound(project, book, victim, first, first + TRANSFERS / ROUNDS - 1)) {
                kill.run();
            }
        }

        // The last victim knows the older half of the keys only from its snapshot.
        project.transferLeadership(victim);
        try (LedgerCaller caller = new OverGrpc(project.apiPort(victim), 1)) {
            for (long number = 1; number <= TRANSFERS; number += 20) {
                book.add(number, caller.call(TransferBook.transfer(number), TransferBook.key(number)));
            }
        }

        assertThat(LongStream.rangeClosed(1, TRANSFERS).filter(book::contains).count())
                .isEqualTo(TRANSFERS);
        assertThat(book.repeats()).isGreaterThan(TRANSFERS / 5);
        book.audit();
    }

    private static void run(String heading) throws IOException, InterruptedException {
        GuideSection.of(GUIDE, heading, project::withFreePorts).run(project.workspace());
    }

    private static void assumeInstalled(String name, String check) throws IOException, InterruptedException {
        try (Workspace.Program program = project.workspace().start(Map.of(), "bash", "-c", check)) {
            assumeTrue(program.process().waitFor() == 0, name + " is missing; .ci/run installs it");
        }
    }
}

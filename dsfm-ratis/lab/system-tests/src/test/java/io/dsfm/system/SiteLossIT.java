package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.wire.Envelope;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Archives a ledger under load to an S3 server through faults, loses all nodes, and follows the runbook. */
@Timeout(900)
@Tag("extended")
final class SiteLossIT {

    private static final String ARCHIVE = "s3://backups/ledger";
    private static final int SAVERS = 50;
    private static final int BURST = 20;
    /** Paces the load. Several commands replay all of it. */
    private static final int PAUSE_MILLIS = 100;
    /** One cent from account 101 to account 102, whose balance thus counts the transfers. */
    private static final byte[] TRANSFER = new Envelope("Transfer", new byte[] {8, 101, 16, 102, 24, 1}).encode();

    private final AtomicLong acknowledgedTransfers = new AtomicLong();

    private final Deque<Program> archivers = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path directory;

    private S3Server s3;
    private LedgerProject project;

    @Test
    void restoresAllButTheLastSecondsAndNamesWhatABugChanged() throws Exception {
        try (S3Server server = new S3Server(directory.resolve("s3"));
                LedgerProject created = new LedgerProject(directory, Installation.home(), "ledger", buildJars())) {
            s3 = server;
            project = created;
            edit(text -> text + "\ndeploy: on\n");
            startNodes();
            openAccounts();
            s3.createBucket("backups");
            refuses("archive s3://nothing/ledger -c n1.yaml", 1, "bucket");
            startArchiver();
            startArchiver();
            Future<?> load = threads.submit(this::transfer);
            awaitArchived();
            killLeader();

            s3.signal("STOP");
            assertThat(dsfm("deploy ../buggy.jar --activate --no-shadow -c n1.yaml --deadline 2m"))
                    .contains("runs version 2");
            long badCall = json(dsfm("submit PayInterest {} --json -c n1.yaml --deadline 2m"))
                    .get(0)
                    .get("sequence")
                    .asLong();
            dsfm("snapshot -c n1.yaml --deadline 2m");
            killLeader();
            archivers.getLast().close();
            s3.signal("CONT");
            awaitArchived();
            dsfm("archive " + ARCHIVE + " --once --snapshot -c n1.yaml --deadline 2m");
            long archived = transfers();
            awaitArchived();
            awaitTransfers();

            assertThat(load).isNotDone();

            archivers.forEach(Program::close);
            project.close();
            load.cancel(true);
            FileTree.delete(file("data"));

            followRunbook(archived);
            assertThat(dsfm("verify " + ARCHIVE + " --replay"))
                    .contains("from the initial state", "as in the next snapshot");
            restoreBefore(badCall);
            assertThat(json(dsfm("impact --with ../fixed.jar --json --from " + badCall)))
                    .filteredOn(line -> line.get("kind").asText().equals("row"))
                    .map(row -> row.get("key").asLong())
                    .containsExactlyElementsOf(LongStream.rangeClosed(1, SAVERS)
                            .filter(id -> savings(id) * 3 % 100 >= 50)
                            .boxed()
                            .toList());
        } finally {
            threads.shutdownNow();
            for (Program archiver : archivers) {
                archiver.close();
                System.out.println(archiver.output());
            }
        }
    }

    /** Version 2 pays 3% interest, and should round it half up. Returns version 1. */
    private Path buildJars() throws Exception {
        LedgerJars jars = new LedgerJars(directory.resolve("build"), LedgerProject.PACKAGE);
        for (String name : List.of("buggy", "fixed")) {
            String handler = """
                    public Account payInterest(GetAccountRequest request) {
                        for (long id = 1; id <= %d; id++) {
                            add(id, (account(id).getCents() * 3 + %d) / 100);
                        }
                        return account(1);
                    }
                    """.formatted(SAVERS, name.equals("fixed") ? 50 : 0);
            Path jar = jars.edited(
                    2,
                    proto ->
                            proto.replace("rpc Open", "rpc PayInterest(GetAccountRequest) returns (Account); rpc Open"),
                    code -> code.replace("@OnTimer", handler + "@OnTimer"));
            ServiceJar.withLibraries(jar, directory.resolve(name + ".jar"));
        }
        try (var zip = FileSystems.newFileSystem(directory.resolve("buggy.jar"))) {
            byte[] padding = new byte[9 << 20]; // needs a multipart upload
            new Random(1).nextBytes(padding);
            Files.write(zip.getPath("padding"), padding);
        }
        return ServiceJar.withLibraries(jars.first(), directory.resolve("first.jar"));
    }

    private static long savings(long account) {
        return 1000 + 37 * account;
    }

    private void openAccounts() throws Exception {
        String savers = LongStream.rangeClosed(1, SAVERS)
                .mapToObj(id -> id + "," + savings(id) + "\n")
                .collect(Collectors.joining());
        project.workspace().write("accounts.csv", "id,cents\n" + savers + "101,1000000000\n102,0\n");
        dsfm("submit --file accounts.csv Open -c n1.yaml --deadline 2m");
    }

    private Void transfer() throws Exception {
        String[] nodes =
                LedgerProject.NODES.stream().map(project::clientAddress).toArray(String[]::new);
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(nodes).deadline(LedgerProject.TIMEOUT).build())) {
            for (long count = BURST; ; count += BURST) {
                for (Future<Result> result : Stream.generate(() -> client.submit(TRANSFER))
                        .limit(BURST)
                        .toList()) {
                    result.get();
                }
                acknowledgedTransfers.set(count);
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    private void followRunbook(long archivedTransfers) throws Exception {
        List<String> commands = Files.readAllLines(Path.of("../../../docs/operating/archive.md")).stream()
                .filter(line -> line.startsWith("       ./dsfm "))
                .map(line -> line.strip().substring("./dsfm ".length()))
                .toList();
        edit(text -> text.replaceAll("(?m)^group: .*", "group: restored"));
        Set<String> states = new HashSet<>();
        for (int node : LedgerProject.NODES) {
            String output = dsfm(commands.get(0).replace("restored1", "n" + node));
            states.add(output.replaceAll("(?s).*has the state(.*the group id \\p{XDigit}+).*", "$1"));
        }
        assertThat(states).hasSize(1);
        startNodes();

        long restored = balance("102 -c n1.yaml --deadline 2m");
        System.out.println("acknowledged=" + transfers() + ", restored=" + restored);
        assertThat(restored).isBetween(archivedTransfers, transfers() + BURST);
        assertThat(dsfm("submit Transfer '{\"from\": 101, \"to\": 102, \"cents\": 1}' -c n1.yaml --deadline 2m"))
                .contains(Long.toString(999_999_999 - restored));
        refuses("archive " + ARCHIVE + " -c n1.yaml", 8, "a new location");
        assertThat(dsfm(commands.get(1).replace("restored1", "n1") + " --once --deadline 2m"))
                .contains("caught up");
        project.close();
    }

    private void restoreBefore(long badCall) throws Exception {
        assertThat(dsfm("restore " + ARCHIVE + " -c n1.yaml --set group=before --set data-directory=before --until "
                        + (badCall - 1)))
                .contains("sequence=" + (badCall - 1) + ",");
        assertThat(balance("7 --in before")).isEqualTo(savings(7));
        assertThat(json(dsfm("history accounts 7 --json")))
                .map(change -> change.at("/after/cents").asLong())
                .containsExactly(savings(7), savings(7) * 103 / 100);
    }

    private void startArchiver() throws Exception {
        archivers.add(start("archive " + ARCHIVE + " -c n1.yaml"));
        archivers.getLast().await("is active", 1);
    }

    /** Waits until the archive has all that is acknowledged now. */
    private void awaitArchived() throws Exception {
        long nowMillis = System.currentTimeMillis();
        project.await(
                "the archive has caught up",
                () -> Long.parseLong(s3.get("backups/ledger/head").replaceAll("(?s).*through=(\\d+).*", "$1"))
                        > nowMillis);
    }

    private void killLeader() throws Exception {
        int leader = project.awaitLeader();
        project.kill(leader);
        project.start(leader);
        awaitTransfers();
        project.awaitServing();
    }

    private void awaitTransfers() throws Exception {
        long before = transfers();
        project.await("transfers succeed", () -> transfers() > before + 10 * BURST);
    }

    private long transfers() {
        return acknowledgedTransfers.get();
    }

    private void startNodes() throws Exception {
        for (int node : LedgerProject.NODES) {
            project.start(node);
        }
        project.awaitServing();
    }

    private void edit(UnaryOperator<String> change) throws IOException {
        for (int node : LedgerProject.NODES) {
            Path config = file("n" + node + ".yaml");
            Files.writeString(config, change.apply(Files.readString(config)));
        }
    }

    private long balance(String arguments) throws Exception {
        return json(dsfm("table get accounts " + arguments))
                .get(0)
                .findValue("cents")
                .asLong();
    }

    private static List<JsonNode> json(String output) throws IOException {
        String objects = output.lines().filter(line -> line.startsWith("{")).collect(Collectors.joining());
        return TicketCallers.JSON
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(objects)
                .readAll();
    }

    private void refuses(String arguments, int exitCode, String message) throws Exception {
        try (Program program = start(arguments)) {
            assertThat(program.process().waitFor(2, TimeUnit.MINUTES))
                    .as(program.output())
                    .isTrue();
            assertThat(program.output()).contains(message);
            assertThat(program.process().exitValue()).isEqualTo(exitCode);
        }
    }

    private String dsfm(String arguments) throws Exception {
        String output = start(arguments).finish();
        System.out.println("$ dsfm " + arguments + "\n" + output);
        return output;
    }

    private Program start(String arguments) throws IOException {
        return project.shell(s3.variables() + " DSFM_ARCHIVE=" + ARCHIVE + " exec ./dsfm " + arguments);
    }

    private Path file(String name) {
        return project.workspace().directory().resolve(name);
    }
}

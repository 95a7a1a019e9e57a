package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/operating/upgrading-dsfm.md} from {@code 148a2332}, under a {@link KeyedLoad}. The earlier version
 * creates the project, deploys a jar with an index, and archives the group. Maven builds every jar, as a user would.
 */
@Tag("compatibility")
@Tag("extended")
@Timeout(1200)
final class UpgradingDsfmIT {

    private static final String LEDGER = "src/main/java/com/example/ledger/Ledger.java";
    /** Every transfer moves two entries of this index. */
    private static final String INDEX = "accounts.index(\"by-cents\", Keys.LONG, Account::getCents);";

    private static final String GROUP = " --config n1.yaml --deadline 2m";
    /** Shadows would need six more JVMs, which a busy machine takes minutes to start. */
    private static final String DEPLOY = "deploy target/ledger.jar --activate --no-shadow" + GROUP;

    private final List<Program> archivers = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path earlier;
    private Path current;
    private LedgerProject project;

    @Test
    void keepsEveryTransferAndKeyAndTheIndexAndTheArchive() throws Exception {
        earlier = EarlierBuild.of("148a2332", directory);
        current = Installation.home();
        try (LedgerProject created = new LedgerProject(directory, earlier, "ledger")) {
            project = created;
            startTheEarlierGroup();
            TransferBook book = new TransferBook(project);
            try (KeyedLoad load = new KeyedLoad(project, book)) {
                Program archiver = startArchiver(earlier);
                load.throttleDuring(this::deployAnIndex);
                load.awaitProgress();
                dsfm(earlier, "snapshot" + GROUP); // some keys are in a snapshot, and later ones only in the log

                upgradeTheNodes(load);
                goBackWithOneNode(load);
                replaceArchiver(archiver);
                assertIndexMatchesTable(); // the next version would rebuild a wrong index

                load.throttleDuring(this::updateTheProject);
                load.awaitProgress();
                load.finish(); // retries every key, including those from before the upgrade
            }
            book.audit();
            assertIndexMatchesTable();
            assertArchiveRestoresTheState();
        } finally {
            for (Program archiver : archivers) {
                archiver.close();
                System.out.println(archiver.output());
            }
        }
    }

    private void startTheEarlierGroup() throws Exception {
        MavenProject.buildWithOwnRepository(project.workspace(), "-Dmaven.test.skip");
        for (int node : LedgerProject.NODES) {
            edit("n" + node + ".yaml", "\nmembers:", "\ndeploy: on\nmembers:");
            project.start(node, earlier);
        }
        project.awaitServing();
    }

    private void deployAnIndex() throws Exception {
        edit(LEDGER, "getDefaultInstance());", "getDefaultInstance());" + INDEX);
        edit(LEDGER, "version = 1", "version = 2");
        MavenProject.buildWithOwnRepository(project.workspace(), "-Dmaven.test.skip");
        assertThat(dsfm(earlier, DEPLOY)).contains("runs version 2");
    }

    /** Each node leads when it is stopped, so old and new leaders serve old and new followers. */
    private void upgradeTheNodes(KeyedLoad load) throws Exception {
        for (int node : List.of(1, 2, 3)) {
            lead(node, load);
            dsfm(current, "safe-to-stop --deadline 2m --config n" + node + ".yaml");
            project.stop(node);
            restart(node, current, load);
            if (node == 1) {
                lead(node, load);
            }
        }
    }

    /** All members have had the new features by now, but the group has used none. */
    private void goBackWithOneNode(KeyedLoad load) throws Exception {
        lead(1, load);
        project.snapshot(3); // the earlier version must read it
        project.stop(3);
        project.shell("rm -rf data/n3/raft/*/local").finish();
        restart(3, earlier, load);
        lead(3, load);
        project.kill(3);
        load.awaitProgress();
        restart(3, current, load);
    }

    private void replaceArchiver(Program archiver) throws Exception {
        awaitArchived(); // by the earlier archiver, from new nodes
        archiver.process().destroy();
        archiver.process().waitFor();
        startArchiver(current);
    }

    private void updateTheProject() throws Exception {
        String update = "DSFM_CACHE='" + Installation.CACHE + "' '" + current.resolve("dsfm") + "' update";
        assertThat(project.shell(update).finish())
                .contains("changed dsfm.version from 0.1.0-SNAPSHOT-", "dsfm: replaced", "Increase 'version'")
                .doesNotContain("warning:");
        assertThat(project.shell(update).finish()).contains("already uses");
        edit(LEDGER, "version = 2", "version = 3");
        MavenProject.buildWithOwnRepository(project.workspace(), "-DskipTests"); // but the earlier tests must compile

        assertThat(project.shell("./dsfm --version").finish()).contains("dsfm " + MavenProject.version());
        assertThat(dsfm(current, DEPLOY)).contains("runs version 3");
    }

    /** One dump shows both at the same sequence. */
    private void assertIndexMatchesTable() throws Exception {
        Set<String> expected = new HashSet<>();
        List<String> entries = new ArrayList<>();
        for (JsonNode line : json(dsfm(current, "table dump accounts by-cents" + GROUP))) {
            if (line.get("table").asText().equals("accounts")) {
                expected.add(
                        line.at("/row/cents").asLong() + ":" + line.get("key").asLong());
            } else {
                entries.add(line.at("/key/0").asLong() + ":" + line.at("/key/1").asLong());
            }
        }
        assertThat(entries).hasSizeGreaterThanOrEqualTo(100).containsExactlyInAnyOrderElementsOf(expected);
    }

    private void assertArchiveRestoresTheState() throws Exception {
        Set<List<String>> states = new HashSet<>();
        project.await("all nodes have the same sequence and digest", () -> {
            states.clear();
            String status = dsfm(current, "status --json --config n1.yaml 2>/dev/null || true");
            List<JsonNode> instances = TicketCallers.JSON.readTree(status).findValues("instances");
            for (JsonNode ofNode : instances) {
                states.add(List.of(
                        ofNode.at("/0/sequence").asText(),
                        ofNode.at("/0/digest").asText()));
            }
            return instances.size() == LedgerProject.NODES.size() && states.size() == 1;
        });
        String sequence = states.iterator().next().get(0);
        String digest = states.iterator().next().get(1);
        awaitArchived();
        archivers.forEach(Program::close);
        project.close();

        String restore = "restore archive --config n1.yaml --set group=restored --set data-directory=restored --until ";
        assertThat(dsfm(current, restore + sequence)).contains("sequence=" + sequence + ",", "digest=" + digest);
        // Fails on a gap, and executes what both archivers wrote with the jars of all three versions.
        dsfm(current, "verify archive --replay");
    }

    private void lead(int node, KeyedLoad load) throws Exception {
        project.transferLeadership(node);
        load.awaitProgress();
    }

    private void restart(int node, Path home, KeyedLoad load) throws Exception {
        project.start(node, home);
        load.awaitServing();
    }

    private Program startArchiver(Path home) throws Exception {
        Program archiver = project.shell(launcherOf(home) + "exec ./dsfm archive archive --config n1.yaml");
        archivers.add(archiver);
        archiver.await("is active", 1);
        awaitArchived();
        return archiver;
    }

    /** Waits until the archive has all that is acknowledged now. */
    private void awaitArchived() throws Exception {
        long nowMillis = System.currentTimeMillis();
        Path head = project.workspace().directory().resolve("archive/head");
        project.await(
                "the archive has caught up",
                () -> Files.exists(head)
                        && Long.parseLong(Files.readString(head).replaceAll("(?s).*through=(\\d+).*", "$1"))
                                > nowMillis);
    }

    private void edit(String name, String old, String replacement) throws IOException {
        Path file = project.workspace().directory().resolve(name);
        String text = Files.readString(file);
        assertThat(text).containsOnlyOnce(old);
        Files.writeString(file, text.replace(old, replacement));
    }

    private String dsfm(Path home, String arguments) throws Exception {
        String output = project.shell(launcherOf(home) + "./dsfm " + arguments).finish();
        System.out.println("$ dsfm " + arguments + "\n" + output);
        return output;
    }

    /** Returns the variables with which the project's launcher runs the DSFM in {@code home}. */
    private static String launcherOf(Path home) {
        return "export DSFM_HOME='" + home + "' DSFM_CACHE='" + Installation.cacheOf(home) + "'; ";
    }

    private static List<JsonNode> json(String output) throws IOException {
        String objects = output.lines().filter(line -> line.startsWith("{")).collect(Collectors.joining());
        return TicketCallers.JSON
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(objects)
                .readAll();
    }
}

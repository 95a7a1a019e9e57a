package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.cli.Tutorial.Command;
import io.dsfm.ratis.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the commands of the runbooks into one group that has TLS, changed members and an activated version. The steps
 * that the pages give in prose are the shell functions in {@code runbooks.sh}.
 *
 * <p>Classes start in alphabetical order. This one takes minutes, so its name makes it start early.
 */
@Tag("extended")
final class EveryRunbookIT {

    private static final Path PAGES = Path.of("../../docs/operating");
    private static final Pattern PORT = Pattern.compile("(?:127\\.0\\.0\\.1|10\\.0\\.0\\.7):([78])10([1-4])");

    @TempDir
    private Path directory;

    private final List<Command> commands = new ArrayList<>();
    /** A Raft and a client port for each of four nodes, and for the new address of a node that moves. */
    private final List<Integer> ports = FreePorts.find(10);

    @Test
    @Timeout(960)
    void everyRunbookWorksAsWritten() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "openssl is not installed");
        startGroup();
        changeMembers();
        replaceADisk();
        forceRecovery();
        backUp();
        recoverFromQuorumLoss();
        restore();

        try (Terminal terminal = new Terminal(directory)) {
            terminal.run(commands);
        }
    }

    private void startGroup() throws IOException {
        // This terminal's class path has a CDS archive, but also another application named "ledger".
        type("./dsfm new ../ledger --sample ledger --application bank", "cd ../ledger");
        // A service needs the real Maven, not the stand-in at the front of the path.
        type("build() { PATH=${PATH#*:} mvn -B -q package -Dmaven.test.skip; }");
        type("build", "cp target/bank.jar ledger-1.jar");
        type("sed -i 's/version = 1/version = 2/' src/main/java/com/example/*/Ledger.java");
        type("build", "cp target/bank.jar ledger-2.jar");
        type("ports=(" + String.join(" ", ports.stream().map(String::valueOf).toList()) + ")");
        type("source '" + Path.of("src/test/resources/runbooks.sh").toAbsolutePath() + "'");
        Files.write(directory.resolve("certificates"), block("security.md", "Enable TLS"));
        type("certify ledger n1 n2 n3 n4", "configure ledger 1 2 3", "start n1 n2 n3", "ready n1");
        type("open_accounts 100");
        follow("recovery.md", "Replay a log");
        type("./dsfm activate 2 --despite-differences --config n1.yaml --deadline 1m");
        type("./dsfm snapshot --config n1.yaml --deadline 1m");
    }

    private void changeMembers() throws IOException {
        type("configure_one ledger 4  1 2 3 4");
        follow("members.md", "Add a node");
        follow("members.md", "Remove a node");
        type("wait ${pid[n4]}", "rm -r data/n4", "add 1");

        type("crash n1", "configure_one ledger 4  2 3 4", "start_joining n4");
        follow("members.md", "Replace a machine");
        type("configure ledger 2 3 4", "add 1");

        type("./dsfm member list --config n2.yaml", "stop n3", "moved=3", "configure ledger 2 3 4", "start n3");
        follow("members.md", "Move a node", "n1", "n2");
        type("add 1");
    }

    /** The rebuilt node no longer has the old version either. */
    private void replaceADisk() {
        type("stop n3", "rm -r data/n3", "variants=$NEW_ONLY", "configure ledger 2 3 4", "start n3", "ready n3");
        type("add 1", "expect 104");
    }

    private void forceRecovery() throws IOException {
        type("ready n2 n3 n4", "./dsfm snapshot --config n2.yaml --deadline 1m", "power_cut n2 n3 n4");
        type("./dsfm force-recovery --config n2.yaml; (($? == 2)) && [[ ! -e data/n2/stopped-in-order ]]");
        follow("recovery.md", "Force recovery without a lost node", "n1", "n2");
        follow("recovery.md", "Force recovery without a lost node", "n1", "n3");
        type("start n2 n3", "add 1", "expect 105", "! ./dsfm force-recovery --config n2.yaml --accept-loss");
        type("expect_higher_id");
    }

    private void backUp() throws IOException {
        type("sequence=$(submit Open '{\"id\": 3}' | cut -f 1)", "add 1");
        follow("backups.md", "Back up", "n1", "n2");
        type("gunzip <ledger.backup.gz >piped.backup", "./dsfm verify piped.backup", "add 1");
    }

    private void recoverFromQuorumLoss() throws IOException {
        type("stop n2", "crash n3", "certify again n1 n2 n3", "prepare_restored again 1");
        follow("recovery.md", "Recover from quorum loss", "n1.yaml", "n2.yaml");
        type("! ./dsfm node --config n2.yaml");
        type("start restored1", "entry=restored1", "expect 107", "expect_higher_id", "stop restored1");
    }

    /** The third node is not restored, and copies the data. */
    private void restore() throws IOException {
        type("certify third n1 n2 n3", "prepare_restored third 1 2 3");
        follow("backups.md", "Restore");
        follow("backups.md", "Restore", "restored1", "restored2");
        type("start restored1 restored2 restored3", "expect 106", "expect_higher_id", "add 1", "ready restored3");
        type("crash restored1 restored2 restored3");

        type("certify earlier n1", "prepare_restored earlier 1");
        type(block("backups.md", "Restore to a point in time").get(0).replace("41200", "$sequence"));
        type("start restored1", "expect 105", "crash restored1");
    }

    private void type(String... lines) {
        for (String line : lines) {
            commands.add(new Command("{ " + line + "\n} >&2", List.of()));
        }
    }

    private void follow(String page, String heading) throws IOException {
        follow(page, heading, "", "");
    }

    /** Types a section's commands, with one name replaced and with free local ports. */
    private void follow(String page, String heading, String name, String replacement) throws IOException {
        for (String line : block(page, heading)) {
            String local = PORT.matcher(line.strip().replace(name, replacement)).replaceAll(address -> {
                int node = address.group().startsWith("10.") ? 5 : Integer.parseInt(address.group(2));
                return "127.0.0.1:"
                        + ports.get(2 * (node - 1) + (address.group(1).equals("7") ? 0 : 1));
            });
            type(local.startsWith("./dsfm node ") ? "launch n4 " + local : local);
        }
    }

    private static List<String> block(String page, String heading) throws IOException {
        List<String> lines = Files.readAllLines(PAGES.resolve(page)).stream()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("    "))
                .toList();
        assertThat(lines).as("%s: %s", page, heading).isNotEmpty();
        return lines;
    }
}

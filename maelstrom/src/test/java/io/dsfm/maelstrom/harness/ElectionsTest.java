package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the node logs say about leaders. {@link RunScriptTest} gives the same cases to the script. */
final class ElectionsTest {

    private static final String TRANSFER =
            "INFO  [peering] NodeLifecycle node state changed: node=n0, from=LEADER, to=TRANSFERRING, group=maelstrom\n";

    /** The logs of two nodes, and what follows from them. */
    record Logs(String first, String second, boolean isSingleTerm, String summary) {

        List<Path> write(Path directory) throws IOException {
            Files.createDirectories(directory);
            return List.of(
                    Files.writeString(directory.resolve("n0.log"), first),
                    Files.writeString(directory.resolve("n1.log"), second));
        }
    }

    static List<Logs> logs() {
        return List.of(
                new Logs("", "", false, "leader changes: unknown, because the node logs name no leader"),
                new Logs(leads(0, 3), "", true, "leader changes: 0; no failover was tested"),
                new Logs(leads(0, 1) + leads(0, 2), "", false, "leader changes: 0; no failover was tested"),
                new Logs(leads(0, 1) + leads(0, 10), leads(1, 9), false, "leader changes: 2; failovers: 2"),
                new Logs(leads(0, 1) + TRANSFER, leads(1, 2), false, "leader changes: 1; no failover was tested"),
                new Logs(leads(0, 1) + TRANSFER + leads(0, 3), leads(1, 2), false, "leader changes: 2; failovers: 1"));
    }

    private static String leads(int node, int term) {
        return "INFO  [updater] NodeEvents this node leads: node=n" + node + ", group=maelstrom, term=" + term
                + ", fromIndex=0\n";
    }

    @ParameterizedTest
    @MethodSource("logs")
    void onlyAnUnplannedChangeToAnotherNodeIsAFailover(Logs logs, @TempDir Path directory) throws IOException {
        Elections elections = Elections.read(logs.write(directory));

        assertThat(elections.summary()).isEqualTo(logs.summary());
        assertThat(elections.isSingleTerm()).isEqualTo(logs.isSingleTerm());
    }
}

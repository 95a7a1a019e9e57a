package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the node logs say about leaders. {@link RunScriptTest} gives the same cases to the script. */
final class ElectionsTest {

    private static final String TRANSFER =
            "INFO  [peering] NodeLifecycle node state changed: node=n0, from=LEADER, to=TRANSFERRING, group=maelstrom\n";

    private static final String NO_FAILOVER = "no failover was tested";

    /**
     * The logs of two nodes, and what follows from them.
     *
     * @param okTerms the terms in which an operation is acknowledged. Term n starts at second n
     */
    record Logs(String first, String second, List<Integer> okTerms, boolean isSingleTerm, String summary) {

        List<Path> write(Path directory) throws IOException {
            Files.createDirectories(directory);
            return List.of(
                    Files.writeString(directory.resolve("n0.log"), first),
                    Files.writeString(directory.resolve("n1.log"), second));
        }

        NavigableSet<Instant> okTimes() {
            return okTerms.stream()
                    .map(term -> Instant.parse("2026-03-01T10:00:00.002Z").plusSeconds(term))
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        /** The operations as Maelstrom logs them. One fails in each term without an acknowledged one. */
        String jepsenLog() {
            String line = "2026-03-01 12:00:%02d,002{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 7\t%s\t:write\t[0 2]";
            return IntStream.rangeClosed(0, 10)
                    .mapToObj(term -> line.formatted(term, okTerms.contains(term) ? ":ok" : ":fail"))
                    .collect(Collectors.joining("\n"));
        }
    }

    static List<Logs> logs() {
        String thereAndBack = leads(0, 1) + leads(0, 10);
        return List.of(
                new Logs("", "", List.of(1), false, "leader changes: unknown, because the node logs name no leader"),
                new Logs(leads(0, 3), "", List.of(3), true, "leader changes: 0; " + NO_FAILOVER),
                changes(leads(0, 1) + leads(0, 2), "", List.of(1, 2), "0; " + NO_FAILOVER),
                changes(thereAndBack, leads(1, 9), List.of(1, 9, 10), "2; failovers: 2"),
                changes(thereAndBack, leads(1, 9), List.of(9, 10), "2; failovers: 1"),
                changes(thereAndBack, leads(1, 9), List.of(1, 9), "2; failovers: 1"),
                changes(thereAndBack, leads(1, 9), List.of(1, 10), "2; failovers: 1"),
                changes(thereAndBack, leads(1, 9), List.of(9), "2; " + NO_FAILOVER),
                changes(thereAndBack, leads(1, 9), List.of(), "2; " + NO_FAILOVER),
                changes(leads(0, 1) + TRANSFER, leads(1, 2), List.of(1, 2), "1; " + NO_FAILOVER),
                changes(leads(0, 1) + TRANSFER + leads(0, 3), leads(1, 2), List.of(1, 2, 3), "2; failovers: 1"));
    }

    private static Logs changes(String first, String second, List<Integer> okTerms, String summary) {
        return new Logs(first, second, okTerms, false, "leader changes: " + summary);
    }

    private static String leads(int node, int term) {
        return "2026-03-01T12:00:%02d.001+02:00".formatted(term) + " INFO  [updater] NodeEvents this node leads: node=n"
                + node + ", group=maelstrom, term=" + term + ", fromIndex=0\n";
    }

    @ParameterizedTest
    @MethodSource("logs")
    void aFailoverIsAnUnplannedChangeOfLeaderBetweenAcknowledgedOperations(Logs logs, @TempDir Path directory)
            throws IOException {
        Elections elections = Elections.read(logs.write(directory), logs.okTimes());

        assertThat(elections.summary()).isEqualTo(logs.summary());
        assertThat(elections.isSingleTerm()).isEqualTo(logs.isSingleTerm());
    }
}

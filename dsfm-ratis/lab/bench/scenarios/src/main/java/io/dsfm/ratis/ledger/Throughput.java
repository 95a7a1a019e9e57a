package io.dsfm.ratis.ledger;

import io.dsfm.ratis.harness.report.Numbers;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares groups that stay up and take turns, so that other load on the machine affects all alike. */
@Command(name = "throughput", description = "Compares the group throughput of the ledger on tables and on the SPI.")
final class Throughput extends LedgerBench.Benchmark {

    @Option(names = "--accounts", defaultValue = "1000000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--engine", defaultValue = "heap", description = "heap or disk.")
    LedgerBench.EngineName engine;

    @Option(names = "--window", defaultValue = "256,1024", split = ",", description = "Transfers in flight.")
    List<Integer> windows;

    @Option(names = "--warm-up", defaultValue = "40", description = "Seconds of load on each group before the rounds.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Rounds; each measures every group.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "4", description = "Seconds per group and round.")
    int seconds;

    @Override
    int run() throws InterruptedException {
        PrintWriter out = out();
        out.printf("starting three groups of three nodes, with %,d accounts each%n", accounts);
        try (LedgerGroup tables = start(engine.variant(), Requests.TABLES);
                LedgerGroup tree = start(SpiLedger.TREE, Requests.SPI);
                LedgerGroup hash = start(SpiLedger.HASH, Requests.SPI)) {
            out.printf("warming up for 3 x %d s%n", warmUpSeconds);
            for (LedgerGroup group : List.of(tables, tree, hash)) {
                group.openAccounts(accounts);
                group.measure(Collections.max(windows), Duration.ofSeconds(warmUpSeconds));
            }
            for (int window : windows) {
                compare(window, tables, tree, hash);
            }
        }
        return 0;
    }

    private LedgerGroup start(String variant, Requests requests) {
        Path directory = LedgerBench.scratchDirectory().resolve(variant);
        return new LedgerGroup(requests, variant, directory, Collections.max(windows), config -> config);
    }

    private void compare(int window, LedgerGroup tables, LedgerGroup tree, LedgerGroup hash)
            throws InterruptedException {
        PrintWriter out = out();
        Duration time = Duration.ofSeconds(seconds);
        double[] ofTree = new double[rounds];
        double[] ofHash = new double[rounds];
        out.printf("transfers per second with %,d in flight%nround   tables  SPI, tree  SPI, hash%n", window);
        for (int round = 0; round < rounds; round++) {
            double byTables = tables.measure(window, time);
            double byTree = tree.measure(window, time);
            double byHash = hash.measure(window, time);
            ofTree[round] = 100 * byTables / byTree;
            ofHash[round] = 100 * byTables / byHash;
            out.printf("%5d  %,7.0f  %,9.0f  %,9.0f%n", round + 1, byTables, byTree, byHash);
        }
        out.printf("tables reach %s of the tree, and %s of the hash map%n", median(ofTree), median(ofHash));
    }

    private static String median(double[] percents) {
        Arrays.sort(percents);
        int last = percents.length - 1;
        double median = Numbers.median(percents);
        return String.format(Locale.ROOT, "%.0f %% (%.0f to %.0f)", median, percents[0], percents[last]);
    }
}

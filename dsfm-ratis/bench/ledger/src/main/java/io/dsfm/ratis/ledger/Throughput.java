package io.dsfm.ratis.ledger;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares two groups that stay up and take turns, so that other load on the machine affects both alike. */
@Command(name = "throughput", description = "Compares the group throughput of the ledger on tables and on the SPI.")
final class Throughput implements Callable<Integer> {

    @Mixin
    LedgerBench.Common common;

    @Option(names = "--accounts", defaultValue = "1000000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--engine", defaultValue = "heap", description = "heap or disk.")
    LedgerBench.EngineName engine;

    @Option(names = "--window", defaultValue = "1024", description = "Transfers in flight.")
    int window;

    @Option(names = "--warm-up", defaultValue = "45", description = "Seconds of load on each group before the rounds.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "7", description = "Rounds; each measures both groups.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "10", description = "Seconds per group and round.")
    int seconds;

    @Override
    public Integer call() throws InterruptedException {
        common.requirePositiveOptions();
        PrintWriter out = common.out();
        Path directory = LedgerBench.scratchDirectory();
        out.printf("starting two groups of three nodes, with %,d accounts each%n", accounts);
        try (LedgerGroup spi = new LedgerGroup(
                        SpiLedger.APPLICATION, SpiLedger.VARIANT, Requests.SPI, directory.resolve("spi"), window);
                LedgerGroup tables = new LedgerGroup(
                        TableLedger.APPLICATION,
                        engine.variant(),
                        Requests.TABLES,
                        directory.resolve("tables"),
                        window)) {
            spi.openAccounts(accounts);
            tables.openAccounts(accounts);
            out.printf("warming up for 2 x %d s%n", warmUpSeconds);
            spi.measure(Duration.ofSeconds(warmUpSeconds));
            tables.measure(Duration.ofSeconds(warmUpSeconds));

            double[] percents = new double[rounds];
            out.printf("round  SPI per s  tables per s  tables / SPI%n");
            for (int round = 0; round < rounds; round++) {
                double bySpi = spi.measure(Duration.ofSeconds(seconds));
                double byTables = tables.measure(Duration.ofSeconds(seconds));
                percents[round] = 100 * byTables / bySpi;
                out.printf("%5d  %,9.0f  %,12.0f  %10.0f %%%n", round + 1, bySpi, byTables, percents[round]);
            }
            Arrays.sort(percents);
            out.printf(
                    "median: %.0f %% (%.0f to %.0f %%)%n",
                    (percents[(rounds - 1) / 2] + percents[rounds / 2]) / 2, percents[0], percents[rounds - 1]);
        }
        return 0;
    }
}

package io.dsfm.ratis.ledger;

import io.dsfm.ratis.bench.driver.Experiment;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.bench.driver.Spread;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares groups that stay up and take turns, so that other load on the machine affects all alike. */
@Command(name = "throughput", description = "Compares the group throughput of the ledger on tables and on the SPI.")
final class Throughput extends ScenarioCommand {

    private static final String TABLES = "tables";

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
    protected void run(Recorder recorder) throws Exception {
        PrintWriter out = out();
        out.printf("starting three groups of three nodes, with %,d accounts each%n", accounts);
        try (LedgerGroup tables = start(engine.variant(), Requests.TABLES);
                LedgerGroup tree = start(SpiLedger.TREE, Requests.SPI);
                LedgerGroup hash = start(SpiLedger.HASH, Requests.SPI)) {
            out.printf("warming up for 3 x %d s%n", warmUpSeconds);
            for (LedgerGroup group : List.of(tables, tree, hash)) {
                group.openAccounts(accounts);
                StrictLoad.closed(Collections.max(windows))
                        .apply(group.nativeClient(false), Duration.ofSeconds(warmUpSeconds));
            }
            for (int window : windows) {
                StrictLoad load = StrictLoad.closed(window);
                List<Experiment> groups = List.of(
                        experiment(TABLES, tables, load),
                        experiment("SPI, tree", tree, load),
                        experiment("SPI, hash", hash, load));
                Rounds.of(rounds).record(groups, recorder);
                print("Throughput, " + load.title(), table(recorder.results().of(load.title())));
            }
        }
    }

    private Experiment experiment(String name, LedgerGroup group, StrictLoad load) {
        Duration time = Duration.ofSeconds(seconds);
        return new Experiment(name, load.title(), () -> Figures.of(load.apply(group.nativeClient(false), time)));
    }

    private static Table table(Results results) {
        Spread tables = results.ofSetup(TABLES).spread(Figures.PER_SECOND);
        Table table = new Table("ledger", ">transfers/s", ">tables reach, %");
        for (Results ledger : results.groupBy(Results.SETUP)) {
            Spread rate = ledger.spread(Figures.PER_SECOND);
            table.row(
                    ledger.setup(),
                    rate.text(),
                    tables.dividedBy(rate).times(100).text());
        }
        return table;
    }

    private LedgerGroup start(String variant, Requests requests) {
        Path directory = scratchDirectory().resolve(variant);
        return new LedgerGroup(requests, variant, directory, Collections.max(windows), config -> config);
    }
}

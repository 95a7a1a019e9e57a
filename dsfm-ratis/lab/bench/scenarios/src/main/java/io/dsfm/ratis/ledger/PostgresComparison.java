package io.dsfm.ratis.ledger;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the same transfers on DSFM and on PostgreSQL. */
@Command(name = "postgres", description = "Compares the ledger with PostgreSQL, with two standbys and quorum commit.")
final class PostgresComparison extends ScenarioCommand {

    /** The warm-up of each load on servers that only have caches to fill. */
    private static final Duration CACHE_WARM_UP = Duration.ofSeconds(2);

    /** A closed loop of transfers, which throws if one fails. */
    private interface Route {
        Figures measure(int inFlight, Duration time) throws IOException, InterruptedException;
    }

    /** A row of the table, which shows a single transfer and the best of the windows. */
    private record Row(String name, List<Integer> windows, Servers servers, Route route) {

        /** The numbers of transfers in flight, starting with the single transfer. */
        List<Integer> loads() {
            return Stream.concat(Stream.of(1), windows.stream()).distinct().toList();
        }
    }

    @Option(names = "--accounts", defaultValue = "100000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--warm-up", defaultValue = "180", description = "Seconds of warm-up, shared by DSFM's rows.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Rounds; each measures every row.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "2", description = "Seconds per load, row and round.")
    int seconds;

    @Option(
            names = "--checkpoint",
            description = "In each turn, make every server of the measured system take a snapshot or checkpoint.")
    boolean requestsCheckpoints;

    @Option(
            names = "--window",
            defaultValue = "64,1000",
            split = ",",
            description = "Transfers in flight to try on DSFM.")
    List<Integer> windows;

    @Option(
            names = "--connections",
            defaultValue = "2,4,16,64",
            split = ",",
            description = "Connections to try on PostgreSQL.")
    List<Integer> connections;

    @Option(names = "--uniform-only", description = "Leave out the rows in which every transfer pays one hot account.")
    boolean isUniformOnly;

    @Override
    protected void run(Recorder recorder) throws Exception {

        PostgresCluster postgres =
                new PostgresCluster(scratchDirectory().resolve("postgres"), Requests.roundedUp(accounts));
        out().println(postgres.start(Collections.max(connections)));
        try (LedgerGroup group = LedgerGroup.withApiPorts(Collections.max(windows))) {
            group.openAccounts(accounts);
            List<Row> rows = new ArrayList<>();
            for (boolean isHot : isUniformOnly ? List.of(false) : List.of(false, true)) {
                String load = isHot ? "hot" : "uniform";
                Route pgbench = (clients, time) -> postgres.pgbench(load, clients, time);
                Route javaClient = through(() -> group.nativeClient(isHot));
                Route grpc = through(() -> group.leaderPortWithKeys(isHot));
                rows.add(new Row(load + ", PostgreSQL", connections, postgres, pgbench));
                rows.add(new Row(load + ", DSFM, Java client", windows, group, javaClient));
                rows.add(new Row(load + ", DSFM, gRPC with keys", windows, group, grpc));
            }
            warmUp(rows);
            Rounds.of(rounds).run(rows, (row, round) -> {
                TimeUnit.SECONDS.sleep(1); // for the background work that the previous row has left
                for (int inFlight : row.loads()) {
                    recorder.record(
                            row.name(), title(inFlight), takeTurn(row, inFlight).add("round", round));
                }
            });
        }
        print("A single transfer, and the peak rate (milliseconds)", table(recorder.results()));
    }

    /** A route that asks for its sender before each turn, because the leader may have changed. */
    private static Route through(Supplier<Sender> sender) {
        return (inFlight, time) -> Figures.of(StrictLoad.closed(inFlight).apply(sender.get(), time));
    }

    private static String title(int inFlight) {
        return inFlight + " in flight";
    }

    private void warmUp(List<Row> rows) throws IOException, InterruptedException {
        out().printf("warming up for %d s%n", warmUpSeconds);
        long compiledRows =
                rows.stream().filter(row -> row.servers().hasJitCompiler()).count();
        for (Row row : rows) {
            Duration perLoad = row.servers().hasJitCompiler()
                    ? Duration.ofSeconds(warmUpSeconds)
                            .dividedBy(compiledRows * row.loads().size())
                    : CACHE_WARM_UP;
            // The windows come first, because cold servers would execute few single transfers.
            for (int i = row.loads().size() - 1; i >= 0; i--) {
                row.route().measure(row.loads().get(i), perLoad);
            }
        }
    }

    private Figures takeTurn(Row row, int inFlight) throws IOException, InterruptedException, ExecutionException {
        Duration time = Duration.ofSeconds(seconds);
        long before = row.servers().checkpoints();
        FutureTask<Boolean> requested = new FutureTask<>(() -> {
            row.servers().checkpoint();
            return true;
        });
        if (requestsCheckpoints) {
            // Early enough for the checkpoints and their after-effects to fall into the turn.
            CompletableFuture.delayedExecutor(time.dividedBy(4).toMillis(), TimeUnit.MILLISECONDS)
                    .execute(requested);
        }
        Figures figures = row.route().measure(inFlight, time);
        figures.add("checkpoints", row.servers().checkpoints() - before);
        if (requestsCheckpoints) {
            requested.get(); // a late one counts for no turn, and must not disturb the next
        }
        return figures;
    }

    private static Table table(Results results) {
        Table table = new Table(
                "",
                ">single p50",
                ">p99",
                ">peak per second",
                ">with",
                ">p99 at the peak",
                ">all checkpoints, single / peak");
        Comparator<Results> byRate = Comparator.comparingDouble(
                load -> load.spread(Figures.PER_SECOND).median());
        for (Results row : results.groupBy(Results.SETUP)) {
            Results single = row.of(title(1));
            Results peak = Collections.max(row.groupBy(Results.MEASUREMENT), byRate);
            table.row(
                    row.setup(),
                    single.millis(Figures.P50).text(),
                    single.millis(Figures.P99).text(),
                    peak.spread(Figures.PER_SECOND).text(),
                    peak.measurement(),
                    peak.millis(Figures.P99).text(),
                    checkpoints(single) + " / " + checkpoints(peak));
        }
        return table;
    }

    private static String checkpoints(Results turns) {
        return Figures.text(turns.spread("checkpoints").sum());
    }
}

package io.dsfm.ratis.ledger;

import io.dsfm.ratis.cluster.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the same transfers on DSFM and on PostgreSQL, whose servers and client {@code postgres/cluster.sh} drives. */
@Command(name = "postgres", description = "Compares the ledger with PostgreSQL, with two standbys and quorum commit.")
final class PostgresComparison extends LedgerBench.Benchmark {

    @Mixin
    Comparison comparison;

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

    private final Path directory = LedgerBench.scratchDirectory().resolve("postgres");

    @Override
    int run() throws IOException, InterruptedException {
        int accounts = ((comparison.accounts - 1) / Requests.ACCOUNTS_PER_OPEN + 1) * Requests.ACCOUNTS_PER_OPEN;
        out().println(script("start", FreePorts.find(1).get(0), accounts, Collections.max(connections)));
        try (LedgerGroup group = LedgerGroup.withApiPorts(Collections.max(windows))) {
            group.openAccounts(accounts);
            for (boolean isHot : List.of(false, true)) {
                String load = isHot ? "hot" : "uniform";
                comparison.add(
                        load + ", PostgreSQL", connections, (clients, time) -> pgbench(load, accounts, clients, time));
                comparison.add(
                        load + ", DSFM, Java client", windows, Comparison.through(() -> group.nativeClient(isHot)));
                comparison.add(
                        load + ", DSFM, gRPC with keys",
                        windows,
                        Comparison.through(() -> group.leaderPortWithKeys(isHot)));
            }
            comparison.run(out());
        }
        return 0;
    }

    private Comparison.Sample pgbench(String load, int accounts, int clients, Duration time)
            throws IOException, InterruptedException {
        List<String> lines = script("load", load, accounts, clients, Math.max(1, time.toSeconds()))
                .lines()
                .toList();
        Histogram nanos = new Histogram(3);
        int last = lines.size() - 1;
        lines.subList(0, last).forEach(micros -> nanos.recordValue(1_000 * Long.parseLong(micros)));
        return new Comparison.Sample(nanos, Double.parseDouble(lines.get(last)));
    }

    private String script(Object... arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(
                        Stream.of(System.getProperty("dsfm.bench.postgres"), directory), Stream.of(arguments))
                .map(String::valueOf)
                .toList();
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("a PostgreSQL command failed: command=" + command);
        }
        return output.strip();
    }
}

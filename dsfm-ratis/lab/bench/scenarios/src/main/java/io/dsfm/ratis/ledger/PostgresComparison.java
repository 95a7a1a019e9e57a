package io.dsfm.ratis.ledger;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the same transfers on DSFM and on PostgreSQL. */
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

    @Option(names = "--uniform-only", description = "Leave out the rows in which every transfer pays one hot account.")
    boolean isUniformOnly;

    @Override
    int run() throws IOException, InterruptedException, ExecutionException {
        int accounts = ((comparison.accounts - 1) / Requests.ACCOUNTS_PER_OPEN + 1) * Requests.ACCOUNTS_PER_OPEN;
        PostgresCluster postgres =
                new PostgresCluster(LedgerBench.scratchDirectory().resolve("postgres"), accounts);
        out().println(postgres.start(Collections.max(connections)));
        try (LedgerGroup group = LedgerGroup.withApiPorts(Collections.max(windows))) {
            group.openAccounts(accounts);
            for (boolean isHot : isUniformOnly ? List.of(false) : List.of(false, true)) {
                String load = isHot ? "hot" : "uniform";
                comparison.add(
                        load + ", PostgreSQL",
                        connections,
                        postgres,
                        (clients, time) -> postgres.pgbench(load, clients, time));
                comparison.add(
                        load + ", DSFM, Java client",
                        windows,
                        group,
                        Comparison.through(() -> group.nativeClient(isHot)));
                comparison.add(
                        load + ", DSFM, gRPC with keys",
                        windows,
                        group,
                        Comparison.through(() -> group.leaderPortWithKeys(isHot)));
            }
            comparison.run(out());
        }
        return 0;
    }
}

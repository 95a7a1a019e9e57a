package io.dsfm.ratis.ledger;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sends the same transfers to one group over several routes. */
@Command(name = "grpc", description = "Compares the latency and throughput of gRPC and the native client.")
final class GrpcComparison extends LedgerBench.Benchmark {

    @Mixin
    Comparison comparison;

    @Option(names = "--window", defaultValue = "256", description = "Transfers in flight, for throughput.")
    int window;

    @Option(
            names = "--routes",
            defaultValue = ".*",
            description = "A regular expression for the gRPC routes to measure.")
    Pattern selected;

    private int calls;

    @Override
    int run() throws IOException, InterruptedException, ExecutionException {
        try (LedgerGroup group = LedgerGroup.withApiPorts(window)) {
            group.openAccounts(comparison.accounts);
            comparison.add(
                    "native client", List.of(window), group, Comparison.through(() -> group.nativeClient(false)));
            add("gRPC, leader", group, false, 0);
            add("gRPC, leader, keys", group, true, 0);
            add("gRPC, follower", group, false, 1);
            add("gRPC, follower, keys", group, true, 1);
            add("gRPC, round robin", group, false, 0, 1, 2);
            comparison.run(out());
        }
        return 0;
    }

    /** Adds a route over the given nodes, of which 0 is the leader. */
    private void add(String name, LedgerGroup group, boolean hasKeys, int... nodes) {
        if (selected.matcher(name).find()) {
            comparison.add(name, List.of(window), group, Comparison.through(() -> {
                List<GrpcSender> ports = group.ports();
                return () -> ports.get(nodes[Math.floorMod(calls++, nodes.length)])
                        .send(group.nextRequest(false), hasKeys ? group.nextKey() : null);
            }));
        }
    }
}

package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.common.TextTable;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.metrics.NodeMetric;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats a group's calls to other groups, from its leader's metrics. */
final class PairTable {

    private PairTable() {}

    /** Returns no lines for a group without pairs or without a leader. */
    static List<String> lines(Stream<Status> nodes) {
        Status leader = nodes.filter(Status::getLeaderReady)
                .max(Comparator.comparingLong(Status::getTerm))
                .orElse(Status.getDefaultInstance());
        String prefix = NodeMetric.CALLS_PENDING.source();
        List<String> peers = leader.getMetricsMap().keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .sorted()
                .toList();
        if (peers.isEmpty()) {
            return List.of();
        }
        TextTable table = new TextTable("PEER", "CALLS", ">PENDING", ">OLDEST", ">UNRESOLVED");
        for (String peer : peers) {
            long pending = value(leader, NodeMetric.CALLS_PENDING, peer);
            long ageMillis = value(leader, NodeMetric.CALLS_AGE, peer);
            table.add(
                    peer,
                    value(leader, NodeMetric.CALLS_STOPPED, peer) == 0 ? "running" : "stopped",
                    pending,
                    pending == 0 ? "-" : String.format(Locale.ROOT, "%.1fs", ageMillis / 1_000.0),
                    value(leader, NodeMetric.CALLS_UNRESOLVED, peer));
        }
        List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(table.lines());
        return lines;
    }

    private static long value(Status status, NodeMetric metric, String peer) {
        return (long) status.getMetricsOrDefault(metric.source() + peer, 0);
    }
}

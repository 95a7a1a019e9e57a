package io.dsfm.demo.report;

import static io.dsfm.ratis.harness.report.Numbers.count;
import static io.dsfm.ratis.harness.report.Numbers.micros;

import io.dsfm.demo.load.Phase;
import io.dsfm.demo.report.DemoReport.LatencyMicros;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.harness.report.Text.Tone;

/** Shows the latency of each {@link Phase} of a run, and of all its orders. */
final class LatencyTable {

    static final String LEGEND = "The cold start is the first " + LatencyRecorder.SETTLING.toSeconds()
            + " s. A recovery ends when the node keeps up again.";

    private LatencyTable() {}

    /** The table is empty if the report has no phases. */
    static Table of(DemoReport report) {
        Table table = new Table("", ">orders", ">p50", ">p90", ">p99", ">p99.9", ">max");
        long allOrders = 0;
        for (var entry : report.phases().entrySet()) {
            Tone tone = entry.getKey() == Phase.STEADY_STATE ? Tone.STRONG : Tone.PLAIN;
            addRow(
                    table,
                    tone,
                    name(entry.getKey()),
                    entry.getValue().orders(),
                    entry.getValue().latencyMicros());
            allOrders += entry.getValue().orders();
        }
        if (allOrders > 0) {
            addRow(table, Tone.PLAIN, "whole run", allOrders, report.latencyMicros());
        }
        return table;
    }

    private static void addRow(Table table, Tone tone, String name, long orders, LatencyMicros latency) {
        table.row(
                tone.of(name),
                tone.of(count(orders)),
                tone.of(micros((double) latency.p50())),
                tone.of(micros((double) latency.p90())),
                tone.of(micros((double) latency.p99())),
                tone.of(micros((double) latency.p999())),
                tone.of(micros((double) latency.max())));
    }

    private static String name(Phase phase) {
        return switch (phase) {
            case COLD_START -> "cold start";
            case STEADY_STATE -> "steady state";
            case FAILOVER -> "failover";
            case RECOVERY -> "recovery";
        };
    }
}

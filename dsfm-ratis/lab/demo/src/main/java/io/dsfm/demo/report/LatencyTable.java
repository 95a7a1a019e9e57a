package io.dsfm.demo.report;

import static io.dsfm.ratis.harness.report.Numbers.count;
import static io.dsfm.ratis.harness.report.Numbers.micros;

import io.dsfm.demo.load.Phase;
import io.dsfm.demo.report.DemoReport.LatencyMicros;
import io.dsfm.demo.report.DemoReport.PhaseLine;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.harness.report.Text.Tone;

/** Shows the latency of each {@link Phase} of a run, and of its whole load. */
final class LatencyTable {

    static final String LEGEND = "The cold start is the first " + LatencyRecorder.SETTLING.toSeconds()
            + " s. A recovery ends when the node keeps up again.\nAfter the load, the last orders are submitted one at a time.";

    private LatencyTable() {}

    /** The table is empty if the report has no phases. */
    static Table of(DemoReport report) {
        Table table = new Table("", ">orders", ">p50", ">p90", ">p99", ">p99.9", ">max");
        long loadOrders = 0;
        for (var entry : report.phases().entrySet()) {
            if (entry.getKey() != Phase.SINGLE_ORDER) {
                PhaseLine line = entry.getValue();
                Tone tone = entry.getKey() == Phase.STEADY_STATE ? Tone.STRONG : Tone.PLAIN;
                addRow(table, tone, name(entry.getKey()), line.orders(), line.latencyMicros());
                loadOrders += line.orders();
            }
        }
        if (loadOrders > 0) {
            addRow(table, Tone.PLAIN, "whole load", loadOrders, report.latencyMicros());
        }
        PhaseLine single = report.phases().get(Phase.SINGLE_ORDER);
        if (single != null) {
            addRow(table, Tone.STRONG, name(Phase.SINGLE_ORDER), single.orders(), single.latencyMicros());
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
            case SINGLE_ORDER -> "single order";
        };
    }
}

package io.dsfm.ratis.bench;

import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.process.ProcessUsage;

/** One load applied once to one system: the measured performance, and the resources that it used. */
record Round(Measurement measurement, Usage usage) {

    /** Server CPU time per result in microseconds, which equals seconds per million results; NaN if unknown. */
    double cpuMicrosPerAnswer() {
        long answers = measurement.latencies().getTotalCount();
        return usage.cpuNanos() == ProcessUsage.UNKNOWN || answers == 0 ? Double.NaN : usage.cpuNanos() / 1e3 / answers;
    }

    /** The average number of cores that the servers used; NaN if unknown. */
    double cores() {
        return usage.cpuNanos() == ProcessUsage.UNKNOWN || usage.elapsedNanos() == 0
                ? Double.NaN
                : (double) usage.cpuNanos() / usage.elapsedNanos();
    }

    /** Bytes that the leader allocated per result; NaN if unknown. */
    double leaderBytesPerAnswer() {
        long answers = measurement.latencies().getTotalCount();
        return usage.leaderBytes() == LeaderMemory.UNKNOWN || answers == 0
                ? Double.NaN
                : (double) usage.leaderBytes() / answers;
    }

    double p50Nanos() {
        return measurement.latencies().getValueAtPercentile(50);
    }
}

package io.dsfm.ratis.bench;

/**
 * The resources used during one round. Unknown values are negative.
 *
 * @param elapsedNanos time from the first request to the last result
 * @param cpuNanos CPU time of the servers under load
 * @param otherCpuNanos CPU time of the idle side's servers
 * @param leaderBytes bytes allocated by the leader's threads
 * @param loadAverage the machine's load average at the end of the round
 */
record Usage(long elapsedNanos, long cpuNanos, long otherCpuNanos, long leaderBytes, double loadAverage) {}

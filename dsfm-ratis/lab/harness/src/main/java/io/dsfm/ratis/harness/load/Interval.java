package io.dsfm.ratis.harness.load;

/**
 * The statistics of one 100 ms interval. A request's latency belongs to the interval in which it was due. Latencies are
 * 0 if no request was due.
 *
 * @param number the interval's position in the run, from 0
 * @param due completed requests that were due in the interval
 * @param answered results that arrived in the interval
 */
public record Interval(int number, long due, long answered, long p50Nanos, long p99Nanos, long maxNanos) {}

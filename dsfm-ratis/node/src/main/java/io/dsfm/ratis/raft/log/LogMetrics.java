package io.dsfm.ratis.raft.log;

import java.util.Queue;
import java.util.function.Supplier;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.metrics.RaftLogMetricsBase;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/**
 * The log's metrics, under the names that Ratis's own log gives them.
 *
 * <p>Threading: any thread.
 */
final class LogMetrics extends RaftLogMetricsBase {

    final Timer syncTime = timer(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME);
    final Timer appendTime = timer(SegmentedRaftLogMetrics.RAFT_LOG_APPEND_ENTRY_LATENCY);
    final Timer queueTime = timer(SegmentedRaftLogMetrics.RAFT_LOG_TASK_QUEUE_TIME);
    final Timer readTime = timer(SegmentedRaftLogMetrics.RAFT_LOG_READ_ENTRY_LATENCY);
    final Timer purgeTime = timer(SegmentedRaftLogMetrics.RAFT_LOG_PURGE_METRIC);

    // Published, so that a scrape needs no lock.
    volatile long openBytes;
    volatile long closedBytes;
    volatile int syncedEntries;

    LogMetrics(RaftGroupMemberId member) {
        super(member);
        gauge(SegmentedRaftLogMetrics.RAFT_LOG_CACHE_OPEN_SEGMENT_SIZE_IN_BYTES, () -> openBytes);
        gauge(SegmentedRaftLogMetrics.RAFT_LOG_CACHE_CLOSED_SEGMENTS_SIZE_IN_BYTES, () -> closedBytes);
        gauge(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_BATCH_SIZE, () -> syncedEntries);
    }

    void watchQueue(Queue<?> queue) {
        gauge(SegmentedRaftLogMetrics.RAFT_LOG_WORKER_QUEUE_SIZE, queue::size);
    }

    private void gauge(String name, Supplier<Number> value) {
        getRegistry().gauge(name, () -> value);
    }

    /** The timer behind Ratis's wrapper, which would allocate and read the clock for each measurement. */
    private Timer timer(String name) {
        getRegistry().timer(name);
        return (Timer) ((RatisMetricRegistryImpl) getRegistry()).get(name);
    }
}

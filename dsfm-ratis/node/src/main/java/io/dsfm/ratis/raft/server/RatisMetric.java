package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.support.metrics.MetricFamily;
import io.dsfm.ratis.support.metrics.MetricFamily.Kind;

/** The Ratis metrics that a node exports, with their Ratis names, Prometheus names and help texts. */
enum RatisMetric {
    LOG_SYNC("log_worker", "syncTime", "ratis_log_sync_seconds", "Time to fsync the log."),
    LOG_SYNC_ENTRIES("log_worker", "syncBatchSize", "ratis_log_sync_entries", 1, "Entries in the last fsync."),
    LOG_APPEND(
            "log_worker",
            "appendEntryLatency",
            "ratis_log_append_seconds",
            "Time from submitting an entry to the log until it is written."),
    LOG_QUEUE(
            "log_worker",
            "enqueuedTime",
            "ratis_log_queue_seconds",
            "Time that writes spend in the log worker's queue."),
    LOG_QUEUED("log_worker", "workerQueueSize", "ratis_log_queue_tasks", 1, "Writes in the log worker's queue."),
    LOG_READ("log_worker", "readEntryLatency", "ratis_log_read_seconds", "Time to read a block of uncached entries."),
    LOG_OPEN("log_worker", "openSegmentSizeInBytes", "ratis_log_open_bytes", 1, "Size of the open log segment."),
    LOG_CLOSED(
            "log_worker", "closedSegmentsSizeInBytes", "ratis_log_closed_bytes", 1, "Size of the closed log segments."),
    LOG_PURGE(
            "log_worker",
            "purgeLog",
            "ratis_log_purge_seconds",
            "Time to purge the log segments covered by a snapshot."),
    ELECTIONS("leader_election", "electionCount", "ratis_elections_total", "Elections started by this node."),
    ELECTION_TIMEOUTS(
            "leader_election",
            "timeoutCount",
            "ratis_election_timeouts_total",
            "Elections started after an election timeout."),
    ELECTION_TIME("leader_election", "electionTime", "ratis_election_seconds", "Duration of this node's elections."),
    TRANSFERS(
            "leader_election", "transferLeadershipCount", "ratis_leadership_transfers_total", "Leadership transfers."),
    APPLIED(
            "state_machine",
            "appliedIndex",
            "ratis_applied_index",
            1,
            "Index of the last entry that Ratis has reported as committed."),
    FOLLOWER_APPEND(
            "server",
            "follower_append_entry_latency",
            "ratis_follower_append_seconds",
            "Time to process an AppendEntries request that carries entries."),
    FOLLOWER_HEARTBEAT(
            "server",
            "follower_append_entry_latency_heartbeat",
            "ratis_follower_heartbeat_seconds",
            "Time to process a heartbeat."),
    SNAPSHOTS_INSTALLED(
            "server", "numInstallSnapshot", "ratis_snapshots_installed_total", "Snapshots installed from a leader."),
    PEER_COMMIT(
            "server",
            "%s_peerCommitIndex",
            "ratis_peer_committed_index",
            1,
            "A peer's commit index, as last reported to this node."),
    PEER_MATCH(
            "log_appender",
            "follower_%s_match_index",
            "ratis_peer_match_index",
            1,
            "A follower's match index; reported by the leader."),
    PEER_RESPONSE(
            "log_appender",
            "follower_%s_rpc_response_time",
            "ratis_peer_response_elapsed_seconds",
            1e-3,
            "Time since a follower last replied to the leader.");

    static final String PEER = "%s";

    final String component;
    final String ratisName;

    @SuppressWarnings("ImmutableEnumChecker") // a record of immutable values
    final MetricFamily family;

    /** A counter or a timer. */
    RatisMetric(String component, String ratisName, String metricName, String help) {
        this(component, ratisName, metricName, metricName.endsWith("_total") ? Kind.COUNTER : Kind.SUMMARY, 1, help);
    }

    /** A gauge. */
    RatisMetric(String component, String ratisName, String metricName, double factor, String help) {
        this(component, ratisName, metricName, Kind.GAUGE, factor, help);
    }

    RatisMetric(String component, String ratisName, String metricName, Kind kind, double factor, String help) {
        this.component = component;
        this.ratisName = ratisName;
        this.family = new MetricFamily(metricName, kind, factor, help, ratisName.contains(PEER) ? "peer" : null);
    }
}

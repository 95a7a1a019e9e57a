package io.dsfm.ratis.support.metrics;

import io.dsfm.ratis.support.metrics.MetricFamily.Kind;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's metrics: the name in the registry, the name in Prometheus and the help text. Unless a kind is given, a name
 * that ends in {@code _total} is a counter, and any other a gauge.
 */
public enum NodeMetric {
    MEMBERS("group.members", "dsfm_members", "Members of the group, whether running or not."),
    READY("node.ready", "dsfm_ready", "1 if /readyz reports ready, else 0."),
    WAIT_REASON("node.waiting.", "dsfm_wait_reason", "1 for the reason why the node is not ready, else 0.", "reason"),
    LEADER("raft.leader", "dsfm_leader", "1 if the node is the leader and serves clients, else 0."),
    LEADER_KNOWN("raft.leaderKnown", "dsfm_leader_known", "1 if the node knows the leader, else 0."),
    LEADER_PRIORITY("election.priority", "dsfm_leader_priority", "The node's leader priority; 0 for none."),
    TERM("raft.term", "dsfm_term", "Current Raft term."),
    APPENDED("raft.lastIndex", "dsfm_appended_index", "Index of the last entry in the node's log."),
    COMMITTED("raft.commitIndex", "dsfm_committed_index", "Raft commit index."),
    EXECUTED(
            "execution.index",
            "dsfm_executed_index",
            "Index of the last entry executed by the node's fastest instance."),
    RELEASED("release.index", "dsfm_released_index", "Index of the last entry whose results can be released."),
    RESULTS("release.results", "dsfm_results_total", "Results released by this node as leader."),
    RELEASED_SEQUENCE(
            "release.sequence",
            "dsfm_released_sequence",
            "Sequence of the group's last final result known to the node."),
    BEHIND(
            "execution.behind",
            "dsfm_behind_results",
            "Results that the leader released earlier and this node has not yet executed."),
    PROVISIONAL(
            "release.provisional",
            "dsfm_provisional_results_total",
            "Provisional results released at the level local."),
    REVOKED("release.revoked", "dsfm_revoked_results_total", "Revoked results."),
    RELEASE_TIME(
            "release.time.",
            "dsfm_release_seconds",
            Kind.HISTOGRAM,
            "Time from the leader appending an input to releasing its result, by release level.",
            "level"),
    STEP_TIME(
            "hop.time.",
            "dsfm_entry_seconds",
            Kind.HISTOGRAM,
            "Time from appending an entry until it is executed, covered or committed, by step.",
            "step"),
    TRUSTED(
            "instance.trusted.",
            "dsfm_instance_trusted",
            "1 if the instance is trusted, 0 while it is restoring, quarantined or being rebuilt.",
            "variant"),
    INSTANCE_SEQUENCE(
            "instance.sequence.",
            "dsfm_instance_sequence",
            "Sequence of the last input that the instance has executed.",
            "variant"),
    INSTANCE_BEHIND(
            "instance.behind.",
            "dsfm_instance_behind_inputs",
            "Inputs by which the instance lags the node's fastest instance.",
            "variant"),
    FALLBACKS(
            "instance.fallbacks.",
            "dsfm_fallbacks_total",
            "Inputs and timers that the instance failed on and rolled back, such as by an exception in a handler.",
            "variant"),
    LAST_FALLBACK(
            "instance.lastFallback.",
            "dsfm_last_fallback_sequence",
            "Sequence of the latest fallback, with the labels call, method and stack; absent if there is none.",
            "variant"),
    STUCK(
            "instance.stuck.",
            "dsfm_instance_stuck_sequence",
            "Sequence at which the instance has stalled or thrown, with the labels call, method and stack; absent otherwise.",
            "variant"),
    DIGEST_TIME(
            "instance.digestNanos.",
            "dsfm_instance_digest_seconds",
            1e-9,
            "Duration of the instance's latest state digest.",
            "variant"),
    DIGESTS_SKIPPED(
            "arbiter.digestsSkipped",
            "dsfm_digests_skipped_total",
            "Periodic state digests that were skipped because digests are slow."),
    FIRST(
            "instance.first.",
            "dsfm_instance_first_outputs_total",
            "Outputs that the instance produced first on its node.",
            "variant"),
    DUPLICATES(
            "instance.duplicates.",
            "dsfm_instance_duplicate_outputs_total",
            "Outputs that the instance produced after another one, and that were compared.",
            "variant"),
    LEAD(
            "instance.lead.",
            "dsfm_instance_lead_seconds",
            Kind.SUMMARY,
            "The instance's lead over the runner-up when it is first.",
            "variant"),
    SHADOW_COMPARED(
            "candidate.compared.",
            "dsfm_candidate_compared_total",
            "Inputs for which the shadow's output was compared.",
            "variant"),
    SHADOW_LEFT_OUT(
            "candidate.leftOut.", "dsfm_candidate_left_out_total", "Inputs that the shadow skipped.", "variant"),
    SHADOW_DIFFERENCES(
            "candidate.differences.",
            "dsfm_candidate_differences_total",
            "Inputs for which the shadow's output differed unexpectedly.",
            "variant"),
    SHADOW_INTENDED(
            "candidate.intended.",
            "dsfm_candidate_intended_differences_total",
            "Inputs for which the shadow's output differed as intended.",
            "variant"),
    SHADOW_BEHIND(
            "candidate.behind.",
            "dsfm_candidate_behind_inputs",
            "Inputs by which the shadow lags the node's fastest instance.",
            "variant"),
    DIFFERENCES(
            "arbiter.divergences",
            "dsfm_differences_total",
            "Divergences of an instance from another instance or from the leader."),
    QUARANTINES("arbiter.quarantines", "dsfm_quarantines_total", "Instance quarantines."),
    HALTED(
            "arbiter.halted",
            "dsfm_halted",
            "1 while release is halted because instances diverge without a majority, else 0."),
    INPUTS_WAITING("input.waiting", "dsfm_inputs_waiting", "Inputs waiting to be appended."),
    IN_FLIGHT("input.entriesInFlight", "dsfm_entries_in_flight", "Entries being replicated."),
    ENTRIES("input.entries", "dsfm_entries_total", "Entries appended by this node as leader."),
    INPUTS("input.inputs", "dsfm_inputs_total", "Inputs appended as leader."),
    INPUT_BYTES("input.bytes", "dsfm_entry_bytes_total", "Bytes appended as leader."),
    INPUTS_REFUSED("input.refused", "dsfm_inputs_refused_total", "Times that inputs were refused because of overload."),
    CONNECTIONS("gateway.connections", "dsfm_client_connections", "Open client connections."),
    WAITING_BYTES("gateway.waitingBytes", "dsfm_client_waiting_bytes", "Bytes buffered for sending to clients."),
    REQUESTS("gateway.requests", "dsfm_client_requests_total", "Inputs received from clients."),
    OUTCOMES("gateway.outcomes", "dsfm_client_outcomes_total", "Results sent to clients."),
    REFUSALS("gateway.refusals", "dsfm_client_refusals_total", "Client requests refused for any reason."),
    QUERIES("gateway.queries", "dsfm_client_queries_total", "Queries received from clients."),
    GOODBYES(
            "gateway.goodbyes.",
            "dsfm_client_goodbyes_total",
            "Client connections closed by the node, by reason.",
            "reason"),
    DENIALS("gateway.denials.", "dsfm_client_denials_total", "Client requests denied for lack of a right.", "right"),
    API_CALLS("api.calls.", "dsfm_api_calls_total", "Unary calls answered by the API port, by status code.", "code"),
    API_IN_FLIGHT("api.inFlight", "dsfm_api_calls_in_flight", "Unary calls in flight on the API port."),
    API_TIME(
            "api.time",
            "dsfm_api_call_seconds",
            Kind.HISTOGRAM,
            "Time from receiving a unary call to answering it.",
            null),
    API_SUBSCRIBERS("api.subscribers", "dsfm_api_subscribers", "Result streams open on the API port."),
    METHOD_CALLS("method.calls.", "dsfm_method_calls_total", "Calls that the instance has executed.", "variant"),
    METHOD_REJECTIONS(
            "method.rejections.",
            "dsfm_method_rejections_total",
            "Calls that were rejected or have failed.",
            "variant"),
    METHOD_TIME(
            "method.time.",
            "dsfm_method_seconds",
            Kind.HISTOGRAM,
            "Time that the instance took to execute a call, without queueing and replication.",
            "variant"),
    TABLE_ROWS("table.rows.", "dsfm_table_rows", "Rows of a table, or entries of an index.", "table"),
    TABLE_BYTES(
            "table.bytes.",
            "dsfm_table_bytes",
            "Size of the encoded keys and rows, without the storage engine's overhead.",
            "table"),
    TIMERS_PENDING("timers.pending", "dsfm_timers_pending", "Timers that are scheduled and have not fired."),
    TIMER_LATENESS(
            "timers.lateness.",
            "dsfm_timer_lateness_seconds",
            Kind.HISTOGRAM,
            "Log time from a timer becoming due until the entry that fires it.",
            "variant"),
    SESSIONS("execution.sessions", "dsfm_sessions", "Open client sessions."),
    KEYS("idempotency.keys", "dsfm_idempotency_keys", "Retained idempotency keys."),
    KEY_BYTES("idempotency.bytes", "dsfm_idempotency_bytes", "Size of the retained keys and their results."),
    KEY_PROTECTED_BYTES(
            "idempotency.protectedBytes",
            "dsfm_idempotency_protected_bytes",
            "Size of the keys within their minimum retention, which cannot be evicted."),
    KEY_MAX_BYTES(
            "idempotency.maxBytes", "dsfm_idempotency_max_bytes", "Protected size at which new keys are refused."),
    DATA_AGE("data.oldestMillis.", "dsfm_oldest_data_seconds", 1e-3, "Age of the oldest data, or 0 for none.", "kind"),
    KEY_AGE("idempotency.oldestMillis", "dsfm_idempotency_oldest_seconds", 1e-3, "Age of the oldest key, in log time."),
    KEY_RETRIES(
            "idempotency.retries",
            "dsfm_idempotency_retries_total",
            "Retries that this node answered with a key's first result."),
    KEY_REFUSALS(
            "idempotency.refusals",
            "dsfm_idempotency_refusals_total",
            "New keys that this node refused for lack of room."),
    SUBSCRIBERS("stream.subscribers", "dsfm_stream_subscribers", "Subscribers to the result stream."),
    STREAM_GAPS("stream.gaps", "dsfm_stream_gaps_total", "Gaps in the retained results that could not be refilled."),
    STREAM_INCOMPLETE(
            "stream.incomplete",
            "dsfm_stream_incomplete",
            "1 while results wait to be stored or refilled, which delays log compaction."),
    STREAM_OLDEST("stream.oldest", "dsfm_stream_oldest_sequence", "Sequence of the oldest retained result."),
    STREAM_NEWEST("stream.newest", "dsfm_stream_newest_sequence", "Sequence of the newest retained result."),
    CALLS_PENDING(
            "calls.pending.", "dsfm_calls_pending", "Cross-group calls whose replies have not been handled.", "peer"),
    CALLS_BYTES("calls.pendingBytes.", "dsfm_calls_pending_bytes", "Size of the pending cross-group calls.", "peer"),
    CALLS_AGE(
            "calls.oldestMillis.",
            "dsfm_calls_oldest_seconds",
            1e-3,
            "Age of the oldest pending cross-group call; 0 for none.",
            "peer"),
    CALLS_UNRESOLVED(
            "calls.unresolved.",
            "dsfm_calls_unresolved",
            "Cross-group calls that wait for an operator, because their outcome is lost or their reply handler has failed.",
            "peer"),
    CALLS_STOPPED(
            "calls.stopped.",
            "dsfm_calls_stopped",
            "1 while the pair is stopped because a group has lost history, else 0.",
            "peer"),
    LEADER_CHANGES("election.changes", "dsfm_leader_changes_total", "Leader changes seen by the node."),
    ELECTIONS_WON("election.takeovers", "dsfm_takeovers_total", "Times the node became leader."),
    LEADERLESS(
            "election.leaderlessMillis",
            "dsfm_leaderless_seconds",
            1e-3,
            "Duration of the current or most recent period without a known leader."),
    SNAPSHOT_INDEX("snapshots.index", "dsfm_snapshot_index", "Index of the newest snapshot; -1 for none."),
    SNAPSHOT_TIME(
            "snapshots.writtenMillis",
            "dsfm_snapshot_timestamp_seconds",
            1e-3,
            "Unix time when the newest snapshot was written; absent if there is none."),
    SNAPSHOT_BYTES("snapshots.bytes", "dsfm_snapshot_bytes", "Size of the newest snapshot."),
    SNAPSHOT_FAILURES(
            "snapshots.failures",
            "dsfm_snapshot_failures_total",
            "Snapshots that could not be taken, sent or received, or that failed their check."),
    SNAPSHOT_FAILING(
            "snapshots.failing",
            "dsfm_snapshot_failing",
            "1 from a failed portable snapshot until the node takes one or restarts."),
    SNAPSHOT_UNRESTORABLE(
            "snapshots.unrestorable",
            "dsfm_snapshot_unrestorable",
            "1 from when all of the node's variants have failed to restore an intact snapshot until a restore succeeds."),
    DAMAGED_FILES(
            "disk.damagedFiles",
            "dsfm_damaged_files_total",
            "Times that the node has set damaged data aside. The count survives a restart."),
    SCRUB_TIME(
            "scrub.completedMillis",
            "dsfm_scrub_completed_timestamp_seconds",
            1e-3,
            "Unix time when the node last finished rereading its files, or else when it started."),
    SCRUB_DAMAGE(
            "scrub.damagedFiles",
            "dsfm_scrub_damaged_files",
            "Damaged files that the last pass found, apart from log segments."),
    DISK_FREE("disk.freeBytes", "dsfm_disk_free_bytes", "Free space on the data directory's file system."),
    DISK_SIZE("disk.bytes", "dsfm_disk_bytes", "Size of the data directory's file system."),
    HEAP_LIVE(
            "heap.liveRatio",
            "dsfm_heap_live_ratio",
            "Live data as a share of the node's fullest heap. Below 0.75 it includes garbage; absent if no heap is measured."),
    HEAP_REFUSING("heap.refusing", "dsfm_heap_refusing", "1 while new commands are refused because of full heaps."),
    CERTIFICATE(
            "tls.expiryMillis",
            "dsfm_certificate_expiry_timestamp_seconds",
            1e-3,
            "Unix time of the first expiry among the node's certificate, its CAs and the CAs for clients; absent without TLS."),
    TOKEN_KEYS("tokens.keys", "dsfm_token_keys", "Keys that bearer tokens may be signed with; absent without tokens."),
    TOKEN_KEYS_STALE("tokens.stale", "dsfm_token_keys_stale", "1 if the last attempt to load the token keys failed."),
    FSYNC("log.forced", "dsfm_log_forced", "1 if the log is fsynced; 0 is for benchmarks only."),
    MEMORY_USED("jvm.memoryUsed", "jvm_memory_used_bytes", "Memory used by the JVM, including garbage.", "area"),
    MEMORY_MAX("jvm.memoryMax", "jvm_memory_max_bytes", "JVM memory limit; -1 for none.", "area"),
    COLLECTIONS(
            "jvm.collectionTime", "jvm_gc_collection_seconds", Kind.SUMMARY, "Time spent in garbage collection.", "gc"),
    THREADS("jvm.threads", "jvm_threads_current", "Live threads."),
    START("process.startMillis", "process_start_time_seconds", 1e-3, "Unix time when the process started."),
    CPU_TIME("process.cpuMillis", "process_cpu_seconds_total", 1e-3, "CPU time used by the process.");

    private static final Map<String, NodeMetric> BY_SOURCE =
            Arrays.stream(values()).collect(Collectors.toMap(NodeMetric::source, Function.identity()));

    private final String source;

    @SuppressWarnings("ImmutableEnumChecker") // a record of immutable values
    private final MetricFamily family;

    NodeMetric(String source, String metricName, String help) {
        this(source, metricName, 1, help);
    }

    NodeMetric(String source, String metricName, double factor, String help) {
        this(source, metricName, factor, help, null);
    }

    NodeMetric(String source, String metricName, String help, String label) {
        this(source, metricName, 1, help, label);
    }

    NodeMetric(String source, String metricName, double factor, String help, @Nullable String label) {
        this(source, metricName, metricName.endsWith("_total") ? Kind.COUNTER : Kind.GAUGE, factor, help, label);
    }

    NodeMetric(String source, String metricName, Kind kind, String help, @Nullable String label) {
        this(source, metricName, kind, 1, help, label);
    }

    NodeMetric(String source, String metricName, Kind kind, double factor, String help, @Nullable String label) {
        this.source = source;
        this.family = new MetricFamily(metricName, kind, factor, help, label);
    }

    /** Returns the metric for a registry name, or null if that name is not exported. */
    static @Nullable NodeMetric of(String registered) {
        NodeMetric exact = BY_SOURCE.get(registered);
        // A prefix has two parts, and the label value may have dots of its own.
        int prefixEnd = registered.indexOf('.', registered.indexOf('.') + 1) + 1;
        return exact != null ? exact : BY_SOURCE.get(registered.substring(0, prefixEnd));
    }

    /** Returns the registry name. A name that ends in a dot is a prefix, followed by the label value. */
    public String source() {
        return source;
    }

    public MetricFamily family() {
        return family;
    }
}

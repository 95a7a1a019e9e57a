# Alert rules for DSFM. Add this file to `rule_files` in Prometheus. Test it with `promtool test rules alerts-test.yaml`.
# Each runbook_url is a path in the DSFM archive. docs/operating/monitoring.md shows how to point them at your copy.
groups:
  - name: dsfm
    rules:
      - alert: DsfmNodeMissing
        expr: up{job="dsfm"} == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} is unreachable
          runbook_url: docs/operating/runbooks.md#dsfmnodemissing
          description: The group stays available while it has a quorum. Check the node's log for the cause, and restart the node.

      - alert: DsfmNoLeader
        expr: group by (group) (last_over_time(dsfm_members[1h])) unless on (group) dsfm_leader_known == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} has no leader
          runbook_url: docs/operating/runbooks.md#dsfmnoleader
          description: Clients are blocked. A quorum of nodes must be running and able to reach each other. Check /readyz on each node.

      - alert: DsfmResultsHalted
        expr: dsfm_halted == 1
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} has stopped releasing results
          runbook_url: docs/operating/runbooks.md#dsfmresultshalted
          description: Instances disagree, and the group waits for an operator. `dsfm dispute` shows the outputs and the commands to continue.

      - alert: DsfmInstancesDiffer
        # The second clause catches increments between startup and the first scrape.
        expr: increase(dsfm_differences_total[10m]) > 0 or (dsfm_differences_total > 0 unless dsfm_differences_total offset 10m)
        labels: {severity: warning}
        annotations:
          summary: Instances diverged on node {{ $labels.node }} of group {{ $labels.group }}
          runbook_url: docs/operating/runbooks.md#dsfminstancesdiffer
          description: At least one variant has a bug. `dsfm status` shows the input and both outputs.

      - alert: DsfmInstanceQuarantined
        expr: increase(dsfm_quarantines_total[10m]) > 0 or (dsfm_quarantines_total > 0 unless dsfm_quarantines_total offset 10m)
        labels: {severity: warning}
        annotations:
          summary: An instance was quarantined on node {{ $labels.node }} of group {{ $labels.group }}
          runbook_url: docs/operating/runbooks.md#dsfminstancequarantined
          description: The instance diverged, threw an exception or was too slow, and is being rebuilt from a snapshot. See the node's log for the cause.

      - alert: DsfmInputsFail
        # The first clause adds the latest call, which older nodes do not report.
        expr: >
          dsfm_last_fallback_sequence and ignoring (call, method, stack)
            (increase(dsfm_fallbacks_total[10m]) > 0 or (dsfm_fallbacks_total > 0 unless dsfm_fallbacks_total offset 10m))
          or ignoring (call, method, stack)
            (increase(dsfm_fallbacks_total[10m]) > 0 or (dsfm_fallbacks_total > 0 unless dsfm_fallbacks_total offset 10m))
        labels: {severity: warning}
        annotations:
          summary: Instance {{ $labels.variant }} on node {{ $labels.node }} of group {{ $labels.group }} failed on an input
          runbook_url: docs/operating/runbooks.md#dsfminputsfail
          description: >-
            A bug in the application made it roll an input back{{ if $labels.method }}: method={{ $labels.method }},
            sequence={{ printf "%.0f" $value }}, stack={{ $labels.stack }}{{ end }}. The node's log has the stack trace.
            Deploy the fix as a new version.

      - alert: DsfmInstanceStuck
        expr: dsfm_instance_stuck_sequence
        labels: {severity: critical}
        annotations:
          summary: Instance {{ $labels.variant }} on node {{ $labels.node }} of group {{ $labels.group }} is stuck in {{ $labels.method }}
          runbook_url: docs/operating/runbooks.md#dsfminstancestuck
          description: >-
            The {{ $labels.call }} hangs or has thrown: sequence={{ printf "%.0f" $value }}, stack={{ $labels.stack }}.
            If no node can finish an input or timer, deploy a fix or use `dsfm skip`.

      - alert: DsfmInstanceOut
        expr: dsfm_instance_trusted == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Instance {{ $labels.variant }} on node {{ $labels.node }} of group {{ $labels.group }} has not recovered
          runbook_url: docs/operating/runbooks.md#dsfminstanceout
          description: The instance is still restoring its state, or was quarantined and is being rebuilt or keeps failing. See the node's log for the cause.

      - alert: DsfmNodeNotReady
        expr: dsfm_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} is not ready
          runbook_url: docs/operating/runbooks.md#dsfmnodenotready
          description: See the node's /readyz for the reason.

      - alert: DsfmNodeLagging
        expr: dsfm_behind_results > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} has been lagging for a minute
          runbook_url: docs/operating/runbooks.md#dsfmnodelagging
          description: The node executes more slowly than the leader, or is still catching up. It cannot take over as leader until it has caught up.

      # Each threshold is the bound of a bucket. The window is short, so that one pause cannot outlast `for`.
      - alert: DsfmLatencyHigh
        expr: histogram_quantile(0.99, sum by (group, le) (rate(dsfm_release_seconds_bucket[2m]))) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The p99 latency of group {{ $labels.group }} is {{ $value | humanizeDuration }}
          runbook_url: docs/operating/runbooks.md#dsfmlatencyhigh
          description: Results are slow to be released. dsfm_entry_seconds shows whether execution or replication takes the time.

      - alert: DsfmMethodSlow
        # A query may be a long report.
        expr: histogram_quantile(0.99, sum by (group, call, method, le) (rate(dsfm_method_seconds_bucket{call!="query"}[2m]))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The p99 execution time of {{ $labels.method }} in group {{ $labels.group }} is {{ $value | humanizeDuration }}
          runbook_url: docs/operating/runbooks.md#dsfmmethodslow
          description: Every later input waits for this {{ $labels.call }}. Search a node's log for "slow {{ $labels.call }}".

      - alert: DsfmTimersLate
        # Only the leader, because a follower that catches up reports timers that fired long ago.
        expr: histogram_quantile(0.99, sum by (group, le) (rate(dsfm_timer_lateness_seconds_bucket[2m]) and on (group, node) dsfm_leader == 1)) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Timers of group {{ $labels.group }} fire {{ $value | humanizeDuration }} late
          runbook_url: docs/operating/runbooks.md#dsfmtimerslate
          description: More timers are due than the group can execute, or a slow method holds them up.

      - alert: DsfmCallsBacklog
        expr: max by (group, peer) (dsfm_calls_oldest_seconds) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Calls from group {{ $labels.group }} to {{ $labels.peer }} have waited for {{ $value | humanizeDuration }}
          runbook_url: docs/operating/runbooks.md#dsfmcallsbacklog
          description: No call is lost, but commands that make one are rejected once the backlog is full. Run `dsfm status` for the cause.

      - alert: DsfmCallsStopped
        expr: max by (group, peer) (dsfm_calls_stopped) == 1
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} has stopped its calls with {{ $labels.peer }}
          runbook_url: docs/operating/runbooks.md#dsfmcallsstopped
          description: One of the two has lost history. Run `dsfm calls` to see the affected calls, and to continue.

      - alert: DsfmCallsUnresolved
        expr: max by (group, peer) (dsfm_calls_unresolved) > 0
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has unresolved calls to {{ $labels.peer }}
          runbook_url: docs/operating/runbooks.md#dsfmcallsunresolved
          description: Their reply handlers have had no effect, so a refund may be missing. Run `dsfm calls` to resolve them.

      - alert: DsfmDiskNearlyFull
        expr: dsfm_disk_free_bytes / dsfm_disk_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk of node {{ $labels.node }} of group {{ $labels.group }} is nearly full
          runbook_url: docs/operating/runbooks.md#dsfmdisknearlyfull
          description: The node exits when its disk is full. Free some space, or retain fewer snapshots and results.

      - alert: DsfmFilesDamaged
        expr: increase(dsfm_damaged_files_total[1h]) > 0 or dsfm_scrub_damaged_files > 0
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} has found damaged files
          runbook_url: docs/operating/runbooks.md#dsfmfilesdamaged
          description: The node repairs them by itself if it can. Check its disk, and run `dsfm verify` on its data directory.

      - alert: DsfmScrubOverdue
        expr: time() - dsfm_scrub_completed_timestamp_seconds > 3 * 86400
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} has not reread its files for three days
          runbook_url: docs/operating/runbooks.md#dsfmscruboverdue
          description: Damage may go unnoticed. Search the node's log for "cannot reread".

      - alert: DsfmResultsMissing
        expr: increase(dsfm_stream_gaps_total[1h]) > 0 or min_over_time(dsfm_stream_incomplete[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Results are missing on node {{ $labels.node }} of group {{ $labels.group }}
          runbook_url: docs/operating/runbooks.md#dsfmresultsmissing
          description: Subscribers that need them are sent to another node. Check this node's disk.

      - alert: DsfmHeapNearlyFull
        expr: dsfm_heap_live_ratio >= 0.75
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The heap of node {{ $labels.node }} of group {{ $labels.group }} is nearly full
          runbook_url: docs/operating/runbooks.md#dsfmheapnearlyfull
          description: The group will soon refuse new commands. Raise the heap size, switch to the disk engine, or delete data.

      - alert: DsfmHeapFull
        expr: max by (group) (dsfm_heap_refusing) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} refuses new commands because a heap is full
          runbook_url: docs/operating/runbooks.md#dsfmheapfull
          description: Queries still work. Raise the heap size or switch to the disk engine, with a rolling restart.

      - alert: DsfmSnapshotsFail
        expr: increase(dsfm_snapshot_failures_total[15m]) > 0 or dsfm_snapshot_failing > 0
        labels: {severity: warning}
        annotations:
          summary: Snapshots are failing on node {{ $labels.node }} of group {{ $labels.group }}
          runbook_url: docs/operating/runbooks.md#dsfmsnapshotsfail
          description: The log is not compacted until a snapshot succeeds. Run `dsfm status` for the cause.

      - alert: DsfmSnapshotsDoNotRestore
        expr: dsfm_snapshot_unrestorable > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} cannot restore the snapshots
          runbook_url: docs/operating/runbooks.md#dsfmsnapshotsdonotrestore
          description: Do not stop the nodes. They keep their whole log until a build with fixed snapshot methods restores a snapshot.

      - alert: DsfmKeyTableNearlyFull
        # An idle group does not update the sizes.
        expr: max by (group) (dsfm_idempotency_protected_bytes / dsfm_idempotency_max_bytes and changes(dsfm_executed_index[5m]) > 0) > 0.8
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} is running out of room for idempotency keys
          runbook_url: docs/operating/runbooks.md#dsfmkeytablenearlyfull
          description: Requests with new keys are refused once the table is full. Raise idempotency.max-bytes, or lower idempotency.min-retention.

      - alert: DsfmCertificateExpires
        expr: dsfm_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The certificate of node {{ $labels.node }} of group {{ $labels.group }} expires within two weeks
          runbook_url: docs/operating/runbooks.md#dsfmcertificateexpires
          description: Run `dsfm status` to see which certificate or CA it is, and replace the file. No restart is needed.

      - alert: DsfmTokenKeysUnavailable
        expr: dsfm_token_keys_stale == 1 or dsfm_token_keys == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} of group {{ $labels.group }} cannot load the keys for bearer tokens
          runbook_url: docs/operating/runbooks.md#dsfmtokenkeysunavailable
          description: Tokens with new keys are refused, and withdrawn keys may still work. Run `dsfm status` for the reason, and check tokens.keys and the issuer.

      # Scrape exporters under another job name than the nodes. The exporters of one sink share the label `sink`.
      - alert: DsfmExportLagging
        expr: min by (job, sink) (dsfm_export_lag_seconds) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The export to {{ $labels.sink }} is more than a minute behind
          runbook_url: docs/operating/runbooks.md#dsfmexportlagging
          description: The sink or the group is down, or the sink is too slow. Check the exporter's log, and act before the missing results fall out of the retained stream.

      - alert: DsfmExportInactive
        expr: group by (job, sink) (last_over_time(dsfm_export_active[1d])) unless on (job, sink) dsfm_export_active == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No exporter is writing to {{ $labels.sink }}
          runbook_url: docs/operating/runbooks.md#dsfmexportinactive
          description: All of its exporters have stopped, or cannot reach the sink or the group. The last lines of an exporter's log say why, and what to do.

      # Archivers need a job name of their own, too.
      - alert: DsfmArchiveLagging
        expr: min by (job, archive) (dsfm_archive_lag_seconds) > 10
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The archive {{ $labels.archive }} is behind, so losing the site would lose recent calls
          runbook_url: docs/operating/runbooks.md#dsfmarchivelagging
          description: The store or the group is down, or the first snapshot is still being copied. Check the archiver's log.

      - alert: DsfmArchiveInactive
        expr: group by (job, archive) (last_over_time(dsfm_archive_active[1d])) unless on (job, archive) dsfm_archive_active == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No archiver is writing to {{ $labels.archive }}
          runbook_url: docs/operating/runbooks.md#dsfmarchiveinactive
          description: Restart an archiver within 30 minutes, after which the nodes stop retaining the log for it.

      - alert: DsfmArchiveGap
        expr: dsfm_archive_gaps_total > 0 unless dsfm_archive_gaps_total == dsfm_archive_gaps_total offset 1h
        labels: {severity: warning}
        annotations:
          summary: The archive {{ $labels.archive }} has a new gap
          runbook_url: docs/operating/runbooks.md#dsfmarchivegap
          description: The archiver fell too far behind, and started again from a snapshot. Run `dsfm verify` to list what can be restored.

      - alert: DsfmArchiveUntested
        expr: min by (job, archive) (dsfm_archive_restore_test_age_seconds) > 2 * max by (job, archive) (dsfm_archive_restore_test_interval_seconds)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No test of a restore from {{ $labels.archive }} has passed for {{ $value | humanizeDuration }}
          runbook_url: docs/operating/runbooks.md#dsfmarchiveuntested
          description: The archive may not be restorable. The archiver's log has the output of the last test.

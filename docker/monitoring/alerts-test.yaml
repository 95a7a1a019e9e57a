# Checks that each fault fires its alert and a healthy group fires none: promtool test rules alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 10s
tests:
  - name: a healthy group during an election
    interval: 10s
    input_series:
      - {series: 'up{job="dsfm", instance="a:9000"}', values: '1x130'}
      - {series: 'dsfm_members{group="g", node="n1"}', values: '3x130'}
      - {series: 'dsfm_leader_known{group="g", node="n1"}', values: '1x80 0 1x49'}
      - {series: 'dsfm_halted{group="g", node="n1"}', values: '0x130'}
      - {series: 'dsfm_ready{group="g", node="n1"}', values: '1x130'}
      - {series: 'dsfm_instance_trusted{group="g", node="n1", variant="tree"}', values: '1x80 0 1x49'}
      - {series: 'dsfm_differences_total{group="g", node="n1"}', values: '3x130'}
      - {series: 'dsfm_quarantines_total{group="g", node="n1"}', values: '1x130'}
      - {series: 'dsfm_fallbacks_total{group="g", node="n1", variant="tree"}', values: '2x130'}
      - {series: 'dsfm_behind_results{group="g", node="n1"}', values: '0 5 0 70 0x127'}
      - {series: 'dsfm_disk_free_bytes{group="g", node="n1"}', values: '50x130'}
      - {series: 'dsfm_disk_bytes{group="g", node="n1"}', values: '100x130'}
      - {series: 'dsfm_damaged_files_total{group="g", node="n1"}', values: '2x130'}
      - {series: 'dsfm_scrub_completed_timestamp_seconds{group="g", node="n1"}', values: '0x130'}
      - {series: 'dsfm_stream_incomplete{group="g", node="n1"}', values: '0x80 1 0x49'}
      - {series: 'dsfm_heap_live_ratio{group="g", node="n1"}', values: '0.74x80 0.86 0.74x49'}
      - {series: 'dsfm_heap_refusing{group="g", node="n1"}', values: '0x80 1 0x49'}
      - {series: 'dsfm_calls_oldest_seconds{group="g", node="n1", peer="h"}', values: '0x78 50 60 70 0x49'}
      - {series: 'dsfm_calls_stopped{group="g", node="n1", peer="h"}', values: '0x130'}
      - {series: 'dsfm_calls_unresolved{group="g", node="n1", peer="h"}', values: '0x130'}
      - {series: 'dsfm_snapshot_failures_total{group="g", node="n1"}', values: '0x130'}
      - {series: 'dsfm_snapshot_unrestorable{group="g", node="n1"}', values: '0x130'}
      - {series: 'dsfm_idempotency_protected_bytes{group="g", node="n1"}', values: '70x130'}
      - {series: 'dsfm_idempotency_max_bytes{group="g", node="n1"}', values: '100x130'}
      - {series: 'dsfm_executed_index{group="g", node="n1"}', values: '0+1x130'}
      - {series: 'dsfm_certificate_expiry_timestamp_seconds{group="g", node="n1"}', values: '2592000x130'}
      - {series: 'dsfm_token_keys{group="g", node="n1"}', values: '2x130'}
      - {series: 'dsfm_token_keys_stale{group="g", node="n1"}', values: '0x80 1 0x49'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 13m30s, exp_samples: []}
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: []}

  - name: every fault
    interval: 10s
    input_series:
      - {series: 'up{job="dsfm", instance="a:9000"}', values: '1x5 0x60'}
      - {series: 'dsfm_members{group="g", node="n1"}', values: '3x65'}
      - {series: 'dsfm_members{group="other", node="n1"}', values: '3x65'}
      - {series: 'dsfm_leader_known{group="g", node="n1"}', values: '1x5 0x60'}
      - {series: 'dsfm_leader_known{group="g", node="n2"}', values: '1x5 0x60'}
      - {series: 'dsfm_leader_known{group="other", node="n1"}', values: '1x65'}
      - {series: 'dsfm_halted{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_ready{group="g", node="n1"}', values: '1x5 0x60'}
      - {series: 'dsfm_instance_trusted{group="g", node="n1", variant="tree"}', values: '1x5 0x60'}
      - {series: 'dsfm_differences_total{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_quarantines_total{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_fallbacks_total{group="g", node="n1", variant="tree"}', values: '0x5 1x60'}
      - {series: 'dsfm_behind_results{group="g", node="n1"}', values: '0x5 10+10x60'}
      - {series: 'dsfm_disk_free_bytes{group="g", node="n1"}', values: '50x5 9x60'}
      - {series: 'dsfm_disk_bytes{group="g", node="n1"}', values: '100x65'}
      - {series: 'dsfm_damaged_files_total{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_scrub_completed_timestamp_seconds{group="g", node="n1"}', values: '-300000x65'}
      - {series: 'dsfm_stream_gaps_total{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_heap_live_ratio{group="g", node="n1"}', values: '0.5x5 0.75x60'}
      - {series: 'dsfm_heap_refusing{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_calls_oldest_seconds{group="g", node="n1", peer="h"}', values: '0x5 10+10x60'}
      - {series: 'dsfm_calls_stopped{group="g", node="n1", peer="h"}', values: '0x5 1x60'}
      - {series: 'dsfm_calls_unresolved{group="g", node="n1", peer="h"}', values: '0x5 2x60'}
      - {series: 'dsfm_snapshot_failures_total{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_snapshot_unrestorable{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_idempotency_protected_bytes{group="g", node="n1"}', values: '50x5 81x60'}
      - {series: 'dsfm_idempotency_max_bytes{group="g", node="n1"}', values: '100x65'}
      - {series: 'dsfm_executed_index{group="g", node="n1"}', values: '0+1x65'}
      - {series: 'dsfm_certificate_expiry_timestamp_seconds{group="g", node="n1"}', values: '864000x65'}
      - {series: 'dsfm_token_keys_stale{group="g", node="n1"}', values: '0x5 1x60'}
      - {series: 'dsfm_token_keys{group="g", node="n2"}', values: '2x5 0x60'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="DsfmNodeMissing"}', value: 1}
          - {labels: '{alertname="DsfmNoLeader"}', value: 1}
          - {labels: '{alertname="DsfmResultsHalted"}', value: 1}
          - {labels: '{alertname="DsfmInstancesDiffer"}', value: 1}
          - {labels: '{alertname="DsfmInstanceQuarantined"}', value: 1}
          - {labels: '{alertname="DsfmInputsFail"}', value: 1}
          - {labels: '{alertname="DsfmInstanceOut"}', value: 1}
          - {labels: '{alertname="DsfmNodeNotReady"}', value: 1}
          - {labels: '{alertname="DsfmNodeLagging"}', value: 1}
          - {labels: '{alertname="DsfmDiskNearlyFull"}', value: 1}
          - {labels: '{alertname="DsfmFilesDamaged"}', value: 1}
          - {labels: '{alertname="DsfmScrubOverdue"}', value: 1}
          - {labels: '{alertname="DsfmResultsMissing"}', value: 1}
          - {labels: '{alertname="DsfmHeapNearlyFull"}', value: 1}
          - {labels: '{alertname="DsfmHeapFull"}', value: 1}
          - {labels: '{alertname="DsfmCallsBacklog"}', value: 1}
          - {labels: '{alertname="DsfmCallsStopped"}', value: 1}
          - {labels: '{alertname="DsfmCallsUnresolved"}', value: 1}
          - {labels: '{alertname="DsfmSnapshotsFail"}', value: 1}
          - {labels: '{alertname="DsfmSnapshotsDoNotRestore"}', value: 1}
          - {labels: '{alertname="DsfmKeyTableNearlyFull"}', value: 1}
          - {labels: '{alertname="DsfmCertificateExpires"}', value: 1}
          - {labels: '{alertname="DsfmTokenKeysUnavailable"}', value: 2}
    alert_rule_test:
      - eval_time: 2m
        alertname: DsfmNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, group: g}
            exp_annotations:
              summary: Group g has no leader
              runbook_url: docs/operating/runbooks.md#dsfmnoleader
              description: Clients are blocked. A quorum of nodes must be running and able to reach each other. Check /readyz on each node.

  - name: alerts name the call
    interval: 10s
    input_series:
      - {series: 'dsfm_fallbacks_total{group="g", node="n1", variant="heap"}', values: '0 1x10'}
      - {series: 'dsfm_last_fallback_sequence{group="g", node="n1", variant="heap", call="input", method="Open", stack="a < b"}', values: '_ 12345678x10'}
      - {series: 'dsfm_instance_stuck_sequence{group="g", node="n1", variant="heap", call="timer", method="Book.onTimer", stack="c < d"}', values: '_ 12345679x10'}
    alert_rule_test:
      - eval_time: 1m
        alertname: DsfmInputsFail
        exp_alerts:
          - exp_labels: {severity: warning, group: g, node: n1, variant: heap, call: input, method: Open, stack: a < b}
            exp_annotations:
              summary: Instance heap on node n1 of group g failed on an input
              runbook_url: docs/operating/runbooks.md#dsfminputsfail
              description: "A bug in the application made it roll an input back: method=Open, sequence=12345678, stack=a < b. The node's log has the stack trace. Deploy the fix as a new version."
      - eval_time: 1m
        alertname: DsfmInstanceStuck
        exp_alerts:
          - exp_labels: {severity: critical, group: g, node: n1, variant: heap, call: timer, method: Book.onTimer, stack: c < d}
            exp_annotations:
              summary: Instance heap on node n1 of group g is stuck in Book.onTimer
              runbook_url: docs/operating/runbooks.md#dsfminstancestuck
              description: "The timer hangs or has thrown: sequence=12345679, stack=c < d. If no node can finish an input or timer, deploy a fix or use `dsfm skip`."

  - name: all nodes are down
    interval: 10s
    input_series:
      - {series: 'dsfm_members{group="g", node="n1"}', values: '3x5'}
      - {series: 'dsfm_leader_known{group="g", node="n1"}', values: '1x5'}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - {labels: 'ALERTS{alertname="DsfmNoLeader", alertstate="firing", group="g", severity="critical"}', value: 1}

  - name: a divergence between startup and the first scrape
    interval: 10s
    input_series:
      - {series: 'dsfm_differences_total{group="g", node="n1"}', values: '1x10'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="DsfmInstancesDiffer"})', eval_time: 1m, exp_samples: [{value: 1}]}

  - name: latency that stays high, but not one pause, a long query or a follower that catches up
    interval: 10s
    input_series:
      - {series: 'dsfm_leader{group="healthy", node="n1"}', values: '1x60'}
      - {series: 'dsfm_leader{group="healthy", node="n2"}', values: '0x60'}
      - {series: 'dsfm_leader{group="slow", node="n1"}', values: '1x60'}
      - {series: 'dsfm_release_seconds_bucket{group="healthy", node="n1", le="0.2"}', values: '0+995x60'}
      - {series: 'dsfm_release_seconds_bucket{group="healthy", node="n1", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_release_seconds_bucket{group="healthy", node="n1", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_release_seconds_bucket{group="paused", node="n1", le="0.2"}', values: '0+1000x5 5000+1000x54'}
      - {series: 'dsfm_release_seconds_bucket{group="paused", node="n1", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_release_seconds_bucket{group="paused", node="n1", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_release_seconds_bucket{group="idle", node="n1", le="0.2"}', values: '0x60'}
      - {series: 'dsfm_release_seconds_bucket{group="idle", node="n1", le="10.0"}', values: '9x60'}
      - {series: 'dsfm_release_seconds_bucket{group="idle", node="n1", le="+Inf"}', values: '9x60'}
      - {series: 'dsfm_release_seconds_bucket{group="slow", node="n1", le="0.2"}', values: '0+980x60'}
      - {series: 'dsfm_release_seconds_bucket{group="slow", node="n1", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_release_seconds_bucket{group="slow", node="n1", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_method_seconds_bucket{group="healthy", call="input", method="Open", le="0.05"}', values: '0+995x60'}
      - {series: 'dsfm_method_seconds_bucket{group="healthy", call="input", method="Open", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_method_seconds_bucket{group="healthy", call="input", method="Open", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_method_seconds_bucket{group="healthy", call="query", method="Report", le="0.05"}', values: '0x60'}
      - {series: 'dsfm_method_seconds_bucket{group="healthy", call="query", method="Report", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_method_seconds_bucket{group="healthy", call="query", method="Report", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_method_seconds_bucket{group="slow", call="input", method="Settle", le="0.05"}', values: '0+980x60'}
      - {series: 'dsfm_method_seconds_bucket{group="slow", call="input", method="Settle", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_method_seconds_bucket{group="slow", call="input", method="Settle", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="healthy", node="n1", le="1.0"}', values: '0+995x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="healthy", node="n1", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="healthy", node="n1", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="healthy", node="n2", le="1.0"}', values: '0x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="healthy", node="n2", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="healthy", node="n2", le="+Inf"}', values: '0+1000x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="slow", node="n1", le="1.0"}', values: '0+980x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="slow", node="n1", le="10.0"}', values: '0+1000x60'}
      - {series: 'dsfm_timer_lateness_seconds_bucket{group="slow", node="n1", le="+Inf"}', values: '0+1000x60'}
    promql_expr_test:
      - expr: 'group by (alertname, group, method) (max_over_time(ALERTS{alertstate="firing"}[9m]))'
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="DsfmLatencyHigh", group="slow"}', value: 1}
          - {labels: '{alertname="DsfmMethodSlow", group="slow", method="Settle"}', value: 1}
          - {labels: '{alertname="DsfmTimersLate", group="slow"}', value: 1}

  - name: exports that fail over, lag and stop
    interval: 10s
    input_series:
      - {series: 'dsfm_export_active{job="x", sink="healthy", instance="a"}', values: '1x20 stale'}
      - {series: 'dsfm_export_active{job="x", sink="healthy", instance="b"}', values: '0x22 1x40'}
      - {series: 'dsfm_export_lag_seconds{job="x", sink="healthy", instance="b"}', values: '0x20 5 0x40'}
      - {series: 'dsfm_export_lag_seconds{job="x", sink="healthy", instance="cut-off"}', values: '0+10x60'}
      - {series: 'dsfm_export_active{job="x", sink="slow", instance="c"}', values: '1x60'}
      - {series: 'dsfm_export_lag_seconds{job="x", sink="slow", instance="c"}', values: '0+5x60'}
      - {series: 'dsfm_export_active{job="x", sink="stopped", instance="d"}', values: '1x5 stale'}
    promql_expr_test:
      - expr: 'group by (alertname, sink) (max_over_time(ALERTS{alertstate="firing"}[8m]))'
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="DsfmExportLagging", sink="slow"}', value: 1}
          - {labels: '{alertname="DsfmExportInactive", sink="stopped"}', value: 1}

  - name: archives that lag, stop, have a gap and fail their tests
    interval: 10s
    input_series:
      - {series: 'dsfm_archive_active{job="a", archive="healthy"}', values: '1x60'}
      - {series: 'dsfm_archive_lag_seconds{job="a", archive="healthy"}', values: '1x20 12 1x40'}
      - {series: 'dsfm_archive_gaps_total{job="a", archive="healthy"}', values: '0x60'}
      - {series: 'dsfm_archive_lag_seconds{job="a", archive="slow"}', values: '0+5x60'}
      - {series: 'dsfm_archive_active{job="a", archive="stopped"}', values: '1x5 stale'}
      - {series: 'dsfm_archive_gaps_total{job="a", archive="restarted"}', values: '1x60'}
      - {series: 'dsfm_archive_restore_test_age_seconds{job="a", archive="healthy"}', values: '3400+10x25 0+10x35'}
      - {series: 'dsfm_archive_restore_test_interval_seconds{job="a", archive="healthy"}', values: '3600x60'}
      - {series: 'dsfm_archive_restore_test_age_seconds{job="a", archive="damaged"}', values: '7200+10x60'}
      - {series: 'dsfm_archive_restore_test_interval_seconds{job="a", archive="damaged"}', values: '3600x60'}
    promql_expr_test:
      - expr: 'group by (alertname, archive) (max_over_time(ALERTS{alertstate="firing"}[8m]))'
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="DsfmArchiveLagging", archive="slow"}', value: 1}
          - {labels: '{alertname="DsfmArchiveInactive", archive="stopped"}', value: 1}
          - {labels: '{alertname="DsfmArchiveGap", archive="restarted"}', value: 1}
          - {labels: '{alertname="DsfmArchiveUntested", archive="damaged"}', value: 1}

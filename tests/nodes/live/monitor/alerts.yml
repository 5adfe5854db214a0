# SPDX-License-Identifier: Apache-2.0
# For `promtool test rules`. Each test lists all alerts that fire at a time.
rule_files: [../../../../nodes/live/seedbed-alerts.yml]
evaluation_interval: 1m
tests:
  - name: nodes; short outages and other jobs do not count
    interval: 1m
    input_series:
      - {series: 'up{job="seedbed",instance="a"}', values: 1 0 1 0x9}
      - {series: 'up{job="other",instance="x"}', values: 0x9}
      - {series: 'seedbed_raft_leader{job="seedbed",instance="b"}', values: 1 0 1 0x9}
      - {series: 'seedbed_node_healthy{job="seedbed",instance="b"}', values: 1 0 1 0x9}
      - {series: 'seedbed_raft_leader{job="seedbed",instance="c"}', values: 1x9}
      - {series: 'seedbed_node_healthy{job="seedbed",instance="c"}', values: 1 0 1 0x9}
      - {series: 'process_start_time_seconds{job="seedbed",instance="d"}', values: 1 2 3 4x9}
      - {series: 'process_start_time_seconds{job="other",instance="x"}', values: 1+1x9}
    promql_expr_test:
      - expr: &firing count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        eval_time: 2m
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="SeedbedNodeDown",instance="a"}', value: 1}
          - {labels: '{alertname="SeedbedNoLeader",instance="b"}', value: 1}
          - {labels: '{alertname="SeedbedNodeUnhealthy",instance="c"}', value: 1}
          - {labels: '{alertname="SeedbedFrequentRestarts",instance="d"}', value: 1}
  - name: five voters lose one, then their leader
    interval: 1m
    input_series:
      - {series: 'seedbed_raft_peer_up{job="seedbed",instance="a",peer="5"}', values: 1 0 stale}
      - {series: 'seedbed_raft_peer_up{job="seedbed",instance="b",peer="5"}', values: _ _ 0x20}
      - {series: 'seedbed_raft_peer_up{job="seedbed",instance="b",peer="1"}', values: _ _ 1x8 0x10}
      - {series: 'seedbed_raft_voters{job="seedbed",instance="b"}', values: 5x20}
      - {series: 'seedbed_raft_voters_up{job="seedbed",instance="b"}', values: _ _ 4x8 3x10}
      - {series: 'seedbed_raft_voters{job="seedbed-2",instance="single"}', values: 1x20}
      - {series: 'seedbed_raft_voters_up{job="seedbed-2",instance="single"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="SeedbedReplicaMissing",peer="5"}', value: 1}
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SeedbedReplicaMissing",peer="5"}', value: 1}
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="SeedbedReplicaMissing",peer="5"}', value: 1}
          - {labels: '{alertname="SeedbedReplicaMissing",peer="1"}', value: 1}
          - {labels: '{alertname="SeedbedMajorityAtRisk"}', value: 1}
  - name: an election does not end alerts
    interval: 15s
    input_series:
      - {series: 'seedbed_raft_peer_up{job="seedbed",instance="a",peer="3"}', values: 0x23 stale 0x9}
      - {series: 'seedbed_raft_voters_up{job="seedbed",instance="a"}', values: 2x23 stale 2x9}
      - {series: 'seedbed_raft_voters{job="seedbed",instance="a"}', values: 3x34}
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="SeedbedReplicaMissing",peer="3"}', value: 1}
          - {labels: '{alertname="SeedbedMajorityAtRisk"}', value: 1}
  - name: lag counts in time, not in entries
    interval: 1m
    input_series:
      - {series: 'seedbed_raft_commit_index{job="seedbed",instance="a"}', values: 0+100000x9}
      - {series: 'seedbed_raft_peer_lag_entries{job="seedbed",instance="a",peer="2"}', values: 50000x9}
      - {series: 'seedbed_raft_peer_up{job="seedbed",instance="a",peer="2"}', values: 1x9}
      - {series: 'seedbed_raft_peer_lag_entries{job="seedbed",instance="a",peer="3"}', values: 0+60000x9}
      - {series: 'seedbed_raft_peer_up{job="seedbed",instance="a",peer="3"}', values: 1x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="SeedbedReplicaLagging",peer="3"}', value: 1}
  - name: a stall moves with the leader; a short one does not count
    interval: 1m
    input_series:
      - {series: 'seedbed_raft_commit_wait_seconds{job="seedbed",instance="a"}', values: 20 2 2 20 0 40}
      - {series: 'seedbed_raft_commit_wait_seconds{job="seedbed",instance="b"}', values: 0 0 0 0 30 0}
      - {series: 'seedbed_disk_sync_wait_seconds{job="seedbed",instance="c"}', values: 0 0 20 0 0 40}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="SeedbedCommitsStall"}', value: 1}
          - {labels: '{alertname="SeedbedDiskHangs",instance="c"}', value: 1}
  - name: a follower that lags with damaged files is no stall of commits
    interval: 1m
    input_series:
      - {series: 'seedbed_raft_commit_index{job="seedbed",instance="a"}', values: 9x12}
      - {series: 'seedbed_raft_commit_index{job="seedbed",instance="b"}', values: 5x12}
      - {series: 'seedbed_raft_commit_wait_seconds{job="seedbed",instance="b"}', values: 0+60x12}
      - {series: 'seedbed_raft_damaged_files_total{job="seedbed",instance="b"}', values: 0 1x11}
      - {series: 'seedbed_raft_repairing{job="seedbed",instance="b"}', values: 0 1x11}
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="SeedbedFilesDamaged",instance="b"}', value: 1}
          - {labels: '{alertname="SeedbedRepairStalls",instance="b"}', value: 1}
  - name: elections
    interval: 1m
    input_series:
      - {series: 'seedbed_raft_leader_changes_total{job="seedbed",instance="a"}', values: 1 2 3x20 4+1x9}
      - {series: 'seedbed_raft_leader_changes_total{job="seedbed",instance="b"}', values: 1 2 3x20 4+1x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="SeedbedFrequentElections"}', value: 1}
  - name: syncs
    interval: 1m
    input_series:
      - {series: 'seedbed_disk_sync_duration_seconds_bucket{job="seedbed",instance="a",le="0.3"}', values: 0+999x9 8991+900x20}
      - {series: 'seedbed_disk_sync_duration_seconds_bucket{job="seedbed",instance="a",le="1"}', values: 0+1000x9 9000+1000x20}
      - {series: 'seedbed_disk_sync_duration_seconds_bucket{job="seedbed",instance="a",le="+Inf"}', values: 0+1000x9 9000+1000x20}
      - {series: 'seedbed_disk_sync_failures_total{job="seedbed",instance="b"}', values: 3x18 4x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SeedbedSlowSyncs",instance="a"}', value: 1}
          - {labels: '{alertname="SeedbedSyncsFail",instance="b"}', value: 1}
  - name: space
    interval: 1m
    input_series:
      - {series: 'seedbed_disk_size_bytes{job="seedbed",instance="a"}', values: 1000x30}
      - {series: 'seedbed_disk_free_bytes{job="seedbed",instance="a"}', values: 99x30}
      - {series: 'seedbed_disk_size_bytes{job="seedbed",instance="b"}', values: 1000x30}
      - {series: 'seedbed_disk_free_bytes{job="seedbed",instance="b"}', values: 390-2x30}
      - {series: 'seedbed_disk_size_bytes{job="seedbed",instance="c"}', values: 1000x30}
      - {series: 'seedbed_disk_free_bytes{job="seedbed",instance="c"}', values: 390-1x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SeedbedDiskNearlyFull",instance="a"}', value: 1}
          - {labels: '{alertname="SeedbedDiskFillingUp",instance="b"}', value: 1}
  - name: memory; a peak and a node without a budget do not count
    interval: 1m
    input_series:
      - {series: 'seedbed_memory_bytes{job="seedbed",instance="a"}', values: 79x5 90 81x9}
      - {series: 'seedbed_memory_budget_bytes{job="seedbed",instance="a"}', values: 100x20}
      - {series: 'seedbed_memory_bytes{job="seedbed",instance="b"}', values: 90x20}
      - {series: 'seedbed_memory_budget_bytes{job="seedbed",instance="b"}', values: 0x20}
      - {series: 'seedbed_broker_memory_bytes{job="seedbed",instance="c"}', values: 79x5 90 81x9}
      - {series: 'seedbed_broker_memory_limit_bytes{job="seedbed",instance="c"}', values: 100x20}
      - {series: 'seedbed_raft_log_bytes{job="seedbed",instance="d"}', values: 150x5 300x10}
      - {series: 'seedbed_raft_log_limit_bytes{job="seedbed",instance="d"}', values: 100x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="SeedbedMemoryNearlyFull",instance="a"}', value: 1}
          - {labels: '{alertname="SeedbedMemoryNearlyFull",instance="c"}', value: 1}
          - {labels: '{alertname="SeedbedLogFillsMemory",instance="d"}', value: 1}

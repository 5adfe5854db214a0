# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus. Name this file under rule_files, and scrape each
# cluster in a job whose name begins with "seedbed". MONITORING in
# seedbed-node(1) explains the metrics.
groups:
  - name: seedbed
    rules:
      - alert: SeedbedNodeDown
        expr: up{job=~"seedbed.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not give its metrics. Check its process and its log."
      - alert: SeedbedNoLeader
        expr: seedbed_raft_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader. Check that a majority runs, and that the node reaches it."
      - alert: SeedbedNodeUnhealthy
        expr: seedbed_node_healthy == 0 unless seedbed_raft_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot serve. Its /health has the reason."
      # It looks back over all nodes, because stuck leaders give way in turn.
      # A node that only lags is left out: SeedbedNodeUnhealthy names it.
      - alert: SeedbedCommitsStall
        expr: >-
          max without (instance) (max_over_time(seedbed_raft_commit_wait_seconds[1m]) unless
          seedbed_raft_commit_index < ignoring (instance) group_left max without (instance) (seedbed_raft_commit_index)) >= 10
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The cluster {{ $labels.job }} cannot commit its entries. The logs and /health of its nodes have the reason."
      - alert: SeedbedFilesDamaged
        expr: increase(seedbed_raft_damaged_files_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damaged files. Check its disk."
      - alert: SeedbedRepairStalls
        expr: seedbed_raft_repairing == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not replaced its damaged files, and may not start again. Check its log."
      - alert: SeedbedDiskHangs
        expr: seedbed_disk_sync_wait_seconds >= 30
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} does not finish a sync. Check or replace it."
      - alert: SeedbedFrequentRestarts
        expr: changes(process_start_time_seconds{job=~"seedbed.*"}[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was restarted {{ $value }} times in 15 minutes. Check its log."
      # Rules about peers ignore the instance, because the leader may change.
      # They look back, because no node has these metrics during an election.
      - alert: SeedbedReplicaMissing
        expr: max without (instance) (last_over_time(seedbed_raft_peer_up[45s])) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} of {{ $labels.job }} does not answer its leader. Start or replace it."
      - alert: SeedbedMajorityAtRisk
        expr: >-
          min without (instance) ((last_over_time(seedbed_raft_voters_up[45s]) < seedbed_raft_voters)
          <= floor(seedbed_raft_voters / 2) + 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value }} voters of {{ $labels.job }} are left. One more failure stops the cluster."
      - alert: SeedbedReplicaLagging
        expr: >-
          max without (instance) (seedbed_raft_peer_lag_entries > ignoring (peer) group_left ()
          (seedbed_raft_commit_index - seedbed_raft_commit_index offset 1m)
          and seedbed_raft_peer_up == 1)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} of {{ $labels.job }} is more than a minute behind. Check its disk and its network."
      - alert: SeedbedFrequentElections
        expr: max without (instance) (increase(seedbed_raft_leader_changes_total[15m])) > 4
        labels: {severity: warning}
        annotations:
          summary: "The leader of {{ $labels.job }} changes often. Check disks and network, or raise election_timeout."
      - alert: SeedbedSlowSyncs
        expr: histogram_quantile(0.99, rate(seedbed_disk_sync_duration_seconds_bucket[5m])) > 0.3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the syncs of {{ $labels.instance }} take over 0.3 s. Check its disk."
      - alert: SeedbedSyncsFail
        expr: increase(seedbed_disk_sync_failures_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot store data. Its log has the reason."
      - alert: SeedbedDiskNearlyFull
        expr: seedbed_disk_free_bytes / seedbed_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Less than 10 % of the disk of {{ $labels.instance }} is free. Make room."
      - alert: SeedbedDiskFillingUp
        expr: >-
          predict_linear(seedbed_disk_free_bytes[1h], 4 * 3600) < 0
          and seedbed_disk_free_bytes / seedbed_disk_size_bytes < 0.4
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within 4 hours. Make room."
      - alert: SeedbedMemoryNearlyFull
        expr: >-
          seedbed_memory_bytes / (seedbed_memory_budget_bytes > 0) > 0.8
          or seedbed_broker_memory_bytes / seedbed_broker_memory_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 80 % of its memory budget, and will refuse new data. Remove some, or raise the budget."
      - alert: SeedbedLogFillsMemory
        expr: seedbed_raft_log_bytes > 2 * seedbed_raft_log_limit_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A snapshot of {{ $labels.instance }} is overdue, so its log fills the memory. Check snapshot_threshold, its disk, and slow followers."

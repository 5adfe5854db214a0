# A script tries the promises of seedbed-cluster(1) on a change of the leader.

title: The scheduler keeps its manual on a change of the leader
duration: "4 s"

nodes:
  count: 3
  program: cluster
  config: {cpus: "2", policy: fcfs, snapshot_threshold: "10", snapshot_trailing: "0"}

network:
  links: "delay 100us"

disk: {sync: "500 us", jitter: "0"}

clients:
  - script_file: tours/tasks_failover.lua
    timeout: "2 s"

expect:
  safety: true
  criteria:
    - cases >= 2

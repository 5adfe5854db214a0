# The jobs of a trace are scheduled while the leader is killed every hour. Three voters run no
# tasks, and node 4 stands for the whole traced machine. For a trace of your own:
#
#   seedbed run jobs-trace --set clients.0.input_file=X.swf --set duration="20 d"
#
# See JOB TRACES in seedbed-cluster(1).

title: A job trace, scheduled while the leader is killed every hour
duration: "125 min"

nodes:
  count: 4
  program: cluster
  config:
    founders: "3"
    approval: auto
    slots-n1-n3: "0"
    # The machine.
    role-n4: worker
    cpus-n4: "MaxProcs or 128"  # from the header of an SWF file
    memory-n4: "1024 TiB"
    gpus-n4: "8"
    slots: "100000"
    # The policy. With reserve_after 0 it is first come, first served.
    reserve_after: "1 h"
    ageing: "1 h"
    queue_max: "100000"
    heartbeat: "500 ms"
    election_timeout: "1500..3000 ms"
    # Slow timers make long runs cheap. A killed leader is still replaced within seconds, but
    # other faults are noticed late: shorten these timers if you add any.
    idle_heartbeat: "10 min"
    task_lease: "12 h"
    member_heartbeat: "4 h"
    offline_after: "12 h"
    probe_period: "30 min"
    exchange_interval: "1 h"
    reconnect_interval: "1 h"
    # A small state makes restarts cheap.
    tasks_kept: "10"
    snapshot_threshold: "256"
    snapshot_trailing: "64"
    segment_size: "16 KiB"

network:
  links: "delay 1ms 200us"

clients:
  - program: cluster-jobs
    input_file: jobs-sample.swf
    start: "10 s"
    think: "0"
    timeout: "30 s"

faults:
  random:
    - {kind: kill, nodes: leader, every: "1 h", regular: true, for: "30 s"}

expect:
  may_idle: [faults.random]  # a short trace ends before the first fault
  safety: true
  criteria:
    - jobs-submitted >= 1
    - tasks-completed >= 1

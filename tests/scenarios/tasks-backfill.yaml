# Tasks run on up to four nodes at once, and most give a run time, which may be wrong. The policy
# is EASY backfilling for most seeds, and changes during the run.

title: Backfilling and tasks on several nodes under faults
duration: "16 s"

nodes:
  count: {choose: [4, 5, 7]}
  program: cluster
  clock: {offset: "0..2 s", drift: "0..1000 ppm"}
  config:
    founders: "3"
    approval: auto
    role-n4-n7: worker
    member_heartbeat: "500 ms"
    offline_after: {choose: ["1500 ms", "15 s"]}
    policy: {choose: [easy, easy, easy, fcfs, first-fit]}
    cpus: "4"
    cpus-n2: "8"
    memory: "8 GiB"
    slots: {choose: ["1", "3", "10"]}
    tags-n1-n3: ssd
    tasks_kept: {choose: ["2", "1000"]}
    task_lease: {choose: ["600 ms", "2 s"]}
    retry_backoff: "100 ms"
    kill_after: {choose: ["0", "500 ms"]}
    reserve_after: "1 s"
    snapshot_threshold: {choose: ["30", "8192"]}

network:
  links: {choose: ["delay 1ms 500us", "delay 5ms 3ms loss 3% duplicate 3%"]}
  stream: {datagrams: false, retry: "50 ms", reset: "2 s"}

disk:
  sync: "0.2..8 ms"

clients:
  - program: cluster-tasks
    think: "50..300 ms"
    stop: "10 s"
    config:
      duration: "10..1500 ms"
      nodes: "4"
      cpus: "4"
      memory: {choose: ["0", "6 GiB"]}
      retries: {choose: ["0", "3", "12"]}
      start_timeout: {choose: ["0", "0", "3 s"]}
      run_timeout: {choose: ["0", "1 s"]}
      tags: ssd
      estimated: "80%"
      failing: "25%"
      stubborn: "20%"
      cancelled: "10%"
      prioritised: "20%"
      constrained: "20%"
      dependent: "10%"
      recurring: {choose: ["0%", "3%"]}
  - {program: cluster-operator, start: "5 s", stop: "6 s", think: "400 ms", config: {cordon: "1", drain: "2"}}
  - {program: cluster-operator, start: "7 s", think: "1 s", config: {resume: "1,2"}}

faults:
  start: "2 s"
  stop: "11 s"
  random:
    - {kind: crash, every: "4 s", nodes: one, for: "0.1..3 s"}
    - {kind: kill, every: "6 s", nodes: leader, for: "50..1500 ms"}
    - {kind: stop, every: "5 s", nodes: one, amount: "0.3..2 s", for: "0.5..2 s"}
    - {kind: pause, every: "4 s", nodes: one, for: "0.3..3 s"}
    - {kind: partition, every: "5 s", for: "0.3..3 s"}
    - {kind: config, every: "8 s", nodes: one, config: {cpus: "2", slots: "2"}, for: "1..3 s"}
    - {kind: config, every: "8 s", nodes: one, config: {run_tasks: "off"}, for: "0.1..2 s"}
    - {kind: config, every: "8 s", nodes: leader, config: {policy: fcfs}, for: "0.1..2 s"}
  swarm: {on: "70%", strength: "0.5..2"}

buggify: {choose: [on, off]}

expect:
  safety: true
  criteria:
    - task-attempts >= 1
    - task-results-delivered >= 1

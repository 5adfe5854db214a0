# Every seed draws the cluster, its tasks and its faults. Tasks fail, ignore SIGTERM, wait for each
# other, recur and are cancelled. All time-outs are short, so that they often end during a fault.
# Members are drained and removed, and change their offers and the rules.

title: Tasks of all kinds under faults of all kinds
# The faults are over at 24 s. A run ends with the first write, which begins at 25 s.
duration: "2 min"
end_when: [clients, settled >= 1, task-attempts >= 1, task-results-delivered >= 1]

nodes:
  count: {choose: [4, 5, 6]}
  program: cluster
  clock: {offset: "0..2 s", drift: "0..1000 ppm"}
  config:
    founders: {choose: ["1", "3", "3"]}
    approval: auto
    role-n4-n5: worker
    member_heartbeat: "500 ms"
    offline_after: {choose: ["1500 ms", "15 s"]}
    cpus: "4"
    cpus-n2: "8"
    memory: "8 GiB"
    gpus-n2-n4: "2"
    slots: {choose: ["1", "3", "10"]}
    tags-n1-n2: "ssd,zone=a"
    tags-n3: ssd
    policy: {choose: [first-fit, first-fit, first-fit, fcfs, easy]}  # not for old nodes
    queue_max: {choose: ["2", "5", "5", "1000", "1000"]}
    tasks_kept: {choose: ["2", "7", "1000"]}
    task_lease: {choose: ["600 ms", "2 s"]}
    retry_backoff: {choose: ["100 ms", "1 s"]}
    kill_after: {choose: ["0", "500 ms", "500 ms", "6 s"]}
    leave_on_stop: {choose: ["on", "off", "off"]}
    check_quorum: {choose: ["on", "on", "off"]}
    ageing: {choose: ["0", "300 ms"]}
    reserve_after: {choose: ["0", "1 s", "60 s"]}
    missed_after: "300 ms"
    output_max: {choose: ["1 KiB", "4 KiB", "16 KiB"]}
    snapshot_threshold: {choose: ["30", "200", "8192"]}
    snapshot_trailing: {choose: ["0", "20"]}

network:
  links:
    choose:
      - "delay 1ms 500us"
      - "delay 2ms 1ms loss 3% duplicate 3% corrupt 1% reorder 5% 25%"
      - "delay 15ms 10ms loss 0.5%"
  checksums: false
  stream: {datagrams: false, retry: "50 ms", reset: "2 s"}

disk:
  # Slow reads make a recovery so long that other faults interrupt it.
  read: {choose: ["100 us", "100 us", "100 ms"]}
  sync: "0.2..8 ms"

clients:
  - program: cluster-tasks
    think: {choose: ["50..400 ms", "50..400 ms", "0.5..1.5 s"]}
    stop: "14 s"
    outstanding: {choose: [1, 3]}
    config:
      # In the second range, the end of a task races with its run time-out.
      duration: {choose: ["10..2000 ms", "10..2000 ms", "990..1010 ms"]}
      cpus: "4"
      memory: "6 GiB"
      gpus: {choose: ["0", "1"]}
      nodes: {choose: ["1", "1", "3"]}  # not for old nodes
      estimated: "50%"  # not for old nodes
      retries: {choose: ["0", "1", "3"]}
      start_timeout: {choose: ["0", "0", "2 s", "2 s", "150 ms"]}
      run_timeout: {choose: ["0", "1 s"]}
      tags: "ssd,zone=a"
      failing: "30%"
      stubborn: "30%"
      cancelled: "15%"
      reading: "20%"
      prioritised: "50%"
      constrained: "40%"
      delayed: "15%"
      dated: "10%"
      noisy: {choose: ["10%", "10%", "40%"]}
      dependent: "30%"
      unique: "15%"
      recurring: {choose: ["0%", "0%", "4%", "4%", "20%"]}
      calendar: "70%"  # not for old nodes
      verbose: {choose: ["0%", "0%", "60%"]}  # not for old nodes
      inspecting: "50%"  # not for old nodes
      mistaken: "8%"
  - {program: cluster-operator, start: "6 s", stop: "8 s", think: "1 s", config: {drain: "2"}}
  - {program: cluster-operator, start: "10 s", think: "1 s", config: {resume: "2"}}
  - {program: cluster-operator, start: "4 s", stop: "15 s", think: {choose: ["400 ms", "10 s"]}}
  - {program: kv, start: "25 s", think: "500 ms", mix: {write: 1}, config: {insists: on}}
  - {script: sleep(0), start: "25 s"}  # until it ends, end_when needs no metrics
  # If the faults have let no task through, the run goes on until one of these has run.
  - {program: cluster-tasks, start: "31 s", think: "1 s"}

faults:
  start: "3 s"
  stop: "15 s"
  # Nodes that have halted for a failed disk start again.
  timed: [{at: "30 s", kind: kill, nodes: all, for: "1 ms"}]
  random:
    - {kind: crash, every: "4 s", nodes: one, for: "0.1..3 s"}
    - {kind: kill, every: "6 s", nodes: leader, for: "50..1500 ms"}
    - {kind: stop, every: "5 s", nodes: one, amount: "0.3..7 s", for: "0.5..2 s"}
    - {kind: pause, every: "4 s", nodes: one, for: "0.3..3 s"}
    - {kind: partition, every: "5 s", for: "0.3..3 s"}
    - {kind: clog, every: "6 s", nodes: one, for: "0.3..2 s"}
    - {kind: disk-slow, every: "6 s", nodes: all, amount: "20..100 ms", for: "1..2 s"}
    - {kind: clock-step, every: "5 s", nodes: leader, amount: "-5..5 s"}
    # If most clocks go back, the cluster's time follows. Beyond 3 h, a cron repeats its last time.
    - {kind: clock-step, every: "20 s", nodes: all, amount: {choose: ["-9..-8 s", "-9..-8 s", "-14401..-14400 s"]}}  # not for old nodes
    # This adds to nodes.clock.drift, and the sum must stay within drift_margin.
    - {kind: clock-drift, every: "8 s", nodes: one, amount: "-1000..-1 ppm", for: "1..3 s"}
    - {kind: slow, every: "10 s", nodes: one, amount: "1..5 ms", for: "0.5..2 s"}
    - {kind: block, every: "12 s", nodes: one, for: "0.2..2 s"}
    - {kind: memory, every: "12 s", nodes: leader, amount: "100..800 B", for: "0.2..1 s"}
    - {kind: disk-eio, every: "12 s", nodes: one, file: task, for: "0.5..1 s"}
    - {kind: disk-full, every: "20 s", nodes: one, for: "0.2..1 s"}
    - {kind: config, every: "8 s", nodes: one, config: {run_tasks: "off"}, for: "0.1..2 s"}
    - {kind: config, every: "8 s", nodes: one, config: {cpus: "2", slots: "2", tags: ssd}, for: "1..3 s"}
    - kind: config
      every: "8 s"
      nodes: leader
      for: "1..3 s"
      config: {ageing: "50 ms", kill_after: "100 ms", queue_max: "8", tasks_kept: "4", task_lease: "300 ms"}
    # Restarts that are faster than the messages in flight.
    - {kind: kill, every: "5 s", nodes: one, for: "10..900 us"}
    - {kind: crash, every: "8 s", nodes: leader, for: "10..900 us"}
  swarm: {on: "70%", strength: "0.5..2"}

buggify: {choose: [on, off]}

expect:
  safety: true
  may_idle: [clients.6, faults.timed]  # most runs have settled before the rescue
  criteria:
    - task-attempts >= 1
    - task-results-delivered >= 1
    - settled >= 1
  script: |
    local OK, WRITE = 1, 1
    count("settled", 0)
    on("client.outcome", function(call)
      if now() > 25e9 and call.outcome == OK and call.operation == WRITE then count("settled") end
    end)

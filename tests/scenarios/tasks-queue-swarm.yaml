# A long queue of short tasks for a few unequal nodes, under each policy. A seed is cheap,
# and most of its commands are choices of a task and its nodes.

title: The order and the placement of many short tasks
duration: "2 s"

nodes:
  count: 4
  program: cluster
  config:
    founders: "1"
    approval: auto
    role-n2-n4: worker
    join_after: "100 ms"
    policy: {choose: [easy, easy, easy, fcfs, first-fit, first-fit]}
    cpus: "4"
    cpus-n2: "7"
    memory: "8 GiB"
    memory-n3: "5 GiB"
    gpus: "2"
    gpus-n4: "3"
    slots: {choose: ["2", "10"]}
    tags-n1-n3: ssd
    retry_backoff: "5 ms"
    kill_after: "30 ms"
    ageing: {choose: ["0", "30 ms"]}
    reserve_after: {choose: ["0", "100 ms"]}

network:
  links: "delay 200us 100us"

disk: {sync: "200 us", jitter: "0"}

clients:
  - program: cluster-tasks
    start: "350 ms"
    stop: "700 ms"
    think: "3..12 ms"
    config:
      duration: "5..150 ms"
      nodes: {choose: ["1", "3", "3"]}
      cpus: {choose: ["1", "4", "5"]}
      memory: {choose: ["0", "6 GiB", "6 GiB"]}
      gpus: {choose: ["0", "0", "2"]}
      retries: {choose: ["0", "3", "6"]}
      failing: {choose: ["10%", "50%"]}
      tags: ssd
      estimated: "80%"
      stubborn: "30%"
      cancelled: "5%"
      reading: "10%"
      prioritised: "30%"
      constrained: "25%"

faults:
  start: "400 ms"
  random:
    - {kind: config, every: "1 s", nodes: one, config: {memory: "3 GiB"}, for: "100..500 ms"}
    - {kind: config, every: "2 s", nodes: one, config: {gpus: "1"}, for: "100..500 ms"}
    - {kind: config, every: "2 s", nodes: n4, config: {tags: ssd}, for: "100..500 ms"}

expect:
  safety: true
  criteria:
    - task-attempts >= 10

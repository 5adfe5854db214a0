# A retry prefers a node that its task has not tried. Here, the last such node wakes often
# enough to stay online, but too briefly to start a task. The retry must not wait for it.

title: Retries beside a worker that is suspected again and again
duration: 40 s

nodes:
  count: 4
  program: cluster
  config: {founders: 3, approval: auto, role-n4: worker, member_heartbeat: 2 s, offline_after: 6 s,
           task_lease: 5 s, exchange_interval: 1 s, reconnect_interval: 3 s, retry_backoff: 50 ms}
network: {links: delay 40ms 10ms, stream: {datagrams: false}}

clients:
  - {program: cluster-tasks, start: 3 s, think: 1 s, config: {tasks: 6, duration: 10..200 ms, retries: 6, failing: 100%}}
  - {program: kv, think: 0.1..2 s, timeout: 3 s, mix: {write: 1}, config: {retry: 1 s, insists: on}}

faults:
  stop: 5 s
  timed: [{at: 3 s, kind: block, nodes: n4, period: 5800 ms, amount: 5790 ms}]

expect:
  safety: true
  liveness: {within: 16 s, lasting: true, core: [n1, n2, n3]}
  criteria: [task-attempts >= 1]

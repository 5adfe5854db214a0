# Five machines form a cluster. A sixth asks to join, and an operator approves it. Meanwhile a
# hundred tasks arrive, the leader is killed, one node loses power and one is paused. Every task
# completes, and the node that submitted it receives the result once. `seedbed plot` draws all
# of this as chart-tasks.

title: A cluster that admits a node and completes a hundred tasks while nodes fail
duration: "90 s"
end_when: [task-results-delivered >= 100]

nodes:
  count: 6
  program: cluster
  config:
    founders: "5"
    role-n6: worker
    join_after-n6: "5 s"
    cpus: "2"
    cpus-n6: "4"
    member_heartbeat: "1 s"
    offline_after: "3 s"

network:
  links: "delay 2ms 1ms"

clients:
  - program: cluster-tasks
    start: "1 s"
    think: "150..350 ms"
    timeout: "20 s"
    config: {tasks: "100", duration: "1..5 s", failing: "3%", retries: "5"}
  - {program: cluster-operator, start: "8 s", stop: "10 s", think: "500 ms", config: {approve: "6"}}

faults:
  timed:
    - {at: "11 s", kind: kill, nodes: leader, for: "4 s"}
    - {at: "17 s", kind: crash, nodes: n2, for: "6 s"}
    - {at: "24 s", kind: pause, nodes: n4, for: "5 s"}

expect:
  safety: true
  linearizable: false
  criteria:
    - members-joined >= 6
    - tasks-completed >= 100
    - task-results-delivered >= 100
    - task-nodes >= 6 # the new node completes tasks, too
    - task-retries >= 1
    - task-wait.max <= 15 s

# Three nodes found a cluster. Node 4 is approved by hand and becomes a voter. The workers 5
# and 6 are approved by a tag, and node 7 is rejected. Then members are drained, leave, fail
# and are removed. Node 1 keeps running after its removal, and must stay out.

title: Members that join, drain, leave and are removed
duration: "45 s"

nodes:
  count: 7
  program: cluster
  config:
    founders: "3"
    approval: rule
    approve_tags: trusted
    leave_on_stop: "on"
    cpus: "4"
    memory: "8 GiB"
    join_after: "2 s"
    role-n5-n7: worker
    tags-n5: "trusted,gpu"
    gpus-n5: "2"
    tags-n6: "zone=b,trusted"
    cpus-n6: "32"
    tags-n7: untrusted

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - {program: cluster-events, count: 2, think: "200 ms"}
  - {program: cluster-operator, start: "4 s", stop: "6 s", think: "500 ms", config: {approve: "4", reject: "7"}}
  - {program: cluster-operator, start: "8 s", stop: "11 s", think: "1 s", config: {drain: "1", remove: "1"}}
  - {program: cluster-operator, start: "29 s", stop: "37 s", think: "500 ms", config: {remove: "6"}}
  - {program: kv, rate: "5/s"}

faults:
  timed:
    - {at: "13 s", kind: crash, nodes: n6}
    - {at: "20 s", kind: stop, nodes: n5}
    - {at: "38 s", kind: config, nodes: n2, config: {leave: "on"}}

expect:
  safety: true
  linearizable: true
  operations: 300
  criteria:
    - members-joined >= 6
    - members-joined <= 6
    - members-promoted >= 1
    - members-departed >= 4
    - members-offline <= 1
    - member-silence.min >= 15 s
    - member-silence.max <= 15100 ms
    - member-events-processed >= 34
    - member-events-waiting <= 0

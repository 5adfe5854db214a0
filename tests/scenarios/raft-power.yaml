# Power losses while slow disks still write: whoever acknowledges entries or grants
# a vote before they are durable is found here. Other Rafts need this more than
# raft-kv, whose checks see such a mistake in any scenario:
#
#     seedbed sweep raft-power --seeds 1..200 --set nodes.program=./my-raft.so

title: Three Raft nodes with slow disks and many power losses
duration: "12 s"

nodes:
  count: 3
  program: raft-kv

network:
  links: "delay 1ms 500us loss 1%"
  stream: {datagrams: false}

disk:
  sync: "5..40 ms"
  jitter: "5 ms"

clients:
  - {count: 4, rate: "25/s", keys: 4}

faults:
  start: "500 ms"
  stop: "10 s"
  random:
    - {kind: crash, every: "700 ms", nodes: one, for: "10..300 ms"}
    - {kind: crash, every: "1 s", nodes: leader, for: "10..500 ms"}
    - {kind: crash, every: "1500 ms", nodes: all, for: "10..100 ms"}
    - {kind: partition, every: "2 s", nodes: leader, for: "200..800 ms"}

expect:
  duties: true
  elections: "1.."

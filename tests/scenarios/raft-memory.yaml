# The nodes are told that memory is short. A leader then accepts only so many
# requests that those which wait take a quarter of it, and answers the others
# with "busy". But it accepts any request if no other one waits.

title: Three Raft nodes with little memory
duration: "2500 ms"

nodes:
  count: 3
  program: raft-kv
  memory: "16 KiB"

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

disk:
  sync: "10 ms"

clients:
  - {count: 60, think: "1 ms", keys: 100, mix: {write: 70, read: 30}, value_size: "100 B", timeout: "1 s", stop: "1500 ms"}
  - {rate: "20/s", mix: {write: 1}, value_size: "5 KiB", timeout: "300 ms", start: "1600 ms"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - memory <= 7600 B
    - memory >= 7000 B
    - throughput >= 500/s
    - disk_writes <= 4300
    - disk_syncs <= 480
    - availability >= 99.8%

# A new node replaces the leader, and later leaders hand over. Without faults this
# costs little, and clients hardly notice. So mistakes that only waste time or
# messages are found.

title: What a change of members may cost
duration: "5 s"

nodes:
  count: 4
  program: raft-kv
  config: {founders: "3"}

network:
  links: "delay 1ms 200us"

disk:
  sync: "300..500 us"

clients:
  - {count: 3, rate: "50/s", keys: 8, start: "900 ms", mix: {write: 100}}
  - {program: members, start: "1 s", think: "5 s", config: {add: 4, remove: 1}}
  - {program: members, start: "2 s", think: "400 ms", config: {transfer: 2}}
  - {program: members, start: "2200 ms", think: "400 ms", config: {transfer: 3}}

expect:
  duties: true
  safety: true
  elections: "14..18"
  criteria:
    - failover_max_ns <= 2100 us
    - latency.mean <= 8 ms
    - latency.max <= 70 ms
    - messages_sent <= 4800
    - disk_writes <= 2300
    - operations_info <= 0

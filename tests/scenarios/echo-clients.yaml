# Clients that greet the nodes of the example program. They lose greetings and
# answers, and a node that is down answers nobody: then they ask another one.

title: Clients of the example program
duration: "5 s"

nodes:
  count: 3
  program: echo

network:
  links: "delay 1ms 500us loss 5%"

clients:
  - {count: 2, program: echo, think: 5 ms, config: {retry: 50 ms}}
  - {program: echo, rate: "20/s", timeout: 200 ms, config: {size: 64 B}}

faults:
  timed:
    - {at: "2 s", kind: crash, nodes: n3, for: "1 s"}

expect:
  linearizable: false           # greetings may come in any order
  criteria: ["availability >= 90%", "served-latency.p99 <= 200 ms"]

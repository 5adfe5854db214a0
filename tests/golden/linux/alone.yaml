# The program of bare.S, under faults. prepare.sh derives image.yaml from this.
duration: 10 s
nodes: {count: 1, command: [./bare, server], share: [bare]}
clients:
  - {count: 2, command: [./bare, client], share: [bare]}
  - {command: [./bare, loop], share: [bare]}
expect: {may_idle: [clients.1]}  # It writes once, and reads no answer.
network: {links: delay 1ms 500us loss 1%}
faults:
  timed:
    - {at: 310 ms, kind: pause, nodes: n1, for: 20 ms}
    - {at: 670 ms, kind: crash, nodes: n1, for: 100 ms}

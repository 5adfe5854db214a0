# Two workers fail. While the first is silent, the clocks jump and run as fast as drift_margin
# allows. While the second is, leaders are killed and paused. Each is offline 15 s after its
# last heartbeat, plus the time without a leader. No other member is.

title: Offline after 15 s, whatever the clocks and leaders do
duration: "50 s"

nodes:
  count: 5
  program: cluster
  clock: {offset: "1 h"}
  config: {founders: "3", approval: auto, role-n4-n5: worker}

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - {program: cluster-events, count: 2, think: "300 ms"}

faults:
  timed:
    - {at: "2 s", kind: clock-drift, nodes: all, amount: "1000 ppm"}
    - {at: "6 s", kind: crash, nodes: n4, for: "18 s"}
    - {at: "8 s", kind: clock-step, nodes: leader, amount: "1 h"}
    - {at: "12 s", kind: clock-step, nodes: all, amount: "-2 h"}
    - {at: "26 s", kind: crash, nodes: n5}
    - {at: "29 s", kind: kill, nodes: leader, for: "1 s"}
    - {at: "33 s", kind: pause, nodes: leader, for: "2 s"}
    - {at: "38 s", kind: kill, nodes: leader, for: "1 s"}

expect:
  safety: true
  elections: "4.."
  criteria:
    - members-offline >= 2
    - members-offline <= 2
    - member-silence.min >= 15 s
    - member-silence.min <= 15050 ms
    - member-silence.max <= 20 s
    - member-heartbeats >= 40
    - member-heartbeats <= 50
    - member-events-processed >= 12
    - member-events-waiting <= 0

# What members cost when little happens: one request and one entry for each heartbeat.
# Node 6 is never approved. Node 5 leaves when it stops.

title: Members that may not waste anything
duration: "12 s"

nodes:
  count: 6
  program: cluster
  config:
    founders: "1"
    approval: rule
    approve_tags: trusted
    tags-n2-n5: trusted
    role-n4-n6: worker
    join_after: "1 s"
    member_heartbeat: "500 ms"
    leave_on_stop: "on"

network:
  links: "delay 1ms"

disk: {jitter: "0"}

faults:
  timed:
    - {at: "10200 ms", kind: stop, nodes: n5, amount: "100 ms"}

expect:
  safety: true
  criteria:
    - members-joined >= 5
    - members-departed >= 1
    - member-heartbeats >= 105
    - member-datagrams <= 216
    - commits <= 168
    - node_inputs <= 4150
    - messages_sent <= 2900
    - sent_bytes <= 115 KiB
    - disk_syncs <= 290
    - late_stops <= 0

# The part of calls-tour that has no faults, with another leader. The bounds catch
# only costs that grow by half.

title: "A tour of the platform: the cost of calls"
duration: 2 min
end_when: [finished >= 1]

nodes:
  program: platform
  config: {heartbeat: 200 ms, gateway_hosts: n1 n2 n3, session_timeout: 10 s,
           snapshot_threshold: 20, snapshot_trailing: 0}
  groups:
    - {name: first, count: 1, config: {election_timeout: 900..901 ms}}
    - {name: second, count: 1, config: {election_timeout: 800..801 ms}}
    - {name: third, count: 1, config: {election_timeout: 600..601 ms, follower_reads: "off"}}

network: {links: delay 2ms}
disk: {sync: 20 us, jitter: "0"}

clients:
  - {script_file: calls-tour.lua, timeout: 20 s, config: {leader: 2, faults: false}}

expect:
  safety: true
  criteria: [finished >= 1, messages_sent <= 1300, streams_opened <= 45, events <= 2000, commits <= 100]

# Three new nodes elect a leader. No term has two leaders, and every node follows the same one.
# Raft cannot promise 350 ms: with slower links and disks, a few seeds need a second election.

title: Three nodes elect one leader
duration: "2 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    election_timeout: "150..300 ms"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      within 1500ms agree all
      check cluster members=1,2,3 voters=1,2,3

expect:
  safety: true
  leader_within: "350 ms"

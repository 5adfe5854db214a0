# With two sessions for three nodes, those of the guests end all the time.
duration: "10 s"
nodes:
  count: 3
  program: ./guest.so
  config:
    snapshot_threshold: "200"
    snapshot_trailing: "4"
    sessions_max: {choose: ["2", "1000"]}
network: {links: "delay 2ms 1ms loss 0.5%"}
faults:
  start: "500 ms"
  stop: "4 s"
  budget: quorum
  # Calls pile up, and some reach their time limit when the partition ends.
  timed: [{at: "1 s", kind: partition, nodes: n1, for: "4 s"}]
  random:
    - {kind: crash, every: "3 s", nodes: one, for: "100..1000 ms"}
    - {kind: stop, every: "3 s", nodes: leader, for: "50..800 ms"}
    - {kind: pause, every: "2 s", nodes: one, for: "50..1200 ms"}
    - {kind: partition, every: "2 s", nodes: leader, for: "0.3..2 s"}
expect:
  script: |
    local balances = latest("probe 1000")
    on("raft.commit", function(commit) assert(commit.index < 4000, "too many retries") end)
    at_end("paid", function()
      return balances[1][1] > 50 and balances[2][1] > 50 and balances[3][1] > 50
    end)

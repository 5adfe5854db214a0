# n4 and n5 may miss the request for their votes. Then they learn of the new term with its first entry,
# and lose power while their disks write both. The disk decides what survives, so this is repeated.
duration: "30 s"
nodes:
  count: 5
  config: {election_timeout: "40..60 ms", heartbeat: "15 ms"}
faults: {timed: [{at: "100 ms", kind: config, nodes: [n4, n5], config: {election_timeout: "1..2 s"}}]}
clients:
  - script: |
      local late = {"n4", "n5"}
      for _ = 1, 120 do
        fault{kind = "link", nodes = late, netem = "loss 50%", ["for"] = "100 ms"}
        fault{kind = "disk-slow", nodes = late, amount = "100 ms", ["for"] = "90 ms"}
        fault{kind = "kill", nodes = {"n1", "n2", "n3"}, ["for"] = "1 ms"}
        sleep("95 ms")
        fault{kind = "crash", nodes = late, ["for"] = "1 ms"}
        sleep("150 ms")
      end

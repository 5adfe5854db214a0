# n4 and n5 miss an election. They learn of the new term with its first entry, and lose
# power while their disks write both. The disk decides what survives, so this is repeated.
duration: "12 s"
nodes: {count: 5, config: {election_timeout: "40..60 ms", heartbeat: "15 ms"}}
clients:
  - script: |
      local late = {"n4", "n5"}
      for _ = 1, 30 do
        fault{kind = "partition", nodes = late, ["for"] = "250 ms"}
        fault{kind = "kill", nodes = {"n1", "n2", "n3"}, ["for"] = "1 ms"}
        sleep("240 ms")
        fault{kind = "disk-slow", nodes = late, amount = "100 ms", ["for"] = "40 ms"}
        sleep("50 ms")
        fault{kind = "crash", nodes = late, ["for"] = "1 ms"}
        sleep("60 ms")
      end

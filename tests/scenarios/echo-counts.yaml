# Each node of the example program is greeted by one other node. So the counts that this
# node is told grow, also after a power loss, an orderly stop and a failed read.

title: Echoes that count on after restarts
duration: "6 s"

nodes:
  count: 3
  program: echo

network:
  links: "delay 1ms"

# Greetings arrive during reads, and power fails during syncs.
disk: {sync: "60 ms", read: "150 ms", jitter: "0"}

faults:
  timed:
    - {at: "1 s", kind: crash, nodes: all, for: "10 ms"}
    - {at: "2 s", kind: crash, nodes: n2, for: "10 ms"}
    - {at: "3 s", kind: stop, nodes: n3, for: "100 ms"}
    - {at: "5 s", kind: kill, nodes: n1, for: "100 ms"}
    - {at: "5050 ms", kind: disk-eio, nodes: n1, for: "300 ms"}

expect:
  criteria: [halts >= 1, halts <= 1, late_stops <= 0, messages_sent <= 290]
  script: |
    local told = {0, 0, 0}
    on("echo.said", function(said, node)
      assert(said.count > told[node], "a count does not grow")
      told[node] = said.count
    end)
    at_end("each node has counted about 8 greetings a second", function()
      return math.min(table.unpack(told)) >= 30 and math.max(table.unpack(told)) <= 55
    end)

# A counter that refuses everything is safe, so this scenario demands progress. Two clients
# compete for the lease. While the disks are slow, both repeat their requests in sessions.

title: Two clients that take turns at a counter
duration: "3 s"

nodes:
  count: 3
  program: raft-counter
  config: {reads: index, snapshot_threshold: "20"}

network:
  links: "delay 2ms"

disk: {jitter: "0"}

clients:
  - {count: 2, program: counter, think: "5 ms", start: "700 ms", config: {lease: "30 ms", sessions: on, retry: "20 ms"}}
  - {program: counter-events, think: "5 ms", start: "700 ms", config: {retry: "50 ms"}}

faults:
  timed:
    - {at: "1500 ms", kind: disk-slow, nodes: all, amount: "25 ms", for: "300 ms"}

expect:
  duties: true
  linearizable: true
  elections: "1..1"
  criteria: [operations_ok >= 400, operations_fail <= 0, messages_sent <= 2900, disk_syncs <= 1300]
  script: |
    local OK, READ, ADD, NEXT = 1, 0, 6, 8  -- of nodes/client.h
    local adds, read, event, holders = 0, 0, 0, {}
    on("client.outcome", function(call, client)
      if call.outcome ~= OK then return end
      if call.operation == ADD then
        adds, holders[client] = adds + 1, true
      elseif call.operation == READ then
        read = assert(tonumber(call.payload), "a read has no count")
      elseif call.operation == NEXT then
        event = tonumber(call.payload or "") or event
      end
    end)
    at_end("both clients have added", function() return adds >= 30 and holders[4] and holders[5] end)
    at_end("readers see the adds", function() return read >= adds / 2 and event >= adds / 2 end)

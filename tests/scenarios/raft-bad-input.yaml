# Node 1 comes back to files that are damaged, lost or unreadable. It must refuse them, or
# find all that it has acknowledged. Two other nodes missed its last entries, and the
# leader crashes, so a node that forgets something loses committed writes.
# Then disks and power fail while these two nodes catch up.
# Meanwhile a client sends requests that are malformed, too large or in an unusual order.

title: Raft nodes with damaged files and malformed requests
duration: 4 s

nodes:
  count: 5
  program: raft-kv
  config:
    snapshot_threshold: {choose: [0, 5, 20, 8192]}
    snapshot_trailing: {choose: [0, 10]}
    snapshot_chunk: {choose: [512 B, 256 KiB]}
    segment_size: {choose: [128 B, 1 KiB, 1 MiB]}
    scrub_interval: {choose: [100 ms, 60 s]}
    witnesses: {choose: [none, none, none, 1, 5]}
    reads: {choose: [log, index, lease]}
    sessions_max: {choose: [2, 1000]}

network: {links: delay 2ms 1ms, stream: {datagrams: false}}
disk: {sync: 0.5..5 ms}

clients:
  - {count: 3, rate: 2..15/s, keys: 20, timeout: 500 ms, config: {sessions: {choose: [on, off]}}}
  # A failed compare-and-set returns the value, and a session cannot keep many large answers.
  - {rate: 5/s, keys: 1, mix: {write: 1, cas: 3}, value_size: {choose: [16 B, 16 B, 16 B, 70 KiB]}, timeout: 500 ms,
     config: {sessions: on}}
  - script: |
      local protobuf = require "protobuf"
      local RAFT, CLIENT, MIB = 1, 2, 1024 * 1024

      local function encode(request) return protobuf.encode("seedbed.kv.Request", request) end

      -- Returns the reply of `node`, or nil if there is none.
      local function ask(node, bytes)
        local stream <close> = connect(node, "200 ms", CLIENT)
        local reply = stream and stream:send(bytes) and stream:receive("500 ms")
        return reply and protobuf.decode("seedbed.kv.Reply", reply)
      end

      -- Repeats a request until a leader has carried it out or found it invalid.
      local leader = 1
      local function insist(bytes)
        while true do
          local reply = ask(leader, bytes)
          if reply and (reply.status == "OK" or reply.status == "INVALID") then return reply end
          leader = leader % #nodes + 1
          sleep("20 ms")
        end
      end

      local malformed = {
        encode{operation = "WRITE", key = "odd", value = "cut"}:sub(1, -2),
        encode{operation = "WRITE", value = "no key"},
        encode{operation = "WRITE", key = ("k"):rep(1025)},
        encode{key = "odd"} .. "\x10\x09", -- an unknown operation
        "\x7a\x02\x10\x09", -- an unknown request about members
        "\x7a\x05\x10", -- a request about members that is cut short
      }
      local steps = {
        function()
          local which = math.random(#malformed)
          assert(insist(malformed[which]).status == "INVALID", "malformed request " .. which .. " was accepted")
        end,
        -- Fields may come in any order, and unknown ones are skipped.
        function(round)
          local key = "odd " .. round
          local reply = insist("\x60\x01" .. encode{value = key} .. encode{key = key} ..
                               encode{operation = "WRITE"} .. encode{id = round})
          assert(reply.status == "OK" and reply.id == round, "fields in reverse order were not understood")
          assert(insist(encode{key = key}).value == key, "a write with fields in reverse order was lost")
        end,
        -- A request of 4 GiB gets no answer, and neither does a client on the channel of the nodes.
        function()
          local stream <close> = connect(choose(nodes), "200 ms", choose{RAFT, CLIENT})
          if stream then
            stream:write("\xff\xff\xff\xff")
            assert(not stream:receive("200 ms"), "a node answered a stream that it must close")
          end
        end,
      }
      background(function()
        if chance("5%") then
          insist(encode{operation = "WRITE", key = "full", value = "x"})
          assert(insist(encode{operation = "APPEND", key = "full", value = ("x"):rep(MIB)}).status == "INVALID",
                 "a value grew beyond 1 MiB")
          assert(insist(encode{key = "full"}).value == "x", "a refused append changed the value")
        end
        for round = 1, math.maxinteger do
          choose(steps)(round)
          sleep("20..200 ms")
        end
      end)
      sleep("3900 ms")

faults:
  beyond_budget: true
  start: 2 s
  stop: 3500 ms
  budget: none
  guided: {choose: [true, false]}
  random:
    - {kind: crash, every: 500 ms, nodes: [n4, n5], for: 1..20 ms}
    - {kind: disk-eio, every: 500 ms, nodes: one, file: raft-snapshot, for: 1..100 ms}
    - {kind: disk-eio, every: 1 s, nodes: n4, for: 1..20 ms}
    - {kind: disk-slow, every: 1 s, nodes: [n4, n5], amount: 10..100 ms, for: 100..500 ms}
  swarm: {on: 60%, strength: 0.5..4}
  timed:
    # A node may lose power before its first write is durable.
    - {at: 0.1..6 ms, kind: crash, nodes: n2, for: 1 ms}
    - {at: 1200 ms, kind: partition, groups: [[n4, n5], rest], for: 800 ms}
    - {at: 1600 ms, kind: crash, nodes: n1, for: 200 ms}
    - at: 1700 ms
      kind: {choose: [disk-bit-flip, disk-bit-flip, disk-bit-flip, disk-wipe]}
      nodes: n1
      file: {choose: [raft-log, raft-log, raft-vote, raft-snapshot]}
    - {at: {choose: [1790 ms, 2500 ms, 1 h, 1 h]}, kind: disk-eio, nodes: n1, file: {choose: [raft-, raft-log, raft-snapshot]}, for: 300 ms}
    - {at: 1990 ms, kind: crash, nodes: leader, for: 500 ms}
    # A second start must not accept the files that the first one refused.
    - {at: 3 s, kind: kill, nodes: n1, for: 10 ms}

expect:
  duties: true
  safety: true

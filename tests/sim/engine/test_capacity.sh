#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# CPUs, disks, uplinks, downlinks and TCP against the formulas of their textbooks.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# takes LEAST MOST OPTION...: the metric took_ns of s.yaml is in this range.
takes() {
    criteria="expect.criteria=[took_ns >= $1, took_ns <= $2]"
    shift 2
    expect 0 "$seedbed" run s.yaml --no-out --set "$criteria" "$@"
    says 'ok took_ns'
}

# M/D/1: the mean answer takes S + S u / (2 - 2 u) at the utilisation u.
cat >s.yaml <<'END'
duration: 1 h
nodes: {count: 1, script: "while true do send(2, (receive())) end"}
clients:
  - script: |
      spawn(function()
        for _ = 1, 30000 do
          sleep(math.ceil(-math.log(1 - math.random()) * 1e8))
          send(1, now())
        end
      end)
      local sum = 0
      for _ = 1, 30000 do sum = sum - receive() + now() end
      metric("took_ns", sum / 30000)
END
takes 22ms 23ms --set nodes.service_time=20ms
takes 220ms 260ms --set nodes.service_time=80ms
takes 73ms 77ms --set 'faults.timed=[{at: 1 ns, kind: slow, nodes: n1, amount: 50 ms}]'

# The client sends 4 MB to each node, and gets no answer.
nodes='duration: 100 s
nodes:
  count: 1
  script: |
    listen(function(s) assert(s:read(4000000)) metric("took_ns", now() - 1e9) end, ":80")
network: {links: delay 1ms}
expect: {may_idle: [clients.0]}'
cat >s.yaml <<END
$nodes
clients:
  - start: 1 s
    script: |
      for _, id in ipairs(nodes) do connect(id .. ":80"):write(("x"):rep(4000000)) end
      sleep("90 s")
END
streams() {
    # With 66 bytes of headers for each 1,448, that is 3.346 s at 10 Mbit/s.
    takes 3346ms 3400ms --set clients.0.uplink=10Mbit
    takes 3346ms 3400ms --set clients.0.uplink=10Mbit --set nodes.downlink=10Mbit
    takes 3421ms 3600ms --set 'network.links=delay 25ms' --set nodes.downlink=10Mbit
    takes 10s 10.1s --set clients.0.count=3 --set nodes.downlink=10Mbit --set duration=200s
    takes 3346ms 3400ms --set 'network.links=delay 1ms rate 10mbit limit 2'
    takes 3223ms 3260ms --set 'network.links=delay 1ms rate 10mbit mtu 9000'
    # Acknowledgements return quickly once a delay has ended.
    takes 1s 1.2s --set 'faults.timed=[{at: 1005 ms, for: 5 ms, kind: link, nodes: n1, to: clients, netem: delay 1s}]'
    # The handshake, and nine windows from 10 segments on.
    takes 475ms 600ms --set 'network.links=delay 25ms'
    # Mathis's formula gives 11.3 s, and real Linux takes 7 to 10. Single seeds take 5 to 16.
    median=$(for seed in 1 2 3 4 5 6 7; do
        "$seedbed" run s.yaml --no-out --json --seed $seed --set 'network.links=delay 25ms loss 1%' || :
    done | sed -n 's/.*"took_ns" *: *\([0-9]*\).*/\1/p' | sort -n | sed -n 4p)
    [ "$median" -ge 7000000000 ] && [ "$median" -le 13000000000 ] || fail "at 1 % loss: $median ns"
}
streams
takes 10s 10.1s --set nodes.count=3 --set clients.0.uplink=10Mbit
takes 3346ms 3400ms --set nodes.count=3 --set network.links.rate=10mbit
expect 0 "$seedbed" verify s.yaml --set nodes.count=3 --set clients.0.uplink=10Mbit \
    --set 'network.links=delay 5ms 1ms loss 2%'

# Datagrams wait only for one turn of a stream, of six segments.
cat >s.yaml <<'END'
nodes:
  count: 2
  uplink: 10 Mbit
  script: |
    if me.id == 2 then
      listen(function(s) s:read(4000000) end)
      metric("took_ns", -receive() + now())
    else
      connect(2):write(("x"):rep(4000000))
      sleep("1 s")
      send(2, now())
    end
END
takes 100us 8ms
takes 100us 3ms --set nodes.uplink=0 --set nodes.downlink=10Mbit
# Over TCP, a lost datagram is only late.
takes 200ms 210ms --set nodes.uplink=0 --set network.stream.datagrams=true \
    --set 'faults.timed=[{at: 900 ms, kind: link, nodes: all, to: all, netem: loss 100%, for: 200 ms}]'

# Datagrams in TCP outlast a clog, a kill, and losses on a thin uplink.
cat >s.yaml <<'END'
duration: 100 s
nodes:
  count: 2
  script: |
    for _ = 1, 10 do
      if me.id == 1 then send(2, ("x"):rep(50000)) else receive() end
    end
    if me.id == 2 then metric("took_ns", now()) end
network: {links: delay 10ms, stream: {datagrams: true}}
END
takes 5s 6s --set 'faults.timed=[{at: 15 ms, kind: clog, nodes: n1, for: 5 s}]'
takes 90ms 130ms --set 'faults.timed=[{at: 15 ms, kind: kill, nodes: n1}]'
takes 65s 75s --set nodes.uplink=64kbit --set network.links.loss=2%
takes 428ms 470ms --set nodes.downlink=10Mbit
# A downlink slows its senders, so a sender's power loss takes the rest.
expect 0 "$seedbed" run s.yaml --no-out --set nodes.downlink=1Mbit --set 'faults.timed=[{at: 1 s, kind: crash, nodes: n1}]' \
    --set 'expect.criteria=[messages_delivered >= 2, messages_delivered <= 2]'
expect 0 "$seedbed" verify s.yaml --set nodes.downlink=1Mbit --set 'network.topology=1>2'

# Two floods fill the 1,000 packets of a downlink, and a third sender passes them.
cat >s.yaml <<'END'
nodes:
  count: 3
  script: |
    if me.id == 3 then sleep("1 ms") return send(4, now()) end
    for _ = 1, 1500 do send(4, ("x"):rep(1448)) end
clients:
  - downlink: 10 Mbit
    script: |
      for message, from in function() return receive("1 s") end do
        if from == 3 then metric("took_ns", now() - message) end
      end
expect: {criteria: [messages_delivered >= 1000, messages_delivered <= 1600]}
END
expect 0 "$seedbed" run s.yaml --no-out
takes 200us 1.3ms
says 'busiest +downlink of client 4'

# Syncs have the median and the p99 that they are given.
cat >s.yaml <<'END'
duration: 1 h
disk: {sync: 2 ms, sync_p99: 50 ms}
nodes:
  count: 1
  script: |
    local times = {}
    for i = 1, 10000 do
      local began = now()
      disk.sync("log")
      times[i] = now() - began
    end
    table.sort(times)
    metric("took_ns", times[tonumber(config.rank)])
END
takes 2ms 2ms --set nodes.config.rank=4700
takes 2001us 2.5ms --set nodes.config.rank=5300
takes 40ms 62ms --set nodes.config.rank=9900

# The page cache answers quickly, but faults still hit.
cat >s.yaml <<'END'
disk: {read: 10 ms, jitter: 1 ms}
nodes:
  count: 1
  script: |
    if not disk.read("log") then
      disk.append("log", "a") disk.append("log", "b")
      disk.sync("log")
    end
    sleep("5 s")
    local began = now()
    metric("took_ns", disk.read("log") and now() - began or 0)
END
takes 100us 100us
takes 10ms 11ms --set 'faults.timed=[{at: 4 s, kind: crash, nodes: n1, for: 1 ms}]'
takes 1s 1.01s --set 'faults.timed=[{at: 4 s, kind: disk-slow, nodes: n1, amount: 1 s}]'
takes 0 0 --set 'faults.timed=[{at: 4 s, kind: disk-eio, nodes: n1}]'

# Node 1 sends every 10 ms. The metric is the longest time between two arrivals.
cat >s.yaml <<'END'
duration: 9 s
nodes:
  count: 2
  script: |
    while me.id == 1 and now() < 8e9 do send(2, 0) sleep("10 ms") end
    local last, longest = 0, 0
    while me.id == 2 and receive("7 s") and now() < 7.9e9 do
      last, longest = now(), math.max(longest, now() - last)
    end
    if me.id == 2 then metric("took_ns", math.max(longest, now() - last)) end
network: {links: delay 10ms, stream: {datagrams: true}}
END
cut='faults.timed=[{at: 995 ms, kind: partition'
takes 2010ms 2010ms --set "$cut, nodes: n1, for: 2 s}]"
# The connection ends at 3.44 s. SYNs leave at 3.45, 4.45, 4.51, 5.51, 5.76 and 6.76 s.
takes 3540ms 3540ms --set "$cut, nodes: n1, for: 3.5 s}]"
takes 5790ms 5790ms --set "$cut, nodes: n1, for: 5 s}]"
# Without acknowledgements, the sender stops after one window of 100 ms, and then dials as above.
takes 5600ms 5800ms --set "$cut-one-way, nodes: n2, to: n1, for: 5 s}]"
takes 7s 7s --set 'network.rules=[{from: n2, to: n1, netem: delay 10ms loss 100%}]'

# The keep-alive probe at 10 s finds no way back, so the second datagram has no connection.
expect 0 "$seedbed" run s.yaml --no-out --set duration=20s --set 'expect.criteria=[messages_dropped_no_connection >= 1]' \
    --set 'nodes.script=if me.id == 1 then send(2, 0) sleep("12 s") send(2, 0) else receive() end' \
    --set 'faults.timed=[{at: 1 s, kind: link, nodes: n1, to: n2, netem: loss 100%, for: 15 s}]'

# A Linux program has the same TCP.
[ -x "$build/seedbed-linux" ] || skip "needs x86-64 Linux"
cat >s.yaml <<END
$nodes
clients:
  - start: 1 s
    command: bash -c 'dd if=/dev/zero bs=40000 count=100 >/dev/tcp/n1/80; sleep 90'
END
streams
# A step costs CPU time, but a segment does not.
takes 100ms 500ms --set nodes.service_time=1ms --set network.links.loss=0%
takes 334ms 500ms --set nodes.service_time=1ms --set clients.0.uplink=100Mbit

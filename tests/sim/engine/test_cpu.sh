#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The costs of a CPU give the rates of their formulas, and `calibrate` finds them.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

# Each client keeps `depth` frames under way. The node answers each piece at once.
cat >s.yaml <<'END'
duration: 1 h
end_when: [clients]
nodes:
  count: 1
  script: |
    listen(function(stream)
      for bytes in stream.read, stream do
        stream:write(("."):rep(#bytes // (4 + string.unpack(">I4", bytes))))
      end
    end)
clients:
  - count: 32
    config: {size: 96, depth: 1}
    script: |
      local stream = connect(1)
      local batch = string.pack(">s4", ("x"):rep(config.size)):rep(config.depth)
      load{count = 100, users = 1, mix = {batch = function()
        stream:write(batch)
        assert(#stream:read() == config.depth)
      end}}
END

# serves LEAST MOST COSTS OPTION...: so many batches a second.
serves() {
    criteria="expect.criteria=[throughput >= $1/s, throughput <= $2/s]" costs=$3
    shift 3
    expect 0 "$seedbed" run s.yaml --no-out --set "$criteria" --set "nodes.cpu={$costs}" "$@"
    says 'ok throughput'
}

serves 970 1010 'input: 1 ms, call: 0'
serves 240 255 'input: 1 ms, call: 0' --set clients.0.config.depth=4
serves 970 1010 'byte: 9900.5 ns, call: 0' # 100 bytes come, and one leaves
# Alone, a request waits, reads and writes. With others, it shares the wait.
serves 320 335 'call: 1 ms' --set clients.0.count=1
serves 470 500 'call: 1 ms'
# On long links, inputs come early by a little. That must not raise the rate.
serves 47000 50500 'input: 20 us, call: 0' --set clients.0.count=200 --set 'network.links=delay 1ms' \
    --set clients.0.config.depth=1
# A single request pays for the way and for the CPU.
serves 325 335 'input: 1 ms, call: 0' --set clients.0.count=1 --set 'network.links=delay 1ms'
serves 490 505 'input: 1 ms, call: 0' --set nodes.service_time=1ms

# A free CPU proves no high rate.
fast='expect.criteria=[throughput >= 5000/s]'
expect 2 "$seedbed" run s.yaml --no-out --set "$fast"
says 'unknown cost could be the limit; measure it with .seedbed calibrate'
expect 0 "$seedbed" run s.yaml --no-out --set 'expect.criteria=[throughput >= 500/s]'
expect 0 "$seedbed" run s.yaml --no-out --set "$fast" --set nodes.service_time=10us
cat >ask.yaml <<'END'
duration: 100 ms
nodes: {count: 1, script: "while true do local _, from = receive(); send(from, '') end"}
clients:
  - config: {rate: 100/s}
    script: load{rate = config.rate, duration = "50 ms", mix = {ping = function() send(1, ""); receive() end}}
question: {vary: {clients.0.config.rate: [500/s, 4000/s]}, want: highest, limits: [availability >= 90%], seeds: 4}
END
expect 2 "$seedbed" ask ask.yaml --no-out
tr '\n' ' ' <stdout | grep -q 'no answer, because with 4,*000/s a CPU of unknown cost' || fail "$(cat stdout)"
expect 0 "$seedbed" ask ask.yaml --no-out --set nodes.cpu.input=10us

# Built-in programs have costs, also for each request of a batch.
cat >kv.yaml <<'END'
duration: 1030 ms
nodes: {count: 3, program: raft-kv}
disk: {sync: 200 us}
clients: [{start: 1 s, think: 0 ms, outstanding: 4096, keys: 10000, mix: {write: 100}}]
expect: {criteria: [throughput >= 50000/s, throughput <= 500000/s], linearizable: false}
END
expect 0 "$seedbed" run kv.yaml --no-out
expect 1 "$seedbed" run kv.yaml --no-out --set 'nodes.cpu={input: 0, byte: 0, call: 0}'

# With the costs that it prints, the server takes the times that it was given.
expect 0 "$seedbed" calibrate s.yaml --cpu 100B=100us --cpu 8KiB=200us
costs=$(sed -n 's/^cpu: {\(.*\)}$/\1/p' stdout)
serves 9500 10500 "$costs" --set clients.0.config.size=100
serves 4750 5250 "$costs" --set clients.0.config.size=8192
# A server may be faster than the usual calls.
expect 0 "$seedbed" calibrate s.yaml --cpu 100B=2us --cpu 8KiB=3us
says 'input: 0 ns'
expect 2 "$seedbed" calibrate s.yaml --cpu 100B=200us --cpu 8KiB=50us
grep -q 'no costs fit' stderr || fail "$(cat stderr)"
while IFS='|' read -r options complaint; do
    # shellcheck disable=SC2086  # they are words
    expect 254 "$seedbed" calibrate $options
    grep -q -- "$complaint" stderr || fail "$options: $(cat stderr)"
done <<'END'
s.yaml --cpu 100B=11us|two to eight --cpu
s.yaml --cpu 100B=11 --cpu 8KiB=37us|a size and a time
s.yaml --cpu 100B=11us --cpu 110B=12us|expected a wider range
s.yaml --cpu 100B=11us --cpu 8KiB=37us --group web|a name of nodes.groups
--program swim|raft-kv, broker or platform
END

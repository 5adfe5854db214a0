# This scenario fails. When Redis appends to its log, ext4 journals the new size before
# it writes the bytes. Here another program's fsync commits that size. After a power
# loss the log ends in zeros, and Redis refuses to start. With `everysec` that is rarer, and
# with `always` the commit must come between a write and its fsync. It passes with either of
#   --set nodes.variables.APPENDFSYNC=everysec --set nodes.variables.OTHER=true
#   --set faults.random.0.kind=kill
title: Redis does not start, because its log ends in zeros
duration: 30 s
nodes:
  count: 1
  variables: {APPENDFSYNC: "no", OTHER: sync other.log}
  command: |
    while sleep 1.3; do echo line >>other.log; $OTHER; done &
    exec redis-server --protected-mode no --appendonly yes --appendfsync $APPENDFSYNC
  log: {ready: Ready to accept connections, violation: Bad file format}
clients:
  - script: |
      local redis = require("resp").client("n1:6379")
      while now() < duration("11 s") do
        pcall(redis.call, redis, "INCR", "counter")
        sleep("50 ms")
      end
      count("clients_finished")
faults:
  start: 2 s
  stop: 10 s
  random: [{kind: crash, every: 3 s, for: 100 ms}]
end_when: [clients_finished >= 1]

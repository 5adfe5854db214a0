# Needs: conda-forge/redis-server=8.8.0
title: Redis keeps what its settings promise, its replicas converge, and its cluster works again after all faults
duration: 200 s
nodes:
  count: {choose: [3, 3, 5]} # A cluster has three masters.
  command: |
    sync # Redis does not sync the log that it loads.
    [ $CLUSTER = yes ] || [ $NODE = 1 ] || set -- --replicaof n1 6379
    exec env/bin/redis-server redis.conf "$@"
  share: [env]
  texts:
    redis.conf: |
      protected-mode no
      enable-debug-command yes
      crash-memcheck-enabled no
      propagation-error-behavior panic
      aof-load-corrupt-tail-max-size 100000000
      appendonly $AOF
      appendfsync $APPENDFSYNC
      auto-aof-rewrite-min-size $REWRITE
      aof-use-rdb-preamble $PREAMBLE
      save $SAVE_S 1
      repl-diskless-sync $DISKLESS
      repl-diskless-sync-delay 0
      repl-diskless-load $LOAD
      repl-backlog-size $BACKLOG
      repl-ping-replica-period 1
      repl-timeout $TIMEOUT_S
      io-threads $THREADS
      lazyfree-lazy-server-del $LAZY
      lazyfree-lazy-user-flush $LAZY
      replica-lazy-flush $LAZY
      hash-max-listpack-entries $PACK
      set-max-listpack-entries $PACK
      zset-max-listpack-entries $PACK
      list-max-listpack-size $PACK
      stream-node-max-entries $PACK
      list-compress-depth 1
      activedefrag $DEFRAG
      active-defrag-ignore-bytes 1
      active-defrag-threshold-lower 0
      cluster-enabled $CLUSTER
      cluster-node-timeout $NODE_TIMEOUT_MS
      cluster-replica-validity-factor 0
      cluster-slot-stats-enabled $STATS
      key-memory-histograms $STATS
  variables:
    CLUSTER: {choose: ["yes", "yes", "no"]}
    AOF: {choose: ["yes", "yes", "no"]}
    APPENDFSYNC: {choose: [always, always, everysec]}
    REWRITE: {choose: [8kb, 64mb]}
    PREAMBLE: {choose: ["yes", "no"]}
    SAVE_S: {choose: [2, 3600]}
    DISKLESS: {choose: ["yes", "no"]}
    LOAD: {choose: [disabled, swapdb, on-empty-db, flushdb]}
    BACKLOG: {choose: [16kb, 1mb]}
    TIMEOUT_S: {choose: [3, 10]}
    THREADS: {choose: [1, 1, 3]}
    LAZY: {choose: ["yes", "no"]}
    DEFRAG: {choose: ["yes", "no", "no", "no"]}
    PACK: {choose: [3, 128]}
    NODE_TIMEOUT_MS: {choose: [1000, 3000]}
    STATS: {choose: ["yes", "no"]}
  restart: 1 s
  log: {ready: Ready to accept connections, violation: "==> .* is not true|Guru Meditation|crashed by signal"}
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 2 ms}
clients:
  - start: 500 ms
    timeout: 2 s
    config: {think: {choose: [10..60 ms, 30..200 ms]}, admin: {choose: [0.1..0.5 s, 0.5..3 s]}}
    script_file: redis.lua
faults: {start: 5 s, stop: 15 s, nemesis: [all]}
end_when: [clients]

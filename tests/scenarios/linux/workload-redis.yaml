title: Redis with appendfsync always is linearizable under all faults
duration: 90 s
nodes:
  count: 1
  variables: {OPTIONS: ""}
  command: | # Redis does not sync the log that it loads.
    sync; exec redis-server --requirepass secret --appendonly yes --appendfsync always $OPTIONS
  restart: 1 s
  log: {ready: Ready to accept connections}
network: {links: delay 1ms 500us}
clients:
  - count: 4
    after_ready: true
    workload: registers
    config: {driver: redis, password: secret}
faults: {start: ready, stop: 8 s, nemesis: [all]}
end_when: [clients]

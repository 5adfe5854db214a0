# For a minute, 30 % of the links take 100 to 1000 ms and lose packets. Two random
# nodes of five lose power, ten seconds apart, and never return.

title: Node failures and slow links under load
duration: 100 s

nodes:
  count: 5
  program: platform
  config: {election_timeout: 1200..5000 ms, heartbeat: 200 ms} # a wide range makes split votes rare

network:
  links: delay 2ms 1ms

clients:
  - {name: test, script_file: chaos-node-failures.lua, timeout: 15 s}

expect:
  safety: true
  criteria:
    - attempted >= 1000
    - availability_percent >= 80
    - consistency_percent >= 100
    - recovered_ns <= 30 s

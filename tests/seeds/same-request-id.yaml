# Requests for a session all have the id 0. A slow leader may refuse them all, but this one
# takes the first of a batch, and refuses a later one for its size.
duration: 12 s
nodes:
  count: 1
  program: raft-kv
  config: {pending_max_bytes: 100 B, election_timeout: 60..120 ms, heartbeat: 10 ms, session_timeout: 100 ms}
disk: {sync: 50..300 ms}
clients: [{count: 3, rate: 30/s, mix: {write: 1}, timeout: 600 ms, config: {sessions: on, retry: 40 ms}}]
expect:
  duties: true
  may_idle: [clients.0] # a session may expire before its first write
  # Fact 29 is kv-busy.
  script: on("sometimes", function(seen) if seen.fact == 29 then count("reached") end end)
  criteria: [reached >= 1]

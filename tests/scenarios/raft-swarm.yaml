# Every seed is a different kind of run. It draws the number of nodes, their
# settings, the network, the clients, which faults there are and how many, and
# whether the nodes take unusual turns. Runs that leave some features out find
# more than runs that have them all (Groce et al., "Swarm Testing", 2012). The
# run folder's scenario.yaml shows what a seed drew, as plain values.
#
#     seedbed run tests/scenarios/raft-swarm.yaml --seed 1

title: Raft clusters that differ from seed to seed
# A run ends when the last client starts, unless no write has succeeded since the faults.
duration: "5 min"
end_when: [clients, settled >= 1]

nodes:
  count: {choose: [1, 3, 4, 5, 5, 6, 7]}
  program: raft-kv
  clock: {offset: "0..1 s", drift: "0..500 ppm"}
  service_time: {choose: ["0", "10 us", "50 us"]}
  config:
    election_timeout: &timeout {choose: ["100..200 ms", "150..300 ms", "150..151 ms", "300..900 ms"], with: timeout}
    heartbeat: {choose: ["20 ms", "50 ms"]}
    batch_max_entries: &batch {choose: ["1", "3", "1024"], with: batch}
    inflight_max: {choose: ["1", "4", "256"]}
    snapshot_threshold: {choose: ["5", "30", "200", "8192"]}
    snapshot_spacing: {choose: ["0", "0", "2 KiB", "64 MiB"]}
    snapshot_trailing: {choose: ["0", "10", "100"]}
    snapshot_chunk: {choose: ["512 B", "4 KiB", "256 KiB"]}
    segment_size: {choose: ["1 KiB", "64 KiB", "1 MiB"]}
    scrub_interval: {choose: ["300 ms", "60 s", "60 s"]}
    sync_max_in_flight: {choose: ["1", "1", "4"]}
    pre_vote: &pre_vote {choose: ["on", "on", "off"], with: pre_vote}
    check_quorum: {choose: ["on", "on", "off"]}
    reads: {choose: ["log", "index", "lease"]}
    follower_reads: {choose: ["on", "off"]}
    # Some nodes begin outside the cluster, or vote without having data.
    founders: {choose: ["0", "0", "0", "1", "3"]}
    witnesses: {choose: ["none", "none", "none", "3", "3,5"]}
    # The long time-out outlasts restarts, snapshots and new log files.
    session_timeout: {choose: ["100 ms", "2 s"]}

network:
  links:
    choose:
      - "delay 1ms 500us"
      - "delay 5ms 4ms 25% distribution pareto loss 1%"
      - "delay 2ms 1ms loss gemodel 1% 20% duplicate 1% corrupt 0.2% reorder 5% 25%"
      - "delay 20ms 10ms distribution normal loss 0.5%"
      - "delay 40ms 35ms reorder 20% 25%"
  checksums: false  # damage reaches the nodes
  stream:
    datagrams: false
    retry: "50..200 ms"
    reset: "1..5 s"
    read: {choose: ["none", "none", "100 B", "20 KiB"]}

disk:
  # Slow reads make a recovery so long that other faults interrupt it.
  read: {choose: ["100 us", "100 us", "50 ms"]}
  sync: "0.2..8 ms"
  jitter: {choose: ["0", "1 ms", "5 ms"]}

# There are enough keys that few operations without an answer are about the same
# one. Each such operation may or may not have happened, which makes histories
# expensive to check.
clients:
  - count: "1..6"
    rate: "5..40/s"
    stop: "60 s"
    keys: "20..80"
    zipf: {choose: ["0", "0.6"]}
    mix: {read: "0..60", write: "10..60", cas: "0..40", append: "0..20", delete: "0..10"}
    value_size: {choose: ["16 B", "16 B", "300 B", "5 KiB"]}
    timeout: {choose: ["300 ms", "500 ms", "1 s"]}
  # Members leave and come back, and leaders hand over. With `any`, nodes also become
  # learners.
  - {program: members, think: {choose: ["200 ms", "1 s", "30 s"]}, timeout: "1 s", stop: "60 s",
     config: {any: {choose: ["off", "off", "on"]}}}
  # Their requests arrive at about the time when their sessions end.
  - {think: "80..100 ms", keys: 20, mix: {write: 1, append: 1}, timeout: "1 s", config: {sessions: on, retry: "100 ms"}}
  - {think: "1950..2000 ms", keys: 20, mix: {write: 1, append: 1}, timeout: "1 s", config: {sessions: on, retry: "100 ms"}}
  - {start: "62 s", timeout: "10 s"}
  # The last client tells the observer what the seed drew.
  - script: fact("settings", config)
    config: {timeout_range: *timeout, batch: *batch, pre_vote: *pre_vote}
    start: {choose: ["11 s", "11 s", "11 s", "11 s", "12 s", "13 s", "14 s", "15 s", "16 s", "60 s"]}

faults:
  start: "1 s"
  stop: "7 s"
  overlap: 6
  budget: {choose: [quorum, quorum, none]}
  # Some settings split every vote or let a removed node depose every leader, and some
  # loads are too high. After a minute all that ends, and halted nodes start again.
  timed:
    - {at: "61 s", kind: config, nodes: all, config: {election_timeout: "300..900 ms", pre_vote: on}}
    - {at: "61001 ms", kind: kill, nodes: all, for: "1 ms"}
  # Held back for longer than two elections take; and disks that fail while a
  # snapshot is written or read.
  random:
    - {kind: clog, every: "8 s", nodes: leader, for: "1..4 s"}
    - {kind: disk-eio, every: "10 s", nodes: one, file: raft-snapshot, for: "0.2..2 s"}
    # Restarts that are faster than the messages in flight.
    - {kind: kill, every: "5 s", nodes: one, for: "10..900 us"}
    - {kind: crash, every: "8 s", nodes: leader, for: "10..900 us"}
    # Requests race with the deadline of a leader that stops and hands over.
    - {kind: stop, every: "5 s", nodes: leader, for: "1..300 ms"}
    # A running node begins to serve reads as a follower, and to stand without asking.
    - {kind: config, every: "4 s", nodes: one, for: "0.2..2 s",
       config: {follower_reads: on, pre_vote: off, sessions_max: 1}}
  nemesis: [partition, kill, pause, clock, packet, disk]
  swarm: {on: "50%", strength: "0.25..4"}

buggify: {choose: [on, off]}

expect:
  duties: true
  safety: true
  criteria: [settled >= 1]
  may_idle: [clients.4, faults.timed]  # most runs have settled before the rescue
  # The last random fault is over at 11 s. After that, a write must succeed. A restart cures
  # many stalls, so a run may need the one at 61 s only for a known cause. A sweep counts these runs.
  script: |
    local OK, READ, MEMBERS, COMMAND, CANDIDATE = 1, 0, 9, 0, 2
    local RESTART = 61e9
    local settings, seen, settled = latest("settings"), nil, false
    count("settled", 0)

    -- Notes what the nodes do in the last seconds before the restart.
    local function watch_stall()
      seen = {}
      on("raft.role", function(role)
        seen.election = seen.election or now() < RESTART and role.role == CANDIDATE
      end)
      on("raft.append", function(entry)
        seen.entries = seen.entries or now() < RESTART and entry.kind == COMMAND
      end)
    end

    local function cause()
      local _, drawn = next(settings)
      return seen.halted and "every quorum needed a halted node"
        or seen.election and drawn.timeout_range == "150..151 ms" and "equal timeouts split every vote"
        or seen.election and drawn.pre_vote == "off" and "without pre_vote, a node deposed every leader"
        or seen.entries and drawn.batch <= 3 and "small batches did not clear the backlog"
    end

    on("client.outcome", function(call)
      if settled then return end
      if now() > 45e9 and not seen then watch_stall() end
      if seen and now() < RESTART then seen.halted = lacks_quorum() end
      if now() > 11e9 and call.outcome == OK and call.operation ~= READ and call.operation ~= MEMBERS then
        if now() > RESTART then
          excuse("rescued by the restart: " .. assert(cause(), "no write succeeded until all nodes restarted"))
        end
        settled = true
      end
      settled = settled or now() > 90e9 and excused()
      if settled then count("settled") end
    end)

# A power loss leaves a log that an installed snapshot has replaced.
name: "raft-installs"
title: "Three Raft nodes that need one snapshot after the other"
duration: "5.6 s"
nodes:
  count: 3
  program: "raft-kv"
  config: {election_timeout: "40..80 ms", heartbeat: "15 ms", snapshot_threshold: "40", snapshot_trailing: "0", snapshot_chunk: "16 KiB", segment_size: "64 KiB", sync_max_in_flight: "1"}
  clock:
    offset: "0 ns"
    drift: "0 ppm"
  service_time: "0 ns"
  inbox: 1024
  memory: none
network:
  floor: "20 us"
  topology: "mesh"
  links: "delay 1ms 500us"
  rules: []
  checksums: true
  stream:
    retry: "20 ms"
    reset: "500 ms"
    buffer: "256 KiB"
    read: none
disk:
  write: "10 us"
  sync: "4.210985 ms"
  read: "2.906744 ms"
  jitter: "2 ms"
  rate: "4 MiB/s"
  size: "1.171875 MiB"
clients:
  - {count: 4, rate: "50/s", timeout: "800 ms", keys: 60, zipf: 0, mix: {read: 20, write: 80}, value_size: "2 KiB", values: 0, start: "0 ns", stop: "8 s"}
faults:
  start: "500 ms"
  stop: "7 s"
  overlap: none
  budget: none
  beyond_budget: false
  timed:
    - {n: 14, at: "528.019881 ms", kind: partition, nodes: leader, for: "54.128588 ms", salt: 3756265829}
    - {n: 15, at: "585.705507 ms", kind: partition, nodes: leader, for: "62.798079 ms", salt: 1151382517}
    - {n: 16, at: "612.629141 ms", kind: partition, nodes: leader, for: "55.338438 ms", salt: 3331714926}
    - {n: 17, at: "622.250781 ms", kind: partition, nodes: n1, for: "64.74245 ms", salt: 3071085840}
    - {n: 18, at: "627.721843 ms", kind: kill, nodes: n1, for: "18.429904 ms", salt: 2458989281}
    - {n: 21, at: "676.718788 ms", kind: partition, nodes: n1, for: "99.108663 ms", salt: 1686854115}
    - {n: 22, at: "680.810209 ms", kind: kill, nodes: n1, for: "20.883924 ms", salt: 3961993165}
    - {n: 23, at: "699.894037 ms", kind: partition, nodes: n2, for: "66.537706 ms", salt: 1828634797}
    - {n: 28, at: "756.361082 ms", kind: partition, nodes: leader, for: "56.25651 ms", salt: 4158930647}
    - {n: 29, at: "758.791753 ms", kind: partition, nodes: n1, for: "92.727127 ms", salt: 43265579}
    - {n: 30, at: "817.434539 ms", kind: partition, nodes: n2, for: "71.522623 ms", salt: 1076915434}
    - {n: 31, at: "871.554848 ms", kind: partition, nodes: leader, for: "59.074395 ms", salt: 502355205}
    - {n: 1, at: "876.982499 ms", kind: partition, nodes: one, for: "307.05511 ms", salt: 3936915270}
    - {n: 2, at: "915.020241 ms", kind: partition, nodes: one, for: "60.730332 ms", salt: 3263474745}
    - {n: 32, at: "996.646041 ms", kind: partition, nodes: leader, for: "54.118121 ms", salt: 1940456932}
    - {n: 33, at: "1.02246557 s", kind: partition, nodes: leader, for: "64.741224 ms", salt: 3829672778}
    - {n: 34, at: "1.145645561 s", kind: partition, nodes: n3, for: "65.504327 ms", salt: 1107387051}
    - {n: 35, at: "1.24494041 s", kind: kill, nodes: n2, for: "93.383162 ms", salt: 1663489072}
    - {n: 38, at: "1.28430695 s", kind: crash, nodes: n2, for: "13.10026 ms", salt: 3764350309}
    - {n: 39, at: "1.297448651 s", kind: partition, nodes: n2, for: "70.122397 ms", salt: 1337016410}
    - {n: 40, at: "1.328328992 s", kind: partition, nodes: n1, for: "55.494378 ms", salt: 1776231398}
    - {n: 41, at: "1.375341693 s", kind: partition, nodes: n2, for: "86.354357 ms", salt: 3233193939}
    - {n: 42, at: "1.395391235 s", kind: partition, nodes: n3, for: "67.641135 ms", salt: 3074202815}
    - {n: 44, at: "1.445615014 s", kind: crash, nodes: n2, for: "17.627935 ms", salt: 683947864}
    - {n: 47, at: "1.512221904 s", kind: partition, nodes: n2, for: "64.197249 ms", salt: 799125971}
    - {n: 48, at: "1.570924545 s", kind: partition, nodes: n2, for: "80.820917 ms", salt: 300869061}
    - {n: 49, at: "1.576904179 s", kind: partition, nodes: n2, for: "66.316033 ms", salt: 418627528}
    - {n: 50, at: "1.652471725 s", kind: crash, nodes: n1, for: "18.872805 ms", salt: 3184645573}
    - {n: 51, at: "1.674685719 s", kind: partition, nodes: n2, for: "78.662282 ms", salt: 339956506}
    - {n: 3, at: "1.740899842 s", kind: partition, nodes: one, for: "399.16316 ms", salt: 2651920228}
    - {n: 52, at: "1.751006086 s", kind: partition, nodes: n1, for: "72.324268 ms", salt: 3027489092}
    - {n: 4, at: "1.80693693 s", kind: partition, nodes: one, for: "236.576178 ms", salt: 3480867726}
    - {n: 53, at: "2.084264343 s", kind: partition, nodes: n1, for: "53.971454 ms", salt: 814160151}
    - {n: 54, at: "2.145249488 s", kind: partition, nodes: n1, for: "67.846766 ms", salt: 379034657}
    - {n: 55, at: "2.18016228 s", kind: crash, nodes: n3, for: "15.300728 ms", salt: 1144190915}
    - {n: 56, at: "2.269023816 s", kind: partition, nodes: n3, for: "81.740414 ms", salt: 2620739039}
    - {n: 57, at: "2.338796855 s", kind: kill, nodes: n3, for: "15.338267 ms", salt: 2867498498}
    - {n: 58, at: "2.411621855 s", kind: partition, nodes: n3, for: "59.313698 ms", salt: 672254979}
    - {n: 59, at: "2.442358474 s", kind: partition, nodes: leader, for: "54.877806 ms", salt: 2079630524}
    - {n: 60, at: "2.457464799 s", kind: crash, nodes: n2, for: "11.244687 ms", salt: 2646781396}
    - {n: 61, at: "2.464042575 s", kind: crash, nodes: n1, for: "17.357768 ms", salt: 740327264}
    - {n: 5, at: "2.48861819 s", kind: partition, nodes: one, for: "249.002739 ms", salt: 2643989080}
    - {n: 62, at: "2.496822781 s", kind: partition, nodes: n3, for: "85.854141 ms", salt: 2434295098}
    - {n: 63, at: "2.520373264 s", kind: partition, nodes: n1, for: "62.049816 ms", salt: 2069928518}
    - {n: 6, at: "2.575453167 s", kind: partition, nodes: one, for: "239.159643 ms", salt: 2197713712}
  random: []
expect:
  duties: true
  elections: none
  operations: none
  availability: none
  leader_within: none
  recovery_within: none
  caught_up_within: none
  answer_within: none
  views_within: none
  drained_within: none
  liveness:
    within: none
    core: majority
buggify: false
explore:
  spread: "1 ms"

# A power loss tears the first of two log files that replace entries.
name: "raft-pictures"
title: "Five Raft nodes that take snapshots all the time"
duration: "10 s"
nodes:
  count: 5
  program: "raft-kv"
  config: {snapshot_threshold: "60", snapshot_trailing: "20", snapshot_chunk: "512", segment_size: "4 KiB"}
  clock:
    offset: "0 ns"
    drift: "0 ppm"
  service_time: "0 ns"
  inbox: 1024
  memory: none
network:
  floor: "20 us"
  topology: "mesh"
  links: "delay 1ms 500us loss 0.2%"
  rules: []
  checksums: true
  stream:
    retry: "200 ms"
    reset: "10 s"
    buffer: "256 KiB"
    read: none
disk:
  write: "10 us"
  sync: "728.478 us"
  read: "100 us"
  jitter: "1 ms"
  rate: none
  size: "1 GiB"
clients:
  - {count: 4, rate: "40/s", timeout: "1 s", keys: 24, zipf: 0, mix: {read: 20, write: 35, cas: 10, append: 20, delete: 15}, value_size: "34 B", values: 0, start: "0 ns", stop: never}
faults:
  start: "500 ms"
  stop: "8 s"
  overlap: 2
  budget: quorum
  beyond_budget: false
  timed:
    - {n: 7, at: "678.817097 ms", kind: crash, nodes: n5, for: "162.528144 ms", salt: 1328811693}
    - {n: 8, at: "761.496396 ms", kind: crash, nodes: n3, for: "209.86536 ms", salt: 2685205602}
    - {n: 9, at: "842.124496 ms", kind: crash, nodes: n5, for: "192.439998 ms", salt: 879990360}
    - {n: 10, at: "971.79705 ms", kind: partition, nodes: minority, for: "668.945417 ms", salt: 823210407}
    - {n: 11, at: "1.034602564 s", kind: crash, nodes: n5, for: "191.83413 ms", salt: 1248321870}
    - {n: 12, at: "1.230060852 s", kind: crash, nodes: n5, for: "272.043056 ms", salt: 2699783287}
    - {n: 4, at: "1.578517911 s", kind: kill, nodes: leader, for: "300.936711 ms", salt: 3026201065}
    - {n: 13, at: "1.715840319 s", kind: crash, nodes: n3, for: "118.570537 ms", salt: 3680500963}
    - {n: 14, at: "1.835134805 s", kind: crash, nodes: n3, for: "116.22365 ms", salt: 3717037014}
    - {n: 15, at: "1.884921788 s", kind: crash, nodes: n1, for: "154.03353 ms", salt: 3430303600}
    - {n: 16, at: "1.953608614 s", kind: partition, nodes: minority, for: "547.893939 ms", salt: 171206308}
    - {n: 1, at: "2.152783123 s", kind: crash, nodes: n5, for: "465.495241 ms", salt: 1920370711}
    - {n: 17, at: "2.515728904 s", kind: crash, nodes: n1, for: "121.224074 ms", salt: 1494178536}
    - {n: 18, at: "2.618996573 s", kind: partition, nodes: minority, for: "521.919828 ms", salt: 3474799434}
    - {n: 19, at: "2.63879762 s", kind: crash, nodes: n1, for: "127.481713 ms", salt: 1408482343}
    - {n: 5, at: "2.803565854 s", kind: partition, nodes: minority, for: "1.698758763 s", salt: 1509702191}
    - {n: 20, at: "3.230635702 s", kind: crash, nodes: n2, for: "134.561838 ms", salt: 1304019821}
    - {n: 21, at: "3.366321414 s", kind: crash, nodes: n2, for: "637.380519 ms", salt: 665203053}
    - {n: 22, at: "4.011147972 s", kind: crash, nodes: n2, for: "167.164029 ms", salt: 2579383043}
    - {n: 23, at: "4.186557624 s", kind: crash, nodes: n2, for: "231.977731 ms", salt: 3789374994}
    - {n: 24, at: "4.441807597 s", kind: crash, nodes: n3, for: "237.963474 ms", salt: 2429246233}
    - {n: 25, at: "4.506915675 s", kind: crash, nodes: n1, for: "261.755232 ms", salt: 3112759535}
    - {n: 26, at: "4.718112761 s", kind: crash, nodes: n5, for: "766.308334 ms", salt: 1512181609}
    - {n: 27, at: "4.773876023 s", kind: crash, nodes: n1, for: "111.937809 ms", salt: 1590776654}
    - {n: 2, at: "5.054116578 s", kind: crash, nodes: n2, for: "689.554021 ms", salt: 1609684813}
    - {n: 28, at: "5.490463065 s", kind: crash, nodes: n5, for: "250.047984 ms", salt: 3210791919}
    - {n: 29, at: "5.748209172 s", kind: partition, nodes: minority, for: "611.275018 ms", salt: 1875140761}
    - {n: 3, at: "5.854418808 s", kind: crash, nodes: n1, for: "1.183325764 s", salt: 2770120610}
    - {n: 6, at: "6.44512062 s", kind: partition, nodes: minority, for: "550.061645 ms", salt: 1452232382}
    - {n: 30, at: "7.106119106 s", kind: crash, nodes: n3, for: "259.801829 ms", salt: 192398740}
    - {n: 31, at: "7.108217479 s", kind: crash, nodes: n4, for: "193.74203 ms", salt: 817803486}
    - {n: 32, at: "7.30836522 s", kind: crash, nodes: n4, for: "213.105462 ms", salt: 2260827257}
    - {n: 33, at: "7.408309893 s", kind: crash, nodes: n3, for: "170.068138 ms", salt: 3510410606}
    - {n: 34, at: "7.558558339 s", kind: crash, nodes: n4, for: "206.931539 ms", salt: 3679274268}
    - {n: 35, at: "7.608933024 s", kind: crash, nodes: n3, for: "212.914044 ms", salt: 2503221253}
    - {n: 36, at: "7.772975785 s", kind: crash, nodes: n4, for: "219.939366 ms", salt: 3752056306}
    - {n: 37, at: "7.910419658 s", kind: crash, nodes: n3, for: "234.011599 ms", salt: 2356336206}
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

# A power loss interrupts the removal of a log that conflicts with the snapshot.
name: "raft-operator"
title: "A Raft cluster that is never left alone"
duration: "5 s"
nodes:
  count: 4
  program: "raft-kv"
  config: {founders: "0", witnesses: "2", election_timeout: "60..120 ms", heartbeat: "10 ms", reads: "index", follower_reads: "on", pre_vote: "off", snapshot_threshold: "20", snapshot_trailing: "0", snapshot_chunk: "512 B", segment_size: "128 B", inflight_max: "2", pending_max_bytes: "400 B", session_timeout: "100 ms", sessions_max: "100"}
  clock:
    offset: "100 ms"
    drift: "200 ppm"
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
    reset: "300 ms"
    buffer: "256 KiB"
    read: "20 KiB"
disk:
  write: "10 us"
  sync: "8.195923 ms"
  read: "100 us"
  jitter: "200 us"
  rate: none
  size: "1 GiB"
clients:
  - {count: 3, config: {retry: "40 ms", sessions: "on"}, rate: "18.492/s", timeout: "600 ms", keys: 60, zipf: 0, mix: {read: 30, write: 30, cas: 20, append: 10, delete: 10}, value_size: "16 B", values: 0, start: "0 ns", stop: never}
  - {count: 2, rate: "30/s", timeout: "400 ms", keys: 60, zipf: 0, mix: {read: 100}, value_size: "16 B", values: 0, start: "0 ns", stop: never}
  - {count: 1, program: "members", config: {any: "on", retry: "40 ms"}, rate: none, think: "1 s", outstanding: 1, timeout: "300 ms", start: "0 ns", stop: never}
faults:
  start: "300 ms"
  stop: "4.5 s"
  overlap: 5
  budget: none
  beyond_budget: false
  swarm:
    on: none
    strength: "1"
  timed:
    - {n: 7, at: "323.188843 ms", kind: crash, nodes: n4, for: "355.449491 ms", salt: 1369379307}
    - {n: 8, at: "333.259271 ms", kind: crash, nodes: n4, for: "1.534183 ms", salt: 4189284634}
    - {n: 9, at: "336.086107 ms", kind: pause, nodes: n4, for: "47.270393 ms", salt: 2465444490}
    - {n: 10, at: "343.397046 ms", kind: pause, nodes: n3, for: "23.298031 ms", salt: 2904073670}
    - {n: 16, at: "402.210093 ms", kind: partition-one-way, nodes: n1, to: rest, for: "144.389683 ms", salt: 2776630215}
    - {n: 17, at: "447.782265 ms", kind: partition-one-way, nodes: n1, to: rest, for: "141.18913 ms", salt: 1130966601}
    - {n: 18, at: "461.421651 ms", kind: clog, nodes: n1, for: "51.586963 ms", salt: 2726535355}
    - {n: 19, at: "486.930679 ms", kind: partition-one-way, nodes: n1, to: rest, for: "101.913462 ms", salt: 2814064751}
    - {n: 20, at: "518.495368 ms", kind: crash, nodes: n1, for: "47.909268 ms", salt: 33905579}
    - {n: 21, at: "567.090936 ms", kind: pause, nodes: n1, for: "51.007967 ms", salt: 3599781862}
    - {n: 22, at: "598.620936 ms", kind: partition-one-way, nodes: n3, to: rest, for: "128.277656 ms", salt: 1240994871}
    - {n: 23, at: "637.53574 ms", kind: crash, nodes: n4, for: "96.26578 ms", salt: 28763049}
    - {n: 24, at: "697.36048 ms", kind: crash, nodes: n3, for: "46.140433 ms", salt: 1970478967}
    - {n: 25, at: "710.817264 ms", kind: partition-one-way, nodes: n4, to: rest, for: "113.265714 ms", salt: 1381128048}
    - {n: 26, at: "734.155136 ms", kind: clog, nodes: n4, for: "150.696454 ms", salt: 3848385543}
    - {n: 27, at: "744.185351 ms", kind: crash, nodes: n3, for: "18.479415 ms", salt: 1939195238}
    - {n: 28, at: "746.070967 ms", kind: crash, nodes: n3, for: "10.986665 ms", salt: 2903506933}
    - {n: 29, at: "763.058911 ms", kind: clog, nodes: n3, for: "48.585557 ms", salt: 2591252657}
    - {n: 30, at: "835.464861 ms", kind: pause, nodes: n3, for: "35.419728 ms", salt: 3187258975}
    - {n: 31, at: "880.410155 ms", kind: crash, nodes: n1, for: "38.119976 ms", salt: 1021804042}
    - {n: 32, at: "890.730153 ms", kind: crash, nodes: n1, for: "12.217091 ms", salt: 4223961179}
    - {n: 33, at: "899.956598 ms", kind: partition, nodes: leader, for: "77.96456 ms", salt: 2623450062}
    - {n: 34, at: "910.838579 ms", kind: crash, nodes: n3, for: "29.975571 ms", salt: 290770931}
    - {n: 35, at: "941.815867 ms", kind: crash, nodes: n3, for: "217.151226 ms", salt: 2114664385}
    - {n: 36, at: "973.474297 ms", kind: crash, nodes: n4, for: "48.784955 ms", salt: 2020016343}
    - {n: 38, at: "1.04299977 s", kind: partition-one-way, nodes: n3, to: rest, for: "106.671347 ms", salt: 2985044616}
    - {n: 39, at: "1.043333672 s", kind: crash, nodes: n1, for: "41.574168 ms", salt: 3367033671}
    - {n: 37, at: "1.043451555 s", kind: partition-one-way, nodes: n4, to: rest, for: "144.782741 ms", salt: 3787610143}
    - {n: 40, at: "1.16908949 s", kind: crash, nodes: n3, for: "236.532026 ms", salt: 1405590644}
    - {n: 41, at: "1.185122446 s", kind: pause, nodes: n2, for: "40.610821 ms", salt: 1459960963}
    - {n: 42, at: "1.194338481 s", kind: partition-one-way, nodes: n4, to: rest, for: "145.06483 ms", salt: 3960603715}
    - {n: 43, at: "1.269481125 s", kind: clog, nodes: n3, for: "42.943053 ms", salt: 4287571981}
    - {n: 44, at: "1.274286051 s", kind: crash, nodes: n1, for: "46.108007 ms", salt: 3611750922}
    - {n: 45, at: "1.4062078 s", kind: crash, nodes: n3, for: "4.638157 ms", salt: 3348251153}
    - {n: 46, at: "1.433542162 s", kind: crash, nodes: n4, for: "45.596555 ms", salt: 302760620}
    - {n: 47, at: "1.43504324 s", kind: crash, nodes: n3, for: "27.240695 ms", salt: 2080352238}
    - {n: 48, at: "1.462700297 s", kind: crash, nodes: n3, for: "36.374426 ms", salt: 3682491079}
    - {n: 49, at: "1.491846372 s", kind: crash, nodes: n4, for: "7.795714 ms", salt: 3483211732}
    - {n: 50, at: "1.496820588 s", kind: clog, nodes: n1, for: "54.844387 ms", salt: 3849475372}
    - {n: 51, at: "1.497706188 s", kind: crash, nodes: n1, for: "29.43558 ms", salt: 1114988413}
    - {n: 52, at: "1.600076621 s", kind: crash, nodes: n3, for: "17.591446 ms", salt: 3259438515}
    - {n: 3, at: "1.637466137 s", kind: partition, nodes: leader, for: "295.224413 ms", salt: 505197002}
    - {n: 53, at: "1.652815587 s", kind: pause, nodes: n4, for: "39.15529 ms", salt: 30993672}
    - {n: 55, at: "1.692120601 s", kind: crash, nodes: n4, for: "26.374438 ms", salt: 3226049045}
    - {n: 56, at: "1.692228938 s", kind: crash, nodes: n4, for: "8.101772 ms", salt: 1591788695}
    - {n: 54, at: "1.692558082 s", kind: stop, nodes: leader, amount: "1 s", for: "30.530427 ms", salt: 3272955451}
    - {n: 57, at: "1.693291027 s", kind: partition, nodes: leader, for: "71.771876 ms", salt: 2288633093}
    - {n: 58, at: "1.73161896 s", kind: crash, nodes: n4, for: "27.689745 ms", salt: 2897838741}
    - {n: 4, at: "1.747356411 s", kind: partition, nodes: leader, for: "134.170933 ms", salt: 1577137430}
    - {n: 1, at: "1.753787354 s", kind: stop, nodes: leader, amount: "1 s", for: "77.289763 ms", salt: 896317440}
    - {n: 59, at: "1.794260445 s", kind: crash, nodes: n2, for: "31.263682 ms", salt: 923425637}
    - {n: 60, at: "1.803564703 s", kind: pause, nodes: n1, for: "40.991866 ms", salt: 1091768217}
    - {n: 61, at: "1.826605741 s", kind: pause, nodes: n2, for: "30.309379 ms", salt: 3733259932}
    - {n: 62, at: "1.844795576 s", kind: stop, nodes: leader, amount: "1 s", for: "21.696156 ms", salt: 1267903141}
    - {n: 63, at: "1.846360605 s", kind: partition, nodes: leader, for: "93.126724 ms", salt: 882034022}
    - {n: 64, at: "1.887886366 s", kind: stop, nodes: leader, amount: "1 s", for: "28.29158 ms", salt: 3762434876}
    - {n: 65, at: "1.930542854 s", kind: crash, nodes: n2, for: "18.508347 ms", salt: 1296505019}
    - {n: 66, at: "2.00766268 s", kind: pause, nodes: n3, for: "27.029492 ms", salt: 1268463880}
    - {n: 67, at: "2.030845294 s", kind: crash, nodes: n1, for: "5.53827 ms", salt: 4277581612}
    - {n: 68, at: "2.035273521 s", kind: crash, nodes: n2, for: "38.610344 ms", salt: 823113962}
    - {n: 69, at: "2.126446332 s", kind: pause, nodes: n2, for: "23.799407 ms", salt: 175565384}
    - {n: 70, at: "2.159509526 s", kind: crash, nodes: n3, for: "45.121766 ms", salt: 76556494}
    - {n: 71, at: "2.159532314 s", kind: crash, nodes: n2, for: "15.930696 ms", salt: 225629923}
    - {n: 72, at: "2.205303884 s", kind: crash, nodes: n3, for: "1.768277 ms", salt: 1899942220}
    - {n: 73, at: "2.210415788 s", kind: crash, nodes: n2, for: "21.942893 ms", salt: 1108362173}
    - {n: 74, at: "2.233271898 s", kind: partition-one-way, nodes: n2, to: rest, for: "134.114168 ms", salt: 1374033818}
    - {n: 75, at: "2.31940178 s", kind: partition-one-way, nodes: n3, to: rest, for: "120.471347 ms", salt: 1497777938}
    - {n: 76, at: "2.319438801 s", kind: crash, nodes: n2, for: "12.83852 ms", salt: 1374989659}
    - {n: 77, at: "2.33714484 s", kind: crash, nodes: n4, for: "30.529615 ms", salt: 2398702659}
    - {n: 78, at: "2.380623218 s", kind: crash, nodes: n4, for: "36.318358 ms", salt: 1717139888}
    - {n: 79, at: "2.420795357 s", kind: crash, nodes: n4, for: "33.827292 ms", salt: 1461611326}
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
buggify: true
explore:
  spread: "1 ms"

# A script tries the promises of seedbed-cluster(1) on stops and outages.

title: The scheduler keeps its manual on stops and outages
duration: "22 s"

nodes:
  count: 2
  program: cluster
  config: {founders: "1", approval: auto, role-n2: worker, join_after: "100 ms", cpus: "2", kill_after: "6 s"}

network:
  links: "delay 100us"

disk: {sync: "500 us", jitter: "0"}

clients:
  - script_file: tours/tasks_stops.lua

expect:
  safety: true
  script: |
    local wanted
    on("ends", function(bounds) wanted = {from = now() + bounds.low, to = now() + bounds.high} end)
    on("node.stop", function()
      assert(not wanted or now() >= wanted.from and now() <= wanted.to, "the node ends too early or too late")
      wanted = nil
    end)
  criteria:
    - cases >= 4
    - commits <= 360
    - node_inputs <= 3150
    - disk_max_files <= 19

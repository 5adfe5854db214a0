title: Rates, weights, ramps and latencies of load{}
duration: 60 s
nodes: {count: 1, program: echo}
clients:
  - script: |
      local function near(found, wanted)
        assert(math.abs(found - wanted) <= wanted / 10, found .. " for " .. wanted)
      end
      local function work(time) return function() sleep(time) end end

      local totals = load{name = "open", users = 50, rate = "1000/s", duration = "4 s",
                          mix = {fast = {3, work("1 ms")}, never = {0, error},
                                 refused = function() return false end}}
      near(totals.ok, 3000)
      near(totals.failed, 1000)

      totals = load{name = "ramp", users = 50, mix = {op = work("1 ms")}, phases = {
        {duration = "2 s", rate = "1000/s", ramp = "2 s"},
        {duration = "1 s", rate = "0/s"},
        {duration = "3 s", rate = "60000/min", ramp = "2 s"}}}
      near(totals.ok, 3000)

      assert(load{name = "even", rate = "100/s", even = true, duration = "100 ms",
                  mix = {op = work("1 ms")}}.ok == 10)
      totals = load{name = "closed", think = "9 ms", mix = {op = work("1 ms")}, phases = {
        {duration = "1 s", users = 40, ramp = "1 s"},
        {duration = "1 s", users = 0, ramp = "1 s"}}}
      near(totals.ok, 4100)

      -- One user does a tenth of the work: the rest waits, and is given up.
      totals = load{name = "slow", rate = "1000/s", duration = "2 s", grace = "0 s",
                    mix = {op = work("10 ms")}}
      near(totals.ok, 200)
      near(totals.timeout, 1800)

      -- With time to catch up, the wait for the user counts as latency.
      totals = load{name = "late", rate = "1000/s", duration = "200 ms", grace = "5 s",
                    mix = {op = work("10 ms")}}
      assert(totals.timeout == 0)

      totals = load{name = "stuck", users = 3, duration = "1 s",
                    mix = {op = work("1 h"), late = {1e-9, error}}}
      assert(totals.timeout == 3)

      for _, bad in ipairs{{mix = {}}, {mix = {a = 1}}, {mix = {a = print}, user = 1},
                           {mix = {a = print}, rate = 5}, {mix = {a = print}, phases = {{}}}} do
        assert(select(2, pcall(load, bad)):find("^load: "))
      end
      assert(load("return 1")() == 1)
expect:
  criteria:
    - "open_fast_p99_ns <= 1.01 ms"
    - "open_fast_p50_ns >= 0.99 ms"
    - "open_never_ok <= 0"
    - "open_refused_failed >= 900"
    - "slow_op_max_ns >= 1.7 s"
    - "late_op_p50_ns >= 500 ms"
    - "stuck_op_p50_ns >= 1.98 s"

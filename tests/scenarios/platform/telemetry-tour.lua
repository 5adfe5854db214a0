-- SPDX-License-Identifier: Apache-2.0
local services = require "services"
local tour = require "tour"
local call, like, between = tour.caller("telemetry"), tour.like, tour.between

local function record(samples) call("record", {samples = samples}) end
local function has(prefix, series, node)
  return call("metrics", {prefix = prefix, node = node}, {series = series, after = ""})
end

record{{name = "c", node = 1}, {name = "c", node = 1, value = 5}, {name = "c", node = 2, value = 3},
       {name = "c", labels = {a = "bc"}}, {name = "c", labels = {ab = "c"}}, {name = "d", labels = {b = "1", a = "2"}}}
has("c", {{value = 9, count = 3, min = 1, max = 5, node = 0, kind = "counter", p50 = 0, expires = 0},
          {labels = {a = "bc"}, value = 1, label_text = ""}, {labels = {ab = "c"}}})
has("", {{value = 3, min = 3, max = 3, node = 2}}, 2)
has("d", {{labels = {a = "2", b = "1"}}})
for i, value in ipairs{-4, -9, 0} do
  record{{name = "g", kind = "gauge", value = value}}
  has("g", {{value = value, count = i, min = i == 1 and -4 or -9, max = i < 3 and -4 or 0, p99 = 0}})
end

-- Sums stop at the ends of 64 bits.
record(tour.list(3, function() return {name = "sum.high", value = 1 << 62} end))
record(tour.list(3, function(i) return {name = "sum.low", kind = "gauge", node = i, value = -(1 << 62)} end))
has("sum", {{value = math.maxinteger}, {value = math.mininteger}})

-- Quantiles are at most an eighth too high, and each sample is in the lowest bucket that holds it.
local values = tour.list(100, function(i) return i <= 50 and (i - 1) // 4 or i * i * (i > 95 and i - 94 or 1) end)
record(tour.list(100,
                 function(i) return {name = "h", kind = "histogram", node = i % 3, value = values[i * 37 % 101]} end))
local function near(i) return between(values[i], values[i] * 9 // 8) end
has("h", {{count = 100, min = 0, max = values[100], p50 = near(50), p95 = near(95), p99 = near(99), buckets = {}}})
local below = 0
for _, bucket in ipairs(call("metrics", {prefix = "h", buckets = true}).series[1].buckets) do
  like(bucket.up_to, near(below + 1))
  below = below + bucket.count
  assert(values[below] <= bucket.up_to and (values[below + 1] or math.huge) > bucket.up_to)
end
assert(below == 100)
record{{name = "one", kind = "histogram", value = 1000}}
has("one", {{p50 = 1000}})

local labels = {}
for i = 1, 16 do labels["k" .. i] = "v" end
record{{name = "many", labels = labels}}
has("telemetry", {})
labels.more = "v"
for i, sample in ipairs{{name = "a.*"}, {name = "x", value = -1}, {name = "x", value = (1 << 62) + 1},
                        {name = "c", kind = "gauge", node = 3}, {name = "x", labels = labels},
                        {name = "x", labels = {k = ("v"):rep(1024)}}} do
  record{sample}
  has("telemetry.dropped", {{value = i}})
end

sleep("1.9 s")
record{{name = "c", node = 2}}
sleep("200 ms")
record{}
has("", {{name = "c", value = 4}})

-- Series beyond telemetry_series_max are dropped. Pages have each of the others once.
for part = 0, 1 do
  record(tour.list(150, function(i) return {name = "p", labels = {k = ("%03d"):format(150 * part + i):rep(300)}} end))
end
record{{name = "c", node = 2}}
has("telemetry.dropped", {{value = 1}})
local page = services.telemetry.metrics{prefix = "p"}
assert(#page.series > 100)
call("metrics", {prefix = "p", after = page.after}, {after = "", series = tour.list(299 - #page.series, function(i)
  return {labels = {k = ("%03d"):format(#page.series + i):rep(300)}}
end)})
sleep("2 s")
record{}
tour.finish()

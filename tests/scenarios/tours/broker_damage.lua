-- SPDX-License-Identifier: Apache-2.0
-- One flipped bit costs at most one record. It costs no group and no offset.
local expect = require "expect"
local wire = require "broker_wire"

wire.find_leader()
for round = 1, 12 do
  wire.case("a flipped bit", {}, function(producer)
    wire.consumer("a", {name = "g"}):leave()
    producer:publish("a", "x")
    -- After a purge, only the start of a new file has the group.
    local purged = round % 2
    if purged == 1 then
      producer:order("PURGE", "a")
    else
      wire.consumer("a", {name = "old"}):leave()
      producer:order("DELETE", "a", "old")
    end
    wire.logged("^%a+: topic a: connection")
    producer:publish("a", ("y"):rep(100))
    sleep("60 ms")
    fault{kind = "disk-bit-flip", nodes = 1}
    fault{kind = "crash", nodes = 1, duration = "1 ms"}
    sleep("5 ms")
    local damaged = expect.like(wire.topic("a").damaged_total, expect.between(0, 1))
    wire.logged(damaged == 1 and "^error: topic a: skipped %d?%d%d damaged bytes at byte %d+ of broker%-" or
                  "^warning: ignored the last 48 bytes of broker%-")
    local rows = expect.like(wire.list(), {{offset = 2, count = expect.between(1 - purged, 2)}, {name = "g"}})
    local worker = wire.consumer("a", {name = "g", count = 0})
    for _ = 1, rows[1].count do worker:gets("DELIVER") end
    worker:quiet()
    expect.like(worker.missed + rows[1].count, rows[2].sequence)
    expect.like(wire.producer():publish("a", "z").offset, 2)
  end)
end

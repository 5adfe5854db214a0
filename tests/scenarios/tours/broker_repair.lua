-- SPDX-License-Identifier: Apache-2.0
-- The packet PATTERNS of proto/broker.proto. The tags are its XXH3-64 hashes.
local relay = assert(connect(table.remove(nodes), "1 s", 6))
local like = require("expect").like
local protobuf = require "protobuf"
local wire = require "broker_wire"

local PACKET, RECENT = "seedbed.broker.Packet", 1000000

-- Returns the key above which the leader wants the next page, or false if it does not answer.
local function page(body, applied, last, tag)
  relay:send(tostring(wire.leader))
  relay:send(protobuf.encode(PACKET, {kind = "PATTERNS", body = body, offset = applied, last = last, tag = tag}))
  local answer = relay:receive()
  sleep("5 ms")
  return answer ~= "none" and like(protobuf.decode(PACKET, answer), {kind = "PATTERNS", offset = 0}).body
end

local function groups_of(topic)
  local names = ""
  wire.producer():publish(topic, "x")
  for _, row in ipairs((wire.list(topic))) do names = names .. row.name end
  return names
end

-- The leader learns groups page by page, and gives them to the topics that exist.
wire.find_leader()
for _, name in ipairs{"b", "d", "f"} do wire.consumer("p.*", {name = name}):leave() end
like({groups_of("p.a"), groups_of("p.b")}, {"bdf", "bdf"})
like(page("\na p.*\nb p.*\nc q.*", RECENT, false, 0x84b00449480a73ce), "c q.*")
like({groups_of("p.a"), groups_of("p.b"), groups_of("q.a")}, {"abdf", "abdf", "c"})
like(page("c q.*\ne p.*", RECENT, true, 0x8f565e88d595c903), "")
like(page("f p.*\ng p.*\nh\ni p..\nj.j p.*", RECENT, true, 0x8a054b83470c8de0), "")
like(groups_of("p.a"), "abdefg")
count("cases")

-- A damaged page, or one from before a deletion, brings no group back. That holds for a new leader, too.
wire.hello():order("DELETE", "p.*", "a")
like(page("\na p.*", RECENT, true, 1), false)
for i = 1, 2 do
  like(page("\na p.*", 12, true, 0x1004d2d1a6ff4660), false)
  like(groups_of("p.new" .. i), "bdefg")
  -- The deletion ends at index 33. Only the first leader knows that later entries change no pattern.
  like({page("z", 32, true, 0xf97765f310349a81), page("z", 33, true, 0xd72769b431ed431e)}, {false, i == 1 and ""})
  fault{kind = "stop", nodes = wire.leader, duration = "1 ms"}
  wire.find_leader(wire.leader)
end
count("cases")

-- A follower that slowly installs a snapshot lacks groups, so it sends its pages. The scenario bounds
-- the commits and messages: the leader must repeat no group that both have, and the pages must end.
local operator, late = wire.hello(), wire.leader % #nodes + 1
wire.consumer("r.*", {name = "gone"}):leave()
sleep("100 ms")
local down = fault{kind = "kill", nodes = late}
for i = 1, 30 do wire.consumer("long.*", {name = ("g"):rep(60) .. i}):leave() end
operator:order("DELETE", "r.*", "gone")
operator:order("PURGE", "p.a")
sleep("100 ms")
fault{kind = "disk-slow", nodes = late, amount = "60 ms", duration = "600 ms"}
down:heal()
sleep("1 s")
like({groups_of("r.a"), groups_of("p.last")}, {"", "bdefg"})
count("cases")

-- SPDX-License-Identifier: Apache-2.0
-- Reaches an address that a Linux program has added to its node, with the frames
-- of nodes/ports.h. Here an address is its number within 10.0.0.0/16.
local core = require "seedbed.core"

local NETWORK, MAC, EVERYONE = 0x0a000000, 0x025b << 32, (1 << 48) - 1
local IP, ARP, UDP = 0x800, 0x806, 17
local SECOND = 1000000000
local REACHABLE = 30 * SECOND -- how long an answer is trusted

local floating = {}
local neighbours = {} -- by address: node, trusted_until, and the tasks that wait

-- Sends a frame to all nodes if `to` is nil.
local function send_frame(to, kind, payload)
  local head = string.pack(">I6I6I2", to and MAC + to or EVERYONE, MAC + core.self, kind)
  for node = to or 1, to or core.node_count do
    core.datagram(node, core.ETHERNET, head .. payload)
  end
end

local function mapped(address)
  return string.pack(">I12I4", 0xffff, NETWORK + address)
end

local function owner(address)
  local known = neighbours[address]
  return known and core.now() < known.trusted_until and known.node
end

-- Returns the node that has last claimed the address, and the addresses for
-- core.open_port(). If none is known, asks three times with ARP. Returns nothing
-- if no node answers in time.
function floating.resolve(address, limit)
  neighbours[address] = neighbours[address] or {trusted_until = 0, waiting = core.queue()}
  local left = math.min(limit or math.maxinteger, 3 * SECOND)
  while left > 0 and not owner(address) do
    send_frame(nil, ARP, string.pack(">I2I2BBI2 I6I4 I6I4", 1, IP, 6, 4, 1, MAC + core.self,
                                     NETWORK + core.self, 0, NETWORK + address))
    core.wait_in(neighbours[address].waiting, math.min(left, SECOND))
    left = left - SECOND
  end
  if owner(address) then
    return owner(address), mapped(core.self) .. mapped(address)
  end
end

local function send_packet(address, packet)
  local node = floating.resolve(address)
  if node then
    send_frame(node, IP, packet)
  end
end

-- Sends UDP. If the node is not known yet, another task waits for it.
function floating.send(address, port, source, bytes)
  local packet = string.pack(">BxI4xxBBxx I4I4 I2I2I2xx", 0x45, 28 + #bytes << 16, 64, UDP,
                             NETWORK + core.self, NETWORK + address,
                             source, port, 8 + #bytes) .. bytes
  if owner(address) then
    send_packet(address, packet)
  else
    core.start(false, send_packet, address, packet)
  end
end

-- If the frame is UDP, returns its sender, the port that it is for, and its bytes.
-- If it is ARP from an address in use, calls on_claim(address, peer).
function floating.on_frame(peer, frame, on_claim)
  local kind = #frame >= 42 and string.unpack(">I2", frame, 13)
  local address = kind == ARP and string.unpack(">I4", frame, 29) - NETWORK
  local known = neighbours[address]
  if known then
    known.node, known.trusted_until = peer, core.now() + REACHABLE
    on_claim(address, peer)
    while core.wake_first(known.waiting, true) do end
  elseif kind == IP and frame:byte(24) == UDP then
    local source, port = string.unpack(">I2I2", frame, 35)
    return table.concat({frame:byte(27, 30)}, ".") .. ":" .. source, ":" .. port, frame:sub(43)
  end
end

return floating

-- SPDX-License-Identifier: Apache-2.0
-- Reaches an address that a Linux program has added to its node, with the frames
-- of nodes/ports.h. Here an address is its number within 10.0.0.0/16.
local core = require "seedbed.core"

local NETWORK, MAC, EVERYONE = 0x0a000000, 0x025b << 32, (1 << 48) - 1
local IP, ARP, UDP = 0x800, 0x806, 17
local SECOND = 1000000000

local floating = {}
local askers = {} -- by address: the tasks that wait for an answer

local function broadcast(kind, payload)
  local frame = string.pack(">I6I6I2", EVERYONE, MAC + core.self, kind) .. payload
  for node = 1, core.node_count do
    core.datagram(node, core.ETHERNET, frame)
  end
end

local function mapped(address)
  return string.pack(">I12I4", 0xffff, NETWORK + address)
end

-- Asks three times with ARP. Returns the node that answers first, and the
-- addresses for core.open_port(). Returns nothing if no node answers in time.
function floating.resolve(address, limit)
  askers[address] = askers[address] or core.queue()
  for left = math.min(limit or math.maxinteger, 3 * SECOND), 1, -SECOND do
    broadcast(ARP, string.pack(">I2I2BBI2 I6I4 I6I4", 1, IP, 6, 4, 1, MAC + core.self,
                               NETWORK + core.self, 0, NETWORK + address))
    local node = core.wait_in(askers[address], math.min(left, SECOND))
    if node then
      return node, mapped(core.self) .. mapped(address)
    end
  end
end

-- Sends UDP to all nodes, because send() does not wait. A node without the
-- address drops it.
function floating.send(address, port, source, bytes)
  broadcast(IP, string.pack(">BxI4xxBBxx I4I4 I2I2I2xx", 0x45, 28 + #bytes << 16, 64, UDP,
                            NETWORK + core.self, NETWORK + address,
                            source, port, 8 + #bytes) .. bytes)
end

-- If the frame is UDP, returns its sender, the port that it is for, and its bytes.
function floating.on_frame(peer, frame)
  local kind = #frame >= 42 and string.unpack(">I2", frame, 13)
  if kind == ARP then
    local waiting = askers[string.unpack(">I4", frame, 29) - NETWORK]
    while waiting and core.wake_first(waiting, peer) do end
  elseif kind == IP and frame:byte(24) == UDP then
    local source, port = string.unpack(">I2I2", frame, 35)
    return table.concat({frame:byte(27, 30)}, ".") .. ":" .. source, ":" .. port, frame:sub(43)
  end
end

return floating

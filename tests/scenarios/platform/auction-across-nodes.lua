-- SPDX-License-Identifier: Apache-2.0
local services = require "services"
local economics = services.economics

local id = economics.create_auction({title = "Storage", starting_price = 100}, {node = 1}).auction_id
local function bids_on_first_node()
  return economics.auction_status({auction_id = id}, {node = 1, stale = true}).bids
end
assert(#eventually("5 s", bids_on_first_node) == 0)

-- The cast returns at once.
local sent = now()
services.cast("economics.place_bid", {auction_id = id, bidder_id = "agent_2", amount = 150},
              {node = 2})
assert(now() == sent)

local bid = eventually("5 s", function() return bids_on_first_node()[1] end)
metric("bid_visible_ns", now() - sent)
assert(bid.bidder_id == "agent_2" and bid.amount == 150)

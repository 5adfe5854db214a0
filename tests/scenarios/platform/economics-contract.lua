-- SPDX-License-Identifier: Apache-2.0
local services = require "services"
local economics = services.economics

assert(economics.market_state().active_count == 0)
local id = economics.create_auction{title = "Data Processing", starting_price = 100}.auction_id
assert(type(id) == "string" and id ~= "")
eventually("5 s", function() return economics.market_state().active_auctions[id] == 100 end)

local sent = now()
services.cast("economics.place_bid", {auction_id = id, bidder_id = "bidder_1", amount = 120})
assert(now() == sent)
local bid = eventually("3 s", function() return economics.auction_status{auction_id = id}.bids[1] end)
metric("bid_visible_ns", now() - sent)
assert(bid.bidder_id == "bidder_1" and bid.amount == 120)

-- A refused bid leaves nothing behind.
assert(services.refusal(economics.place_bid,
                        {auction_id = id, bidder_id = "bidder_2", amount = 120}) == "bid_too_low")
assert(#economics.auction_status{auction_id = id}.bids == 1)
assert(economics.market_state().active_auctions[id] == 121)

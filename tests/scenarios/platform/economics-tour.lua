-- SPDX-License-Identifier: Apache-2.0
local services = require "services"
local tour = require "tour"
local call, like, absent = tour.caller("economics"), tour.like, tour.absent

local MOST = 1000000000000000
local CLOSED, PRICE, READY = "market.auction.closed", "market.price.updated", "analytics.report.ready"
local HOURLY, DAILY = {type = "recent_auctions", period = "last_hour"}, {type = "recent_auctions", period = "last_day"}
local auction

local function create(request, expected)
  auction = {auction_id = call("create_auction", request, expected or request, "market.auction.created").auction_id}
end
local function bid(bidder, amount, ...)
  return call("place_bid", {auction_id = auction.auction_id, bidder_id = bidder, amount = amount}, ...)
end
local function close(sale)
  return call("close_auction", auction, {state = "closed", winning_transaction = sale}, CLOSED).winning_transaction
end

call("market_state", {}, {active_count = 0, books = {paid_in = 0, unpaid = 0}})
call("cached_report", HOURLY, "not_available")
call("generate_report", {type = "recent_auctions", period = "never"}, "not_available")
call("generate_report", {type = "other", period = "last_day"}, "not_available")
call("generate_report", HOURLY, {totals = {closed = 0, sold = 0, volume = 0}}, READY)
tour.after("61 s")
call("create_auction", {starting_price = MOST + 1}, "invalid_price")
call("create_auction", {kind = "dutch", starting_price = 1, reserve_price = 2}, "invalid_price")
call("auction_status", {auction_id = "none"}, "not_found")

create({auction_id = "auction-1", starting_price = 10, reserve_price = 11},
       {seller = "house", duration = duration("1 h")})
local english = auction
call("create_auction", auction, "already_exists")
call("close_auction", auction, "no_bids")
bid("a", 0, "missing_price")
bid("a", MOST + 1, "invalid_price")
bid("a", 9, "bid_too_low")
like(bid("a", 10, {number = 1}, PRICE).timestamp, tour.events[1].time)
bid("b", 10, "bid_too_low")
bid("b", 11, {number = 2, amount = 11}, PRICE)
call("auction_status", auction,
     {best_bidder = "b", best_bid = 11, second_bid = 10, bids = {{number = 2}, {number = 1}}})

create{kind = "sealed_bid", title = "t", seller = "s"}
bid("a", 1)
bid("b", 7)
bid("c", 7)
call("auction_status", auction, {best_bidder = "", best_bid = 0, second_bid = 0, bids = {}, bid_count = 3})
call("market_state", {limit = 1}, {active_count = 2, active_auctions = {["auction-1"] = 12, ["auction-2"] = absent}})
call("market_state", {after = "auction-1"}, {active_auctions = {["auction-1"] = absent, ["auction-2"] = 1}})
call("market_state", {}, {active_auctions = {["auction-1"] = 12, ["auction-2"] = 1}})
local sale = close{payer = "b", payee = "s", amount = 7, state = "pending"}
call("auction_status", auction, {best_bid = 7, bids = tour.length(3)})
bid("a", 8, "auction_not_open")
tour.after("1 s", READY .. " " .. READY)
like(tour.events[1].data, {totals = {closed = 1}, completed_auctions = {}, generated_at = tour.events[1].time})
tour.after("1 min", READY .. " " .. READY)

call("account", {name = "b"}, "not_found")
call("deposit", {name = "b", balance = 6}, {balance = 6}, "account.funded")
call("process_transaction", sale, {state = "failed"}, "transaction.failed")
call("deposit", {name = "b", balance = 1}, {balance = 7}, "account.funded")
call("process_transaction", sale, {state = "completed"}, "transaction.completed")
call("process_transaction", sale, {state = "completed"})
call("account", {name = "b"}, {balance = 0})
call("account", {name = "s"}, {balance = 7})
call("deposit", {name = "rich", balance = MOST - 6}, "invalid")
call("deposit", {name = "rich", balance = MOST - 7}, {}, "account.funded")

auction = english
local unpaid = close{payer = "b", amount = 11}
create{kind = "vickrey", starting_price = 2}
for _, one in ipairs{{"a", 5}, {"b", 8}, {"b", 9}, {"c", 3}} do bid(one[1], one[2]) end
close{payer = "b", amount = 5}
create{kind = "vickrey", starting_price = 2, reserve_price = 4}
bid("a", 9)
close{amount = 4}
create{reserve_price = 5}
bid("a", 4, {}, PRICE)
close(absent)
create{kind = "dutch", starting_price = 3, reserve_price = 3}
bid("a", 3, {}, CLOSED)
create{kind = "dutch", starting_price = 30, reserve_price = 20, duration = duration("1 s")}
sleep("350 ms")
bid("a", 25, "bid_too_low")
bid("a", 29, {}, CLOSED)
like(tour.events[1].data, {state = "closed", winning_transaction = {amount = 26}})
create{duration = duration("250 ms")}
tour.after("250 ms", CLOSED)
call("auction_status", auction, {state = "expired", winning_transaction = absent})
bid("a", 1, "auction_expired")
call("market_state", {}, {active_count = 0, books = {paid_in = MOST, unpaid = 49}})
tour.after("400 ms", READY .. " " .. READY)

-- Reports count by whole minutes. Only an unpaid transaction outlasts economics_retention.
local full = {totals = {closed = 8, sold = 6, volume = 56}, completed_auctions = tour.length(8)}
like(call("cached_report", HOURLY, full).completed_auctions[1], auction)
sleep("3535 s")
like(services.economics.generate_report(HOURLY), full)
sleep("126 s")
tour.skip_events()
call("generate_report", HOURLY, {totals = {closed = 0}, completed_auctions = {}}, READY)
call("cached_report", DAILY, full)
call("process_transaction", sale, {state = "completed"})
sleep("6 min")
tour.skip_events()
call("auction_status", english, "not_found")
call("process_transaction", sale, "not_found")
call("process_transaction", unpaid, {state = "failed"}, "transaction.failed")
like(tour.rows("economics.bids"), 0)
tour.finish()

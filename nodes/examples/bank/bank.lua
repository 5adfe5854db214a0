-- SPDX-License-Identifier: Apache-2.0
-- Each client pays from its own account to the shop, through any node.
local services = require "services"
local bank = services.bank
local name, PAYMENTS = "client" .. me.index, 100

local function anywhere() return {node = choose(nodes)} end

bank.deposit{name = "shop"}
bank.deposit{name = name, amount = PAYMENTS}
local events = services.watch("bank.transferred", anywhere())

spawn(function()
  for paid = 1, PAYMENTS do
    bank.transfer({from = name, to = "shop", amount = 1}, anywhere())
    assert(bank.account({name = name}, anywhere()).balance == PAYMENTS - paid)
    -- A stale answer may be from before any payment, even from before the account.
    local missing, old = services.refusal(bank.account, {name = name}, {stale = true})
    assert(missing == "not_found" or old.balance >= PAYMENTS - paid)
    sleep("0..80 ms")
  end
  assert(services.refusal(bank.transfer, {from = name, to = "shop", amount = 1}) == "overdrawn")
end)

local seen = 0
while seen < PAYMENTS do
  seen = seen + (events:next().data.from == name and 1 or 0)
end

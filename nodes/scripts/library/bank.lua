-- SPDX-License-Identifier: Apache-2.0
-- Moves money between accounts, and reads all balances. The run checks that their sum never changes.
local json = require "json"
local work = require "workload-steps"

local ACCOUNTS, START = {"account1", "account2", "account3", "account4", "account5"}, 100

-- store:update(keys, change) is one transaction. It reads the keys, and calls change(values) with
-- their strings by key. It writes the table that `change` returns, and returns the values that it has read.
return function(store)
  local function balances()
    local found, list = work.without_effect(store.update, store, ACCOUNTS, function() return {} end), {}
    for index, account in ipairs(ACCOUNTS) do list[index] = tonumber(found[account]) or json.null end
    return list
  end
  local function read() work.record("read", nil, nil, balances) end
  local function transfer()
    local others, amount = {table.unpack(ACCOUNTS)}, math.random(5)
    local from = table.remove(others, math.random(#others))
    local to = choose(others)
    work.record("transfer", nil, {from = from, to = to, amount = amount}, function()
      store:update({from, to}, function(found)
        assert(found[from] and found[to], "an account is lost")
        assert(tonumber(found[from]) >= amount, "failed: the balance is too low")
        return {[from] = found[from] - amount, [to] = found[to] + amount}
      end)
    end)
  end

  require("history").model("bank:total-amount=" .. START * #ACCOUNTS)
  work.insist(store.update, store, ACCOUNTS, function(found)
    local opened = {}
    for _, account in ipairs(next(found) and {} or ACCOUNTS) do opened[account] = START end
    return opened
  end)
  work.run(function() choose{read, transfer}() end)
  work.insist(transfer)
  work.insist(read)
  count("clients_finished")
end

-- SPDX-License-Identifier: Apache-2.0
local marketplace = require "marketplace"
local workload = require "workload"

workload{
  duration = "300 s",
  users = 200,
  operations = {
    {type = "create_auction", frequency = 100, weight = 0.3},
    {type = "place_bid", frequency = 500, weight = 0.5},
    {type = "check_market_data", frequency = 1000, weight = 0.2},
  },
  actions = marketplace.actions, verify = marketplace.verify,
}

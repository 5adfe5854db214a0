-- SPDX-License-Identifier: Apache-2.0
local marketplace = require "marketplace"
local workload = require "workload"

workload{
  duration = "600 s",
  users = 50,
  operations = {
    {type = "create_auction", frequency = 10, weight = 0.4},
    {type = "place_bid", frequency = 50, weight = 0.4},
    {type = "generate_reports", frequency = 1, weight = 0.2},
  },
  actions = marketplace.actions, verify = marketplace.verify,
}

-- SPDX-License-Identifier: Apache-2.0
local teamwork = require "teamwork"
local workload = require "workload"

workload{
  duration = "180 s",
  users = 100,
  operations = {
    {type = "coordinate_agents", frequency = 20, weight = 0.4},
    {type = "consensus_voting", frequency = 10, weight = 0.3},
    {type = "resource_allocation", frequency = 5, weight = 0.3},
  },
  prepare = teamwork.prepare, actions = teamwork.actions, verify = teamwork.verify,
}

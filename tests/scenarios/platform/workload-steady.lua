-- SPDX-License-Identifier: Apache-2.0
local teamwork = require "teamwork"
local workload = require "workload"

workload{
  duration = "900 s",
  users = 25,
  operations = {
    {type = "coordinate_agents", frequency = 5, weight = 0.5},
    {type = "monitor_performance", frequency = 1, weight = 0.3},
    {type = "fault_detection", frequency = 0.1, weight = 0.2},
  },
  prepare = teamwork.prepare, actions = teamwork.actions, verify = teamwork.verify,
}

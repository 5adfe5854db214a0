# SPDX-License-Identifier: Apache-2.0
platform_scenariodir = $(scenariodir)/platform
dist_platform_scenario_DATA =
dist_platform_scenario_DATA += %D%/agents.lua %D%/workload.lua
dist_platform_scenario_DATA += %D%/marketplace.lua %D%/teamwork.lua
dist_platform_scenario_DATA += %D%/agent-coordination.yaml %D%/agent-coordination.lua
dist_platform_scenario_DATA += %D%/agent-recovery.yaml %D%/agent-recovery.lua
dist_platform_scenario_DATA += %D%/auction-across-nodes.yaml %D%/auction-across-nodes.lua
dist_platform_scenario_DATA += %D%/coordination-contract.yaml %D%/coordination-contract.lua
dist_platform_scenario_DATA += %D%/economics-contract.yaml %D%/economics-contract.lua
dist_platform_scenario_DATA += %D%/locks.yaml %D%/locks.lua
dist_platform_scenario_DATA += %D%/resource-allocation.yaml %D%/resource-allocation.lua
dist_platform_scenario_DATA += %D%/settlement.yaml %D%/settlement.lua
dist_platform_scenario_DATA += %D%/split-brain.yaml %D%/split-brain.lua
dist_platform_scenario_DATA += %D%/workload-burst.yaml %D%/workload-burst.lua
dist_platform_scenario_DATA += %D%/workload-business.yaml %D%/workload-business.lua
dist_platform_scenario_DATA += %D%/workload-steady.yaml %D%/workload-steady.lua
dist_platform_scenario_DATA += %D%/workload-trading.yaml %D%/workload-trading.lua

EXTRA_DIST += %D%/README.md

# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_plan
UNIT_TESTS += %D%/test_plan_draw
UNIT_TESTS += %D%/test_scenario
UNIT_TESTS += %D%/test_scenario_chaos
UNIT_TESTS += %D%/test_scenario_name
UNIT_TESTS += %D%/test_scenario_set
UNIT_TESTS += %D%/test_yaml_tree
SHELL_TESTS += %D%/test_chaos.sh
SHELL_TESTS += %D%/test_compose.sh
SHELL_TESTS += %D%/test_compose_faults.sh
SHELL_TESTS += %D%/test_compose_engine.sh %D%/test_compose_results.sh
SHELL_TESTS += %D%/test_compose_working.sh
EXTRA_DIST += %D%/mock_engine.py
SHELL_TESTS += %D%/test_compose_travel.sh %D%/test_compose_private.sh
SHELL_TESTS += %D%/test_compose_command.sh
SHELL_TESTS += %D%/test_compose_dates.sh
SHELL_TESTS += %D%/test_compose_stuck.sh %D%/test_compose_reruns.sh
SHELL_TESTS += %D%/test_compose_workflow.sh
SHELL_TESTS += %D%/test_compose_optional.sh
SHELL_TESTS += %D%/test_compose_life.sh %D%/test_compose_templates.sh
SHELL_TESTS += %D%/test_compose_tools.sh
EXTRA_DIST += %D%/containers.sh
SHELL_TESTS += %D%/test_compose_networks.sh
SHELL_TESTS += %D%/test_compose_namespaces.sh
SHELL_TESTS += %D%/test_upkeep.sh
SHELL_TESTS += %D%/test_key_effects.sh %D%/test_places.sh

EXTRA_DIST += %D%/scenario_mistakes.h
TEST_MODULES += %D%/turns.so
EXTRA_DIST += %D%/turns.c
%D%/turns.so: %D%/turns.c
SHELL_TESTS += %D%/test_groups.sh
TEST_MODULES += %D%/roll_call.so
EXTRA_DIST += %D%/roll_call.c
%D%/roll_call.so: %D%/roll_call.c

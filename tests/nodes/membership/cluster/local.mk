# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_roster
SHELL_TESTS += %D%/test_members_live.sh
SHELL_TESTS += %D%/test_members_simulated.sh
SHELL_TESTS += %D%/test_tasks_tool.sh

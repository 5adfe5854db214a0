# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_task_output
SHELL_TESTS += %D%/test_executor.sh

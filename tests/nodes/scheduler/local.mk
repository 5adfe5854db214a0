# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_backlog
UNIT_TESTS += %D%/test_board
UNIT_TESTS += %D%/test_cron
SHELL_TESTS += %D%/test_no_lost_work.sh

# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_broker
UNIT_TESTS += %D%/test_broker_files
UNIT_TESTS += %D%/test_broker_upgrade
UNIT_TESTS += %D%/test_cursor
SHELL_TESTS += %D%/test_broker_cluster.sh
SHELL_TESTS += %D%/test_broker_cut.sh
SHELL_TESTS += %D%/test_reloaded_queue.sh

# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_block
UNIT_TESTS += %D%/test_cell
UNIT_TESTS += %D%/test_cell_ahead
UNIT_TESTS += %D%/test_cell_child
UNIT_TESTS += %D%/test_client_program
UNIT_TESTS += %D%/test_clock
UNIT_TESTS += %D%/test_engine
UNIT_TESTS += %D%/test_queue
UNIT_TESTS += %D%/test_resolve
UNIT_TESTS += %D%/test_tcp
UNIT_TESTS += %D%/test_ways
UNIT_TESTS += %D%/test_world
SHELL_TESTS += %D%/test_client_clocks.sh
SLOW_TESTS += %D%/test_client_faults.sh
SLOW_TESTS += %D%/test_guided.sh
SLOW_TESTS += %D%/test_large.sh
SLOW_TESTS += %D%/test_orders.sh
SLOW_TESTS += %D%/test_capacity.sh %D%/test_cpu.sh
SLOW_TESTS += %D%/test_upgrade_fault.sh

TEST_MODULES += %D%/orderer.so
EXTRA_DIST += %D%/orderer.c
%D%/orderer.so: %D%/orderer.c

TEST_MODULES += %D%/version1.so %D%/version2.so
EXTRA_DIST += %D%/versions.c
%D%/version1.so %D%/version2.so: %D%/versions.c
%D%/version2.so: MODULE_LIBS = -DBUILD=2

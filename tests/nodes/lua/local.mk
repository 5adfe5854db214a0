# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_sandbox
UNIT_TESTS += %D%/test_tables
SLOW_TESTS += %D%/test_sandbox_loops.sh

# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_calls
UNIT_TESTS += %D%/test_catch_up
UNIT_TESTS += %D%/test_checks
UNIT_TESTS += %D%/test_criteria
UNIT_TESTS += %D%/test_disk_shadow
SHELL_TESTS += %D%/test_lasting.sh

# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_disk
UNIT_TESTS += %D%/test_disk_crash
UNIT_TESTS += %D%/test_disk_journal
SLOW_TESTS += %D%/test_disk_faults.sh

# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_onset
UNIT_TESTS += %D%/test_signature
UNIT_TESTS += %D%/test_size
SHELL_TESTS += %D%/test_bisect.sh
SHELL_TESTS += %D%/test_end_when.sh
SHELL_TESTS += %D%/test_evidence.sh
SLOW_TESTS += %D%/test_gdb.sh
SLOW_TESTS += %D%/test_input.sh
SHELL_TESTS += %D%/test_members_judged.sh
SLOW_TESTS += %D%/test_rebuild.sh
SHELL_TESTS += %D%/test_replay.sh
SLOW_TESTS += %D%/test_replay_all.sh
SHELL_TESTS += %D%/test_stall.sh
SLOW_TESTS += %D%/test_stored_code.sh
SHELL_TESTS += %D%/test_summary.sh
SHELL_TESTS += %D%/test_unproved.sh

TEST_MODULES += %D%/timetable.so
EXTRA_DIST += %D%/timetable.c
%D%/timetable.so: %D%/timetable.c

SHELL_TESTS += %D%/test_history_so_far.sh

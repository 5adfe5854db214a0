# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_onset
UNIT_TESTS += %D%/test_signature
UNIT_TESTS += %D%/test_size
UNIT_TESTS += %D%/test_snapshots
EXTRA_DIST += %D%/stateful.c
SHELL_TESTS += %D%/test_bisect.sh
SHELL_TESTS += %D%/test_end_when.sh
SLOW_TESTS += %D%/test_gdb.sh
SLOW_TESTS += %D%/test_input.sh
SHELL_TESTS += %D%/test_members_judged.sh
SLOW_TESTS += %D%/test_rebuild.sh
SHELL_TESTS += %D%/test_replay.sh
SLOW_TESTS += %D%/test_replay_all.sh
SLOW_TESTS += %D%/test_snapshots_long.sh
SHELL_TESTS += %D%/test_stall.sh
SLOW_TESTS += %D%/test_stored_code.sh
SHELL_TESTS += %D%/test_summary.sh
SHELL_TESTS += %D%/test_unproved.sh

TEST_MODULES += %D%/timetable.so
EXTRA_DIST += %D%/timetable.c
%D%/timetable.so: %D%/timetable.c

# A program finds the kernel beside itself.
check_DATA += %D%/seedbed-linux
CLEANFILES += %D%/seedbed-linux
%D%/seedbed-linux:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && ln -sf ../../../seedbed-linux $@
SHELL_TESTS += %D%/test_history_so_far.sh

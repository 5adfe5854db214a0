# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_snapshots
EXTRA_DIST += %D%/stateful.c
SLOW_TESTS += %D%/test_snapshots_long.sh

# A program finds the kernel beside itself.
check_DATA += %D%/seedbed-linux
CLEANFILES += %D%/seedbed-linux
%D%/seedbed-linux:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && ln -sf ../../../../seedbed-linux $@

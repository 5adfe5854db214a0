# SPDX-License-Identifier: Apache-2.0
check_PROGRAMS += %D%/read_stores
SHELL_TESTS += %D%/test_stores.sh %D%/test_redis.sh %D%/test_store_files.sh
SLOW_TESTS += %D%/test_databases.sh
EXTRA_DIST += %D%/reading.sh

# A program finds the kernel beside itself.
check_DATA += %D%/seedbed-linux
CLEANFILES += %D%/seedbed-linux
%D%/seedbed-linux:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && ln -sf ../../../../seedbed-linux $@

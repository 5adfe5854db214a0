# SPDX-License-Identifier: Apache-2.0
SHELL_TESTS += %D%/test_steps.sh
SHELL_TESTS += %D%/test_suite_simulated.sh
check_PROGRAMS += %D%/exchanges
EXTRA_DIST += %D%/README.md %D%/exchanges.txt %D%/groups.sh

.PHONY: suite
suite: all %D%/exchanges
	@srcdir='$(srcdir)' $(srcdir)/%D%/test_suite_simulated.sh

SLOW_TESTS += %D%/test_suite_live.sh
check_PROGRAMS += %D%/stage
%C%_stage_SOURCES = %D%/stage.c %D%/troupe.c %D%/troupe.h

.PHONY: suite-live
suite-live: all %D%/stage
	@srcdir='$(srcdir)' $(srcdir)/%D%/test_suite_live.sh

# SPDX-License-Identifier: Apache-2.0
UNIT_TESTS += %D%/test_rules
check_PROGRAMS += %D%/record_try %D%/ask_stacks
SHELL_TESTS += %D%/test_delay.sh
SLOW_TESTS += %D%/test_evidence.sh %D%/test_unrepeated.sh

# Each of these topics has shared functions, a few quick cases, and the rest.
EXTRA_DIST += %D%/hooks.sh %D%/inside.sh %D%/late.sh %D%/long.sh %D%/order.sh
EXTRA_DIST += %D%/restarts.sh %D%/tries.sh %D%/twins.sh %D%/twins_inside.sh
EXTRA_DIST += %D%/source_line.sh
SHELL_TESTS += %D%/test_hooks_quick.sh %D%/test_inside_quick.sh
SHELL_TESTS += %D%/test_late_quick.sh %D%/test_long_quick.sh
SHELL_TESTS += %D%/test_order_quick.sh %D%/test_restarts_quick.sh
SHELL_TESTS += %D%/test_tries_quick.sh %D%/test_twins_quick.sh
SHELL_TESTS += %D%/test_twins_inside_quick.sh
SHELL_TESTS += %D%/test_source_line_quick.sh
SLOW_TESTS += %D%/test_hooks.sh %D%/test_inside.sh %D%/test_late.sh
SLOW_TESTS += %D%/test_long.sh %D%/test_long_routes.sh
SLOW_TESTS += %D%/test_order.sh %D%/test_restarts.sh
SLOW_TESTS += %D%/test_tries.sh %D%/test_twins.sh %D%/test_twins_inside.sh
SLOW_TESTS += %D%/test_source_line.sh

EXTRA_DIST += %D%/evidence.jsonl %D%/inside.py %D%/inside.yaml %D%/labels.txt
EXTRA_DIST += %D%/late.py %D%/lean.py %D%/ledger.py %D%/long.py %D%/long.yaml
EXTRA_DIST += %D%/restarts.py %D%/seats.py %D%/services.py %D%/twins.py
EXTRA_DIST += %D%/twins_inside.py

# A program finds the kernel beside itself.
check_DATA += %D%/seedbed-linux
CLEANFILES += %D%/seedbed-linux
%D%/seedbed-linux:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && ln -sf ../../../../seedbed-linux $@
